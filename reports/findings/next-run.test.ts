import { expect, test } from 'vitest';
import type { Row } from '../../harness/base/result/row.ts';
import type { ScenarioResult } from '../../harness/base/result.ts';
import { SAMPLE_RUN_RESULT } from '../../harness/dev/testing/results.ts';
import { buildLongerRunCommand, estimateSimulationTime } from './next-run.ts';

const [scenario] = SAMPLE_RUN_RESULT.scenarios as [ScenarioResult];
const HOUR = 3_600_000;

/**
 * Builds the command for a longer run.
 * @param labels the labels of all configurations
 * @param left the labels of the configurations that can still win
 */
function commandFor(again: string | readonly string[], labels: readonly string[], left: readonly string[]) {
  const rows = labels.map((label): Row => ({ ...scenario.rows[0]!, label, detector: label.split(' ')[0]! }));
  const scenarios = [again].flat().map((command) => ({ ...scenario, again: command, rows }));
  return buildLongerRunCommand(scenarios, left, 2 * HOUR);
}

const two = ['fixed timeout=1s', 'phi minStd=10ms threshold=3'];

test.each([
  [
    'only what is left, with all of its parameters',
    'npx flatline run crash --seed 42 --no-config --observe 9s',
    [...two, 'fixed timeout=2s'],
    two,
    'npx flatline run crash --no-config --simulate 2h -d fixed:timeout=1s "phi:minStd=10ms,threshold=3"',
  ],
  [
    'nothing to leave out',
    'npm run flatline -- run "./my run.yaml" --seed 42 --simulate 60s -d "fixed:timeout=1s|2s"',
    two,
    two,
    'npm run flatline -- run "./my run.yaml" -d "fixed:timeout=1s|2s" --simulate 2h',
  ],
  [
    'a seed',
    'npx flatline run crash --seed 7 --simulate --trials 3 -d fixed -d phi -d chen',
    ['fixed', 'phi', 'chen'],
    ['fixed', 'phi'],
    'npx flatline run crash --seed 7 --simulate 2h -d fixed phi',
  ],
  [
    'a system, whose times the scenario scales again',
    'npx flatline run crash --seed 42 --simulate -d system:akka -d phi -d fixed',
    ['system:akka ×0.1 acceptable-heartbeat-pause=5s', 'phi', 'fixed'],
    ['system:akka ×0.1 acceptable-heartbeat-pause=5s', 'phi'],
    'npx flatline run crash --simulate 2h -d system:akka:acceptable-heartbeat-pause=5s phi',
  ],
  [
    'a detector in a file, whose label does not say which',
    'npx flatline run crash --seed 42 --simulate -d ./mine.ts -d phi -d fixed',
    ['mine', 'phi', 'fixed'],
    ['mine', 'phi'],
    'npx flatline run crash -d ./mine.ts -d phi -d fixed --simulate 2h',
  ],
  ['a scenario that code passed', 'run({ …, seed: 42 })', two, two, undefined],
])('the command has %s', (_, again, labels, left, command) => {
  expect(commandFor(again, labels, left)).toBe(command);
});

test('several scenarios share a command', () => {
  const again = ['crash', 'lossy-link'].map((name) => `npx flatline run ${name} --seed 42 --simulate`);
  expect(commandFor(again, two, two)).toBe('npx flatline run crash lossy-link --simulate 2h');
});

test('the time comes from this run, or from what a live run measured', () => {
  const phases = [{ name: 'all', from: 10_000, until: 40_000, score: true }];
  const singleScenario = { ...scenario, phases, length: 40_000, trialCount: { planned: 3, completed: 3 } };
  const simulated = { ...singleScenario, cluster: 'simulated' as const };
  const time = (given: Partial<typeof SAMPLE_RUN_RESULT>, of: ScenarioResult): number | undefined =>
    estimateSimulationTime(
      { ...SAMPLE_RUN_RESULT, tookMs: 1000, scenarios: [of], ...given },
      [of],
      30 * 60_000,
    );
  expect(time({}, simulated)).toBe(20_000);
  expect(time({ simulationSpeed: 100 }, singleScenario)).toBe(24_000);
  expect(time({}, singleScenario)).toBeUndefined();
  // The tutorial's exercises score trials without timing them.
  expect(time({ tookMs: 0 }, simulated)).toBeUndefined();
});
