import { expect, test } from 'vitest';
import { compare, run } from '../../index.ts';

const GC_PAUSE = { scenario: 'gc-pause', simulate: true, jobs: 1, detectors: ['fixed:350ms'] };

// The crashes of `sick-observer` share one moment in each trial.
test.each(['gc-pause', 'sick-observer'])(
  '%s is long enough to find 30% slower detection',
  async (scenario) => {
    const result = await run({ ...GC_PAUSE, scenario, detectors: ['fixed:350ms', 'fixed:440ms'] });
    const [{ rows }] = result.json.scenarios;
    const { scenarios } = await compare(result, result, { pairs: [[rows[0].label, rows[1].label]] });
    const { comparisons } = scenarios[0].rows.find(({ labelB }) => labelB);
    expect(comparisons.find(({ metric }) => metric === 'detection_time_mean').verdict).toBe('worse');
  },
);

test.each([
  ['a number of trials', { trials: 1 }],
  ['a threshold on a count', { thresholds: { false_positives: ['< 100'] } }],
])('a built-in scenario keeps its length with %s', async (_, options) => {
  const result = await run({ ...GC_PAUSE, ...options });
  expect(result.json.scenarios[0].trialCount.completed).toBe(1);
});
