/**
 * Tests protocols in real processes. A busy machine may delay anything, so only a missed crash is an error.
 */
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Result } from '../../../base/result.ts';
import { flatline, JSON_REPORTER_ONLY_FLAGS } from '../../../dev/testing/cli.ts';
import { listLeftoverTempFiles, startLiveRun, waitForRecordedTime } from '../../../dev/testing/live-runs.ts';
import { countMatchingProcesses, findSurvivingProcesses } from '../../../dev/testing/processes.ts';
import { createTestFolder } from '../../../dev/testing/projects.ts';
import { ScenarioTraceReader, scenarioTracePath } from '../../../trace/run-traces.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';

const scenario = (pattern: string, length: string): string => `description: a live test
topology: { shape: all-to-all, nodes: 5 }
heartbeat: { interval: 300ms, pattern: [${pattern}] }
warmup: 2s
trials: 1
duration: ${length}
faults: [{ fault: crash, node: n1, at: 1s }]
`;

test('all nodes notice a crash, with a pattern that decides and one that does not, and nothing is left', async () => {
  const { run, children, cwd, result } = await startLiveRun(
    scenario('swim, "ring:successors=4"', '10s'),
    JSON_REPORTER_ONLY_FLAGS,
  );
  expect(countMatchingProcesses(children, '/node.')).toBeGreaterThanOrEqual(5);
  const { exitCode, stderr } = await run;
  expect(exitCode, stderr).toBe(0);
  expect(result().scenarios[0]!.invalid).toEqual([]);
  const [swim, ring] = new ScenarioTraceReader(
    scenarioTracePath(join(cwd, 'out', 'latest'), 'long'),
  ).trials();
  const ofCrashed = ({ observations }: RecordedTrial) =>
    observations.filter(({ link }) => link.from === 'n1');
  const others = ['n2', 'n3', 'n4', 'n5'];
  expect(ofCrashed(swim!).map(({ link, opinions: [own] }) => [link.to, own!.at(-1)!.state])).toEqual(
    others.map((node) => [node, 'dead']),
  );
  // The ring protocol leaves suspicion to detectors, so check only that no heartbeat was sent after the
  // crash.
  const killed = ring!.faultRecords[0]!.began[1];
  expect(ofCrashed(ring!).map(({ link, heard }) => [link.to, heard.sentAt.at(-1)! < killed])).toEqual(
    others.map((node) => [node, true]),
  );
  expect(await findSurvivingProcesses(children)).toEqual([]);
  expect(listLeftoverTempFiles(cwd)).toEqual([]);
});

test('SIGKILL ends all nodes, and the run can be recovered', async () => {
  const { run, children, cwd } = await startLiveRun(scenario('swim', '60s'));
  await waitForRecordedTime(cwd, 3000);
  run.kill('SIGKILL');
  await run;
  expect(await findSurvivingProcesses(children)).toEqual([]);
  const [id] = readdirSync(join(cwd, 'out', 'runs'));
  const { exitCode, stdout, stderr } = await flatline(['report', join('out', 'runs', id!), '--json'], {
    cwd,
  });
  expect(exitCode, stderr).toBe(0);
  const { state, scenarios } = JSON.parse(stdout) as Result;
  expect(state).toBe('interrupted');
  expect(scenarios[0]).toMatchObject({ state: 'interrupted', invalid: [] });
  expect(scenarios[0]!.rows[0]!.metrics['observed_time']!.value).toBeGreaterThan(0);
});

test('an error in a pattern ends the run, and names the file and the line', async () => {
  const cwd = createTestFolder();
  const contract = new URL('../../../catalogue/patterns/define.ts', import.meta.url).href;
  writeFileSync(
    join(cwd, 'mine.ts'),
    `import { definePattern } from '${contract}';
export default definePattern({
  create(_, node) {
    node.every(node.interval, () => {
      throw new Error('oops');
    });
    return {};
  },
});
`,
  );
  writeFileSync(join(cwd, 'own.yaml'), scenario('./mine.ts', '60s'));
  const { exitCode, stderr } = await flatline(['run', 'own.yaml'], { cwd });
  expect(exitCode).toBe(64);
  expect(stderr).toMatch(
    /error: the protocol threw an error: oops \[pattern-failed\]\n {2}at: \S*mine\.ts:5:13/,
  );
});
