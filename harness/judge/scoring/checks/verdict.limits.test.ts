/** Tests verdicts on estimates with given bounds, so that each result can be computed by hand. */
import { describe, expect, test } from 'vitest';
import type { MetricUnit, ThresholdCondition, ThresholdOperator } from '../../../base/model/checks.ts';
import { judgeThreshold, rescaleConfidenceBounds, type ThresholdEstimate } from './verdict.ts';

function limit(op: ThresholdOperator, value: number, unit: MetricUnit = 'ms'): ThresholdCondition {
  return { op, value, unit, confidence: 0.95 };
}

/**
 * Builds an estimate whose bounds already have the limit's confidence level, so that they are not rescaled.
 */
function interval(low: number | null, value: number | null, high: number | null): ThresholdEstimate {
  return { low, value, high, oneSided: 0.95 };
}

describe('an exact value', () => {
  test.each([
    ['<', ['pass', 'fail', 'fail']],
    ['<=', ['pass', 'pass', 'fail']],
    ['>', ['fail', 'fail', 'pass']],
    ['>=', ['fail', 'pass', 'pass']],
  ] as const)('%s 3 with 2, 3 and 4: %j', (op, verdicts) => {
    expect([2, 3, 4].map((value) => judgeThreshold(limit(op, 3, 'count'), { value }).verdict)).toEqual(
      verdicts,
    );
  });

  test('is its own bounds, and is explained by its basis', () => {
    expect(judgeThreshold(limit('<', 3, 'count'), { value: 2, basis: '2 of 12 crashes' })).toStrictEqual({
      verdict: 'pass',
      low: 2,
      high: 2,
      why: '2 of 12 crashes',
    });
  });

  test.each([
    ['ms', 1500, '1.5 s'],
    ['us', 2500, '2.5 ms'],
    ['h', 0.5, '30 min'],
    ['share', 0.9995, '99.95%'],
    ['count', 12_345, '12345'],
    ['1/h', 0.123_45, '0.123/h'],
    ['1/s', 12.34, '12.3/s'],
    ['B', 512.4, '512 B'],
    ['B/s', 2000, '2000 B/s'],
    ['MB', 1.234, '1.23 MB'],
  ] as const)('in %s, %d is shown as %s', (unit, value, shown) => {
    expect(` ${judgeThreshold(limit('<', 1, unit), { value }).why} `).toContain(` ${shown} `);
  });

  test('a value with only one bound is not exact', () => {
    expect(judgeThreshold(limit('<', 100), { value: 90, low: 80 }).verdict).toBe('inconclusive');
    expect(judgeThreshold(limit('>', 80), { value: 90, high: 100 }).verdict).toBe('inconclusive');
  });
});

describe('an interval from 80 to 120', () => {
  test.each([
    ['<', ['fail', 'fail', 'inconclusive', 'inconclusive', 'pass']],
    ['<=', ['fail', 'inconclusive', 'inconclusive', 'pass', 'pass']],
    ['>', ['pass', 'inconclusive', 'inconclusive', 'fail', 'fail']],
    ['>=', ['pass', 'pass', 'inconclusive', 'inconclusive', 'fail']],
  ] as const)('%s 79, 80, 100, 120 and 121: %j', (op, verdicts) => {
    const limits = [79, 80, 100, 120, 121].map((value) => limit(op, value));
    expect(limits.map((each) => judgeThreshold(each, interval(80, 100, 120)).verdict)).toEqual(verdicts);
  });

  test.each([
    ['<', 130, 'pass', /^100 ms.*most 120 ms.*\b95%/],
    ['<=', 70, 'fail', /^100 ms.*least 80 ms.*\b95%/],
    ['>', 70, 'pass', /^100 ms.*least 80 ms.*\b95%/],
    ['>=', 130, 'fail', /^100 ms.*most 120 ms.*\b95%/],
  ] as const)('%s %d: %s, with the bound that decides', (op, value, verdict, why) => {
    expect(judgeThreshold(limit(op, value), interval(80, 100, 120))).toStrictEqual({
      verdict,
      low: 80,
      high: 120,
      why: expect.stringMatching(why),
    });
  });

  // A bound that is 20 ms from the value needs (20 / d)² times the data to come within d ms. The factor is
  // rounded up to two digits.
  test.each([
    ['<', 115, 1.8, 'pass'], // 1.78
    ['<', 106, 12, 'pass'], // 11.1
    ['<', 100.7, 820, 'pass'], // 816
    ['<', 93, 8.2, 'fail'], // 8.16
    ['>', 93, 8.2, 'pass'],
    ['>', 106, 12, 'fail'],
  ] as const)('%s %d needs %d times the data to %s', (op, value, moreObservedTime, outcome) => {
    expect(judgeThreshold(limit(op, value), { ...interval(80, 100, 120), basis: '7 in 2h' })).toStrictEqual({
      verdict: 'inconclusive',
      low: 80,
      high: 120,
      moreObservedTime,
      why: expect.stringMatching(
        `7 in 2h.*least 80 ms .*most 120 ms.*95%.*${outcome}.* ${moreObservedTime}×`,
      ),
    });
  });

  // A limit of 100.6 ms would need (20 / 0.6)² = 1111 times the data.
  test.each([100, 100.6])('a limit of %d needs more than 1000 times the data', (value) => {
    expect(judgeThreshold(limit('<', value), interval(80, 100, 120))).toMatchObject({
      moreObservedTime: Number.POSITIVE_INFINITY,
      why: expect.stringContaining('1000×'),
    });
  });
});

describe('a missing bound', () => {
  test.each([
    ['<', 110, 80, null, /^100 ms.*least 80 ms(?!.*most).* upper /],
    ['>', 110, 80, null, /^100 ms.*least 80 ms(?!.*most).* upper /],
    ['<', 90, null, 120, /^(?!.*least)100 ms.*most 120 ms.* lower /],
    ['>', 90, null, 120, /^(?!.*least)100 ms.*most 120 ms.* lower /],
    ['<', 110, null, null, /^(?!.*(bound|%)).*100 ms.* interval/],
  ] as const)(
    '%s %d with bounds %s and %s is inconclusive, without a forecast',
    (op, value, low, high, why) => {
      expect(judgeThreshold(limit(op, value), interval(low, 100, high))).toStrictEqual({
        verdict: 'inconclusive',
        low,
        high,
        why: expect.stringMatching(why),
      });
    },
  );

  test('does not matter on the far side of the limit', () => {
    // The bound must move from 20 ms to 15 ms away from the value: (20 / 15)² = 1.78.
    expect(judgeThreshold(limit('<', 115), interval(null, 100, 120)).moreObservedTime).toBe(1.8);
    expect(judgeThreshold(limit('<', 85), interval(80, 100, null)).moreObservedTime).toBe(1.8);
  });

  test.each([
    [80, null],
    [null, 120],
  ])('no data decides a value at the limit, with bounds %s and %s', (low, high) => {
    const { moreObservedTime } = judgeThreshold(limit('<', 100), interval(low, 100, high));
    expect(moreObservedTime).toBe(Number.POSITIVE_INFINITY);
  });

  test.each([
    [299, 24, 13], // 12.5
    [36, 12, 3],
    [11, 10, 1.1],
    [56, 50, 1.2], // 1.12
    [299, 2, 150], // 149.5
  ])('that needs %d events and has %d needs %d times the data', (fewest, n, moreObservedTime) => {
    expect(judgeThreshold(limit('<', 110), { ...interval(80, 100, null), n, fewest })).toStrictEqual({
      verdict: 'inconclusive',
      low: 80,
      high: null,
      moreObservedTime,
      why: expect.stringMatching(`least 80 ms.* ${fewest} events.* ${n}\\b`),
    });
  });

  test.each([{ n: 12 }, { fewest: 36 }, { n: 0, fewest: 36 }])('has no forecast with only %j', (events) => {
    const result = judgeThreshold(limit('<', 110), { ...interval(80, 100, null), ...events });
    expect(result).not.toHaveProperty('moreObservedTime');
  });
});

describe('without a value', () => {
  test.each([
    [{}, /^no\b\D*$/],
    [{ n: 5, fewest: 36 }, / 5 events.* 36 events/],
    [{ n: 5, fewest: 3 }, / 5 events.* 6 events/],
    [{ n: 5 }, / 5 events.* 6 events/],
  ])('and with %j, the verdict is inconclusive', (events, why) => {
    expect(judgeThreshold(limit('<', 100), { value: null, ...events })).toStrictEqual({
      verdict: 'inconclusive',
      low: null,
      high: null,
      why: expect.stringMatching(why),
    });
  });

  test('a lower bound can still fail a limit, but never pass it', () => {
    const censored = interval(200, null, 250);
    expect(judgeThreshold(limit('<', 200), censored)).toStrictEqual({
      verdict: 'fail',
      low: 200,
      high: null,
      why: expect.stringMatching(/too few.*least 200 ms/),
    });
    expect(judgeThreshold(limit('<', 300), censored)).toMatchObject({
      verdict: 'inconclusive',
      moreObservedTime: Number.POSITIVE_INFINITY,
    });
  });
});

test('a settled verdict holds whatever the value is', () => {
  const settled = { verdict: 'fail', why: 'always suspected' } as const;
  expect(judgeThreshold(limit('<', 100), { value: 0, settled })).toStrictEqual({
    ...settled,
    low: null,
    high: null,
  });
});

test('an estimate may compute its own bounds', () => {
  const bounds = (factor: number) => ({ low: 0, high: 3 / factor });
  // The upper bound of 3/h falls to 0.7/h with 3 / 0.7 = 4.29 times the data.
  expect(judgeThreshold(limit('<', 0.7, '1/h'), { value: 0, bounds })).toMatchObject({
    low: 0,
    high: 3,
    moreObservedTime: 4.3,
  });
});

describe('scaled bounds', () => {
  test('a 95 % interval shrinks to one-sided 95 % bounds', () => {
    // The normal quantile is 1.960 at 97.5% and 1.645 at 95%.
    expect(judgeThreshold(limit('<', 1), { value: 1000, low: 804, high: 1392 })).toMatchObject({
      low: expect.closeTo(1000 - 164.5, 1),
      high: expect.closeTo(1000 + 329, 1),
    });
  });

  test('four times the data halves the distance to the value', () => {
    const bounds = rescaleConfidenceBounds({ value: 100, low: 80, high: 140 }, 0.975, 1000);
    expect(bounds(1)).toEqual({ low: 80, high: 140 });
    expect(bounds(4)).toEqual({ low: 90, high: 120 });
  });

  test('bounds at 50 % confidence are kept, although z is 0', () => {
    const bounds = rescaleConfidenceBounds({ value: 100, low: 80, high: 140, oneSided: 0.5 }, 0.5, 1000);
    expect(bounds(1)).toEqual({ low: 80, high: 140 });
  });

  test('no bound is negative, and only that of a share stops at 1', () => {
    // The normal quantile is 2.576 at 99.5%, so the interval is 0.5 ± 0.49 × 2.576 / 1.960 = 0.5 ± 0.644.
    const boundsIn = (unit: MetricUnit) =>
      judgeThreshold({ ...limit('<', 0.5, unit), confidence: 0.995 }, { value: 0.5, low: 0.01, high: 0.99 });
    expect(boundsIn('share')).toMatchObject({ low: 0, high: 1 });
    expect(boundsIn('ms')).toMatchObject({ low: 0, high: expect.closeTo(1.144, 3) });
  });
});
