import { existsSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { pickReproducibleFields } from '../base/result/reproducible.ts';
import {
  createTestFolder,
  planProjectScenarios,
  SMALL_TEST_SCENARIO,
  simulateAndWriteResult,
  writeTestConfigFile,
  writeTestFiles,
} from '../dev/testing/projects.ts';
import { markRunFinished, type RunFolder, SCORES_FOLDER } from '../trace/run-folder.ts';
import { scenarioTracePath } from '../trace/run-traces.ts';
import { recoverRun } from './recover.ts';

/** Creates a run of three scenarios that was killed before it wrote its result. */
async function killed() {
  const folder = createTestFolder();
  writeTestFiles(folder, {
    'a.yaml': SMALL_TEST_SCENARIO,
    'b.yaml': { ...SMALL_TEST_SCENARIO, trials: 2 },
    'c.yaml': { ...SMALL_TEST_SCENARIO, seed: 5 },
  });
  writeTestConfigFile(folder, { projects: [{ name: 'p', cluster: 'simulated', scenarios: ['*.yaml'] }] });
  const { result, run } = await simulateAndWriteResult(await planProjectScenarios(folder), folder);
  rmSync(join(run.folder, 'result.json'));
  return { result, run };
}

const recovered = async ({ folder }: RunFolder, working?: Parameters<typeof recoverRun>[3]) =>
  (await recoverRun(folder, '.', false, working))!.result;

test('what was scored is not scored again, and everything else is', async () => {
  const { result, run } = await killed();
  const whole = JSON.stringify(pickReproducibleFields(result));
  expect(JSON.stringify(pickReproducibleFields(await recovered(run)))).toBe(whole);
  const lines: string[] = [];
  rmSync(join(run.folder, SCORES_FOLDER, 'p.b'));
  const again = await recovered(run, (line) => lines.push(line));
  expect(JSON.stringify(pickReproducibleFields(again))).toBe(whole);
  expect(lines).toEqual([expect.stringContaining('p › b')]);
  // The score that was computed during recovery is saved too.
  expect(existsSync(join(run.folder, SCORES_FOLDER, 'p.b'))).toBe(true);
});

test('a score is enough: its trace is not read', async () => {
  const { result, run } = await killed();
  for (const { id } of result.scenarios) rmSync(scenarioTracePath(run.folder, id));
  expect((await recovered(run)).pooled).toEqual(result.pooled);
});

test('a scenario that never started makes the run incomplete', async () => {
  const { run } = await killed();
  rmSync(join(run.folder, SCORES_FOLDER, 'p.c'));
  renameSync(scenarioTracePath(run.folder, 'p.c'), join(run.folder, 'elsewhere'));
  const { state, scenarios } = await recovered(run);
  expect([state, scenarios.length]).toEqual(['interrupted', 2]);
});

test('a run with a result keeps no separate scores', async () => {
  const { run } = await killed();
  markRunFinished(run);
  expect(existsSync(join(run.folder, SCORES_FOLDER))).toBe(false);
});
