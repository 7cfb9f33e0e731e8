import { expect, test } from 'vitest';
import { FrequencyTally } from '../../../base/stats/frequencies.ts';
import {
  findCurveQuantile,
  kaplanMeierFromFrequencies,
  quantileConfidenceInterval,
} from '../../../base/stats/survival.ts';
import { resolveCandidates } from '../../../candidates/loading/resolve.ts';
import { planFirstTestTrial } from '../../../dev/testing/scenarios.ts';
import { buildTestPlannedScenario, simulateTestTrial } from '../../../dev/testing/simulated.ts';
import { buildScoringPlan, TrialScorer } from '../trial.ts';

const NONE = { times: [], counts: [] };

/**
 * Builds the detection curve of the given times.
 * @param mostExact The number of distinct times above which they are rounded.
 */
function curveWith(times: readonly number[], mostExact: number) {
  const tally = new FrequencyTally(mostExact);
  for (const time of times) tally.add(time);
  return kaplanMeierFromFrequencies({ detected: tally.parts, missed: NONE, censored: NONE }, 1);
}

test('the rounded times of long runs change quantiles by less than a fifth of what chance does', async () => {
  const long = planFirstTestTrial({
    phases: [
      {
        name: 'a',
        for: '30m',
        faults: [{ fault: 'crash', node: 'senders', every: '5s', for: '2s' }],
      },
    ],
  });
  const uses = ['fixed', 'phi', 'chen'].map((use) => ({ use, with: {}, grid: {} }));
  const { candidates } = await resolveCandidates(uses, 100, '.');
  const scorer = await TrialScorer.create(buildScoringPlan(buildTestPlannedScenario([long], candidates)));
  for (const score of scorer.score(await simulateTestTrial(long)).candidates) {
    const times = score!.whole.crashes.map(({ time }) => time);
    expect(times.length).toBeGreaterThan(1000);
    const exact = curveWith(times, times.length);
    const rounded = curveWith(times, 0);
    for (const share of [0.5, 0.9, 0.99]) {
      const { low, high } = quantileConfidenceInterval(exact, share);
      const change = Math.abs(findCurveQuantile(rounded, share)! - findCurveQuantile(exact, share)!);
      expect(change).toBeLessThan((high! - low!) / 2 / 5);
    }
  }
});
