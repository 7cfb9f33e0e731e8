import { expect, test } from 'vitest';
import type { TimeBlockSeries } from '../../../base/stats/blocks.ts';
import { estimateRateFromBlocks } from '../../../base/stats/rates.ts';
import { HOUR } from '../../../base/util/units.ts';
import { fc, prop } from '../../../dev/testing/scenarios.ts';
import { parseTarget } from '../../tuning/targets.ts';
import { estimateHourlyRateFromCount } from '../totals/estimates.ts';
import { readThresholds } from './thresholds.ts';
import { judgeThreshold, type ThresholdEstimate } from './verdict.ts';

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

// The one-sided 95% bounds of a Poisson count are 3.00 for 0, 0.355 to 6.30 for 2, and 51.3 to 78.8 for 64.
test.each([
  [
    over(2, 27.78),
    0.5,
    'pass',
    /^2 in 27.8 link-hours; the true value is at most 0.227\/h per link with 95% confidence$/,
  ],
  [
    over(64, 27.78),
    0.5,
    'fail',
    /^64 in 27.8 link-hours; the true value is at least 1.85\/h per link with 95% confidence$/,
  ],
  [
    over(10, 27.78),
    0.5,
    'inconclusive',
    /; the true value is at least 0.195\/h and at most 0.611\/h per link with .* the check would pass with 2.6× the observed time/,
  ],
  [
    over(0, 6),
    0.5,
    'pass',
    /^none in 6 link-hours, assuming independent events; the true value is at most 0.499\/h per link with 95% confidence$/,
  ],
  [over(0, 5), 0.5, 'inconclusive', / the check would .* with 1.2× the observed time/],
  [
    over(0, 6, 3),
    0.5,
    'inconclusive',
    /^none in 6 link-hours; .* the check would .* with 3× the observed time/,
  ],
  [over(10, 20), 0.5, 'inconclusive', /Even 1000× the observed time would not decide the check$/],
  [
    over(3, 20, null),
    0.5,
    'inconclusive',
    /^3 in 20 link-hours, too short a time to tell whether they cluster; .* at least 0\.0075\/h/,
  ],
  [over(0, 0), 0.5, 'inconclusive', /^no live peer was observed/],
])('%o against %f/h: %s', (seen, limit, verdict, why) => {
  const result = verdictOn(rate(limit), seen);
  expect(result).toMatchObject({ verdict, why: expect.stringMatching(why) });
});

test('without any suspicion, computes how much observed time would decide from the bound itself', () => {
  const blocks = 20;
  const bounds = (factor: number) => ({ low: 0.05 ** (1 / (blocks * factor)), high: 1 });
  const accurate = { value: 1, bounds };
  const limit = parseTarget('query_accuracy > 99%');
  const result = judgeThreshold(limit, accurate);
  expect(result).toMatchObject({ verdict: 'inconclusive', moreObservedTime: 15 });
  const after = (times: number) =>
    judgeThreshold(limit, { ...accurate, bounds: (factor) => bounds(times * factor) }).verdict;
  expect([after(15), after(14)]).toEqual(['pass', 'inconclusive']);
});

test.each([
  ['missed <= 3', 3, 'pass', '3 in this run'],
  ['missed <= 3', 4, 'fail', '4 in this run'],
  ['state_bytes < 4kB', 5000, 'fail', '5000 B in this run'],
  ['observed_time > 2h', 3, 'pass', '3 h in this run'],
])('a value without an interval is exact: %s, measured %d: %s', (text, value, verdict, why) => {
  const [metric, ...limit] = text.split(' ');
  const { thresholds } = readThresholds({ [metric!]: limit.join(' ') }, { phases: [] });
  expect(judgeThreshold(thresholds[0]!, { value })).toMatchObject({ verdict, why, low: value, high: value });
});

test('uses the confidence of the threshold', () => {
  expect(verdictOn(rate(0.5, 95), over(0, 7)).verdict).toBe('pass');
  expect(verdictOn(rate(0.5, 99), over(0, 7)).verdict).toBe('inconclusive');
  expect(verdictOn(rate(0.5, 50), over(0, 2)).verdict).toBe('pass');
});

test('without false positives, the upper bound follows the rule of three, times their clustering', () => {
  expect(verdictOn(rate(1), over(0, 1)).high).toBeCloseTo(2.9957, 3);
  expect(verdictOn(rate(1), over(0, 1, 4)).high).toBeCloseTo(4 * 2.9957, 3);
});

/**
 * Builds blocks of time with the given numbers of false positives and no suspected time. A block lasts an
 * hour by default.
 */
function hourly(count: readonly number[], length = HOUR): TimeBlockSeries {
  return { count, observedTime: count.map(() => length), suspected: count.map(() => 0) };
}

test('takes clustering from the estimate of the rate', () => {
  const counts = Array.from({ length: 40 }, (_, i) => (i % 10 === 0 ? 10 : 0));
  const estimate = estimateRateFromBlocks([hourly(counts)]);
  expect(estimate.clustering).toBeGreaterThan(5);
  const result = verdictOn(rate(1.5), estimate);
  expect(result.verdict).toBe('inconclusive');
  expect(verdictOn(rate(1.5), { ...estimate, clustering: 1 }).verdict).toBe('pass');
  expect(verdictOn(rate(1.5), estimateRateFromBlocks([hourly(counts.slice(0, 5))])).why).toMatch(
    /too short a time/,
  );
  // A detector that always suspects starts no new false positives, but it must not pass, because it never
  // trusts the peer.
  const suspecting = { count: [0], observedTime: [HOUR], suspected: [HOUR] };
  expect(verdictOn(rate(1.5), estimateRateFromBlocks([suspecting])).verdict).toBe('inconclusive');
});

const within = (limit: string): ReturnType<typeof parseTarget> =>
  parseTarget(`detection_time p(99) < ${limit}`);

test.each([
  [
    '1s',
    { value: 900, low: 880, high: 990 },
    'pass',
    /^900 ms in this run; the true value is at most 976 ms with 95% confidence$/,
  ],
  [
    '850ms',
    { value: 900, low: 900, high: 990 },
    'fail',
    /^900 ms in this run, which violates the limit with 95% confidence$/,
  ],
  ['850ms', { value: 900, low: 880, high: 990 }, 'fail', /; the true value is at least 883 ms with /],
  [
    '950ms',
    { value: 900, low: 880, high: 990 },
    'inconclusive',
    / the check would pass with 2.3× the observed time/,
  ],
  ['900ms', { value: 900, low: 880, high: 990 }, 'inconclusive', /Even 1000×/],
  [
    '1s',
    { value: 900, low: 880, high: null },
    'inconclusive',
    /at least 883 ms.*\. There is too little data for an upper bound$/,
  ],
  ['800ms', { value: 900, low: 880, high: null }, 'fail', /; the true value is at least 883 ms with /],
  ['1s', { value: null }, 'inconclusive', /^no such event was observed, and only a run with some can/],
] as const)('detection within %s, measured %o: %s', (limit, measured, verdict, why) => {
  expect(judgeThreshold(within(limit), measured)).toMatchObject({ verdict, why: expect.stringMatching(why) });
});

test('does not scale bounds that have the confidence of the threshold', () => {
  const measured: ThresholdEstimate = { value: 900, low: 880, high: 990, oneSided: 0.95 };
  expect(judgeThreshold(within('1s'), measured)).toMatchObject({ low: 880, high: 990 });
});

test('if higher is better, the lower bound must keep the threshold', () => {
  const target = parseTarget('query_accuracy > 99.9%');
  expect(judgeThreshold(target, { value: 0.9996, low: 0.9993, high: 0.9998 })).toMatchObject({
    verdict: 'pass',
    why: '99.96% in this run; the true value is at least 99.935% with 95% confidence',
  });
  expect(judgeThreshold(target, { value: 0.9985, low: 0.998, high: 0.9988 })).toMatchObject({
    verdict: 'fail',
    why: '99.85% in this run; the true value is at most 99.88% with 95% confidence',
  });
  expect(judgeThreshold(target, { value: 0.9993, low: 0.998, high: 0.9998 }).verdict).toBe('inconclusive');
});

const confidence = fc.integer({ min: 50, max: 99 });
const counts = fc.record({
  count: fc.integer({ min: 0, max: 60 }),
  hours: fc.integer({ min: 1, max: 60 }),
  clustering: fc.integer({ min: 2, max: 10 }).map((halves) => halves / 2),
});
const limit = fc.integer({ min: 1, max: 40 }).map((tenths) => tenths / 10);

prop.prop([counts, limit, confidence, fc.integer({ min: 1, max: 20 })])(
  'a pass or failure stays the same with more of the same data',
  ({ count, hours, clustering }, perHour, sure, factor) => {
    const target = rate(perHour, sure);
    const { verdict } = verdictOn(target, over(count, hours, clustering));
    const later = verdictOn(target, over(factor * count, factor * hours, clustering)).verdict;
    if (verdict !== 'inconclusive') expect(later).toBe(verdict);
  },
);

prop.prop([counts, limit, confidence])(
  'the suggested observed time decides, and a tenth less does not',
  ({ count, hours, clustering }, perHour, sure) => {
    const target = rate(perHour, sure);
    const { verdict, moreObservedTime } = verdictOn(target, over(count, hours, clustering));
    const after = (factor: number) =>
      verdictOn(target, over(factor * count, factor * hours, clustering)).verdict;
    if (verdict !== 'inconclusive') {
      expect(moreObservedTime).toBeUndefined();
    } else if (moreObservedTime === Number.POSITIVE_INFINITY) {
      expect(after(1000)).toBe('inconclusive');
    } else {
      expect(after(moreObservedTime!)).not.toBe('inconclusive');
      expect(after(Math.max(1, 0.9 * moreObservedTime!))).toBe('inconclusive');
    }
  },
);

const intervals = fc.record({
  value: fc.integer({ min: 1, max: 1000 }),
  below: fc.integer({ min: 0, max: 400 }),
  above: fc.integer({ min: 0, max: 400 }),
});

prop.prop([intervals, fc.integer({ min: 1, max: 1000 }), confidence])(
  'the suggested observed time decides for intervals that narrow with its square root',
  ({ value, below, above }, ms, sure) => {
    const target = parseTarget(`detection_time avg < ${ms}ms @${sure}%`);
    const measured = (factor: number): ThresholdEstimate => ({
      value,
      low: value - below / Math.sqrt(factor),
      high: value + above / Math.sqrt(factor),
    });
    const { verdict, moreObservedTime } = judgeThreshold(target, measured(1));
    if (verdict !== 'inconclusive') expect(judgeThreshold(target, measured(4)).verdict).toBe(verdict);
    if (verdict === 'inconclusive' && Number.isFinite(moreObservedTime)) {
      expect(judgeThreshold(target, measured(moreObservedTime!)).verdict).not.toBe('inconclusive');
    }
  },
);
