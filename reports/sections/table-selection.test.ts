import { expect, test } from 'vitest';
import { buildTimeoutRun, type ObservedConfiguration } from '../../harness/dev/testing/timeout-run.ts';
import { groupScenarios } from '../../harness/judge/scoring/totals/summary.ts';
import { selectConfigurationsForTable } from './table-selection.ts';

/** Returns the detection times of the configurations in the table, in ascending order. */
function listShownTimes(configurations: readonly ObservedConfiguration[]): number[] {
  const [group] = groupScenarios(buildTimeoutRun(...configurations).scenarios);
  return selectConfigurationsForTable(group!)
    .map(({ typical }) => typical!)
    .sort((a, b) => a - b);
}

test('the rows after the Pareto front are the next best, not a sample of the rest', () => {
  const front = [900, 800, 700, 600, 500, 0].map((falsePositives, i) => ({
    times: [100 * (i + 1)],
    falsePositives,
  }));
  const slower = [4000, 3000, 2000, 1000].map((time) => ({ times: [time] }));
  expect(listShownTimes([...slower, ...front])).toEqual([100, 200, 300, 400, 500, 600, 1000, 2000]);
});

test('a short run shows the fastest of the configurations without false positives', () => {
  const times = [100, 200, 300, 400, 500, 600, 700, 800, 900, 1000, 1100];
  expect(listShownTimes(times.map((time) => ({ times: [time], hours: 0.5 })))).toEqual(times.slice(0, 8));
});

test('a configuration that suspects every peer takes no row from the others', () => {
  const others = [100, 200, 300, 400, 500, 600, 700, 800].map((time) => ({ times: [time] }));
  expect(listShownTimes([{ times: [1], accuracy: 0.1 }, ...others])).not.toContain(1);
});
