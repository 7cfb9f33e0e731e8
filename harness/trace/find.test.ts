import { mkdirSync, renameSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createTestFolder } from '../dev/testing/projects.ts';
import { planTestTrials } from '../dev/testing/scenarios.ts';
import { writeSimulatedScenarioTrace } from '../dev/testing/simulated.ts';
import {
  buildSteadyHeartbeats,
  buildTestObservation,
  buildTestTrace,
  writeTestTrace,
} from '../dev/testing/traces.ts';
import { openTraces, resolveTracePaths } from './find.ts';
import { scenarioTracePath } from './run-traces.ts';

/** Writes an output directory with one run, which has scenarios 1, 2 and 11, each with two trials. */
async function writeRun(): Promise<{ out: string; id: string; run: string }> {
  const out = createTestFolder();
  const run = join(out, 'runs', 'a-run');
  mkdirSync(join(run, 'traces'), { recursive: true });
  const { plans } = planTestTrials({ trials: 2, phases: [{ name: 'a', for: '1s' }] });
  for (const id of ['short-1', 'short-2', 'short-11']) await writeSimulatedScenarioTrace(run, id, plans);
  symlinkSync(join('runs', 'a-run'), join(out, 'latest'), 'junction');
  return { out, id: 'a-run', run };
}

function expectError(name: string, out: string, error: object): void {
  expect(() => openTraces(name, out)).toThrow(expect.objectContaining(error));
}

test('finds the traces of a run by its id, its folder, and latest', async () => {
  const { out, id, run } = await writeRun();
  const ids = ['short-1', 'short-2', 'short-11'];
  expect(resolveTracePaths(id, out)).toEqual(ids.map((name) => scenarioTracePath(run, name)));
  expect(resolveTracePaths('latest', out)).toEqual(
    ids.map((name) => scenarioTracePath(join(out, 'latest'), name)),
  );
  expect(resolveTracePaths(run, 'elsewhere')).toEqual(ids.map((name) => scenarioTracePath(run, name)));
  expect(openTraces(id, out).map(({ about, trials }) => [about.name, trials.length])).toEqual([
    ['test', 2],
    ['test', 2],
    ['test', 2],
  ]);
});

test('finds the unfinished trace of a run that was killed', async () => {
  const { out, id, run } = await writeRun();
  const path = scenarioTracePath(run, 'short-2');
  renameSync(path, `${path}.part`);
  expect(resolveTracePaths(id, out)).toContain(path);
  expect(openTraces(id, out).map(({ unfinished }) => unfinished)).toEqual([false, true, false]);
});

test('opens a trace file, and an unfinished one by its .part name', () => {
  const folder = createTestFolder();
  const path = join(folder, 'x.fltrace');
  writeTestTrace(path, buildTestTrace([buildTestObservation(buildSteadyHeartbeats(3, 100))]));
  expect(openTraces(path, folder)[0]!.trials[0]!.observations[0]!.heard.at.length).toBe(3);
  renameSync(path, `${path}.part`);
  expect(openTraces(`${path}.part`, folder).length).toBe(1);
  expectError(path, folder, {
    code: 'invalid-file',
    where: path,
    fix: expect.stringContaining(`${path}.part`),
  });
});

test('says what is wrong with anything that is not a trace', async () => {
  const { out, id, run } = await writeRun();
  expectError('latst', out, {
    code: 'unknown-name',
    where: expect.stringContaining(join(out, 'runs', 'latst')),
  });
  const empty = join(out, 'empty');
  mkdirSync(join(empty, 'traces'), { recursive: true });
  expectError(empty, out, { code: 'invalid-file', where: empty });
  const table = join(out, 'mine.csv');
  writeFileSync(table, 'seq,sent_ms,arrived_ms\n');
  expectError(table, out, {
    code: 'invalid-file',
    where: table,
    fix: expect.stringContaining('flatline trace import'),
  });
  const damaged = scenarioTracePath(run, 'short-2');
  writeFileSync(damaged, 'fltrace');
  expectError(id, out, { code: 'invalid-file', where: damaged });
});
