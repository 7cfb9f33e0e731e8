import { expect, test } from 'vitest';
import { COVERED_METRICS, computeCoveredShare, covers, judgeCoverage, simulateSeeds } from './coverage.ts';

test.each([
  // 38,906 real crashes gave 122.9 ms. A tenth of them meet a hold.
  [
    'the mean under a frequent hold',
    '--interval 100ms --nodes 5 --fault partition:for=1s,every=10s,kind=hold flapping:down=200ms,up=10s -d fixed:125ms --trials 1',
    'detection_time_mean',
    122.9,
  ],
  // A crash x s into a hold is detected after 12.5 − x s, and 1% of the time is the first 3 s of the hold.
  // Half an interval passes before the first heartbeat is held.
  [
    'the p99 under a rare hold',
    '--nodes 10 --fault partition:for=10s,every=5m,kind=hold -d fixed:2.5s --trials 2',
    'detection_time_p99',
    9000,
  ],
])('the interval covers %s', async (_, question, metric, truth) => {
  const estimates = (await simulateSeeds(question.split(' '), 10)).map(([row]) => row!.metrics[metric]!);
  expect(estimates.filter((estimate) => covers(estimate, truth)).length).toBeGreaterThanOrEqual(9);
  for (const { low } of estimates) expect(low).toBeGreaterThan(0.6 * truth);
});

test.each([
  ['a rare partition', '--fault partition:for=30s,every.mean=100m,kind=hold'],
  ['a paused observer', '--transport stream --fault pause:node=observer,for=6s,every=100s'],
])('four trials with %s cover all seeds together', async (_, faults) => {
  const question = `${faults} -d fixed:2.5s phi chen --trials 4`;
  const outcomes = judgeCoverage(await simulateSeeds(question.split(' '), 12));
  for (const metric of COVERED_METRICS)
    expect(computeCoveredShare(outcomes, metric), metric).toBeGreaterThanOrEqual(0.85);
});
