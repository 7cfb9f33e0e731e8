/** Measures how often verdicts are wrong, over thousands of simulated runs. */
import { expect, test } from 'vitest';
import type { TimeBlockSeries } from '../../../base/stats/blocks.ts';
import { Rng } from '../../../base/stats/random.ts';
import { estimateRateFromBlocks } from '../../../base/stats/rates.ts';
import { HOUR } from '../../../base/util/units.ts';
import { parseTarget } from '../../tuning/targets.ts';
import { estimateHourlyRateFromCount } from '../totals/estimates.ts';
import { judgeThreshold } from './verdict.ts';

type Counted = Parameters<typeof estimateHourlyRateFromCount>[0];

const rate = (limit: number, confidence = 95) =>
  parseTarget(`false_positive_rate < ${limit}/h @${confidence}%`);
const over = (count: number, hours: number, clustering: number | null = 1): Counted => ({
  count,
  observedTime: hours * HOUR,
  clustering,
});

/** Judges a limit on the false-positive rate, given a number of false positives and the observed time. */
const verdictOn = (limit: ReturnType<typeof parseTarget>, counted: Counted) =>
  judgeThreshold(limit, estimateHourlyRateFromCount(counted, limit.confidence));

/**
 * Builds blocks of time with the given numbers of false positives and no suspected time. A block lasts an
 * hour by default.
 */
function hourly(count: readonly number[], length = HOUR): TimeBlockSeries {
  return { count, observedTime: count.map(() => length), suspected: count.map(() => 0) };
}

const ROUNDS = 2000;
/** The accepted fraction of wrong verdicts: the nominal 5%, plus three standard errors. */
const MAX_WRONG_FRACTION = 0.05 + 3 * Math.sqrt((0.05 * 0.95) / ROUNDS);

function poisson(mean: number, random: Rng): number {
  let count = 0;
  for (let t = random.exponential(1); t < mean; t += random.exponential(1)) count++;
  return count;
}

test.each([3.2, 10, 40])(
  'with the true rate at the threshold and %d events expected, at most 5 % pass and 5 % fail',
  (hours) => {
    const random = new Rng(5, 'at the limit', hours);
    const seen = { pass: 0, fail: 0, inconclusive: 0 };
    for (let round = 0; round < ROUNDS; round++)
      seen[verdictOn(rate(1), over(poisson(hours, random), hours)).verdict]++;
    expect(seen.pass / ROUNDS).toBeLessThan(MAX_WRONG_FRACTION);
    expect(seen.fail / ROUNDS).toBeLessThan(MAX_WRONG_FRACTION);
    // Verdicts must not be too cautious either, so some runs have to pass.
    expect(seen.pass / ROUNDS).toBeGreaterThan(0.02);
  },
);

test.each([
  [3, 30],
  [10, 30],
])('the same holds if false positives come in clusters of about %d', (size, clusters) => {
  const random = new Rng(5, 'clusters at the limit', size, clusters);
  const observedTime = (size * clusters * HOUR) / 60;
  let passed = 0;
  for (let round = 0; round < ROUNDS; round++) {
    const counts = new Array<number>(60).fill(0);
    for (let left = poisson(clusters, random); left > 0; left--) {
      let members = 1;
      while (random.float() < 1 - 1 / size) members++;
      const block = random.below(60);
      counts[block] = counts[block]! + members;
    }
    const blocks = hourly(counts, observedTime);
    if (verdictOn(rate(1), estimateRateFromBlocks([blocks])).verdict === 'pass') passed++;
  }
  expect(passed / ROUNDS).toBeLessThan(MAX_WRONG_FRACTION);
});
