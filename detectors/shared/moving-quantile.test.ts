import { describe, expect, test } from 'vitest';
import { Rng } from '../../harness/base/stats/random.ts';
import { fc, prop } from '../../harness/dev/testing/scenarios.ts';
import { closeToEach } from '../testdata/timeouts.ts';
import {
  createQuantileWindow,
  DecayingHistogram,
  HdrQuantile,
  OrderStatisticWindow,
  P2Quantile,
} from './moving-quantile.ts';

const samples = fc.array(fc.integer({ min: 0, max: 20 }), { minLength: 1, maxLength: 200 });
const size = fc.integer({ min: 1, max: 30 });
const share = fc.constantFrom(0.01, 0.3, 0.5, 0.9, 0.99, 1);

describe('OrderStatisticWindow', () => {
  prop.prop([samples, size, share])(
    'has the sample of the rank, and the one after it, as sorting would',
    (list, n, p) => {
      const rankOf = (count: number): number => Math.max(1, Math.ceil(p * count - 1e-9));
      const window = new OrderStatisticWindow(n, rankOf);
      list.forEach((sample, i) => {
        window.push(sample);
        const sorted = list.slice(Math.max(0, i + 1 - n), i + 1).sort((a, b) => a - b);
        const rank = rankOf(sorted.length);
        expect(window.value).toBe(sorted[rank - 1]);
        expect(window.following).toBe(sorted[rank] ?? sorted[rank - 1]);
        expect(window.countUpTo(sample)).toBe(sorted.filter((other) => other <= sample).length);
      });
    },
  );
});

describe('DecayingHistogram', () => {
  prop.prop([samples, fc.integer({ min: 2, max: 50 }), share])(
    'has the bin of the share, after halvings too',
    (list, window, p) => {
      const ranks = new DecayingHistogram(16, p, window);
      let counts = new Array<number>(16).fill(0);
      list.forEach((sample, i) => {
        ranks.push(sample);
        counts[Math.min(sample, 15)]!++;
        const halved = counts.map((count) => count >>> 1);
        if ((i + 1) % window === 0 && halved.some((count) => count > 0)) counts = halved;
        const total = counts.reduce((sum, count) => sum + count, 0);
        const rank = Math.max(1, Math.ceil(p * total - 1e-9));
        const upTo = (bin: number): number => counts.slice(0, bin + 1).reduce((sum, count) => sum + count, 0);
        const bin = counts.findIndex((_, i) => upTo(i) >= rank);
        expect([ranks.total, ranks.bin]).toEqual([total, bin]);
      });
    },
  );
});

test('logarithmic bins are within one per cent of the exact quantile, over nine decades', () => {
  const random = new Rng(7, 'hdr');
  for (const scale of [1e-3, 1, 1e6]) {
    const hdr = new HdrQuantile(0.9, 100_000);
    const list = Array.from({ length: 5000 }, () => random.exponential(scale) + scale);
    for (const sample of list) hdr.push(sample);
    const exact = list.sort((a, b) => a - b)[4499]!;
    expect(Math.abs(hdr.value / exact - 1)).toBeLessThan(0.01);
  }
});

test('bins forget what was seen once, at the next halving', () => {
  const hdr = new HdrQuantile(1, 100);
  hdr.push(1e6);
  for (let i = 0; i < 99; i++) hdr.push(100);
  expect(Math.abs(hdr.value - 100)).toBeLessThan(1);
});

test('before five samples the five markers are the samples themselves', () => {
  const p2 = new P2Quantile(0.5);
  expect(p2.value).toBeNaN();
  const medians = [5, 1, 3].map((sample) => {
    p2.push(sample);
    return p2.value;
  });
  expect(medians).toEqual([5, 1, 3]);
});

test.each(['exact', 'hdr', 'p2'] as const)('the %s quantile of no samples is NaN', (mode) => {
  expect(createQuantileWindow(mode, 0.5, 10).value).toBeNaN();
});

test('an empty OrderStatisticWindow has no sample of any rank', () => {
  const window = new OrderStatisticWindow(3, () => 1);
  expect([window.count, window.value, window.countUpTo(5)]).toEqual([0, Number.NaN, 0]);
});

// There are 64 bins between 2^i and 2^(i+1), for i from −10 to 29.
test.each([
  [1, 1 + 0.5 / 64],
  [100, 100.5],
  [100.999, 100.5],
  [101, 101.5],
  [0, 2 ** -10 * (1 + 0.5 / 64)],
  [-5, 2 ** -10 * (1 + 0.5 / 64)],
  [1e12, 2 ** 29 * (1 + 63.5 / 64)],
])('the logarithmic bin of %d has its middle at %d', (sample, middle) => {
  const hdr = new HdrQuantile(0.5, 10);
  hdr.push(sample);
  expect(hdr.value).toBe(middle);
});

test('the share up to a bin includes that bin, and is 0 without samples', () => {
  const ranks = new DecayingHistogram(4, 0.5, 100);
  expect(ranks.fractionUpTo(3)).toBe(0);
  for (const bin of [0, 2, 2, 9]) ranks.push(bin);
  expect([-1, 0, 1, 2, 3, 4].map((bin) => ranks.fractionUpTo(bin))).toEqual([0, 0.25, 0.25, 0.75, 1, 1]);
});

describe('P²', () => {
  function estimate(p: number, list: number[]) {
    const p2 = new P2Quantile(p);
    for (const sample of list) p2.push(sample);
    return p2;
  }

  test('counts samples before and after the markers are complete', () => {
    expect([0, 4, 5, 6, 9].map((count) => estimate(0.5, new Array(count).fill(1)).count)).toEqual([
      0, 4, 5, 6, 9,
    ]);
  });

  test('takes the sample of the rank until there are five, then the middle marker', () => {
    expect(estimate(0.9, [40, 10, 30, 20]).value).toBe(40);
    expect(estimate(0.9, [40, 10, 30, 20, 50]).value).toBe(30);
  });

  // After seven samples, the inner markers belong at the ranks 2.5, 4 and 5.5.
  test.each([
    // The markers are at ranks 1, 2, 3, 4 and 7. The fourth has slopes of 10 and 20, and rises by (2·10 +
    // 2·20) / 4.
    ['rises along a parabola', [0, 10, 20, 30, 40, 60, 90], [0, 10, 20, 45, 90]],
    // The fourth marker has slopes of 5 and 1, so the parabola would reach its neighbour at 10.
    ['rises along a line if the parabola reaches its neighbour', [0, 1, 2, 7, 10, 10, 10], [0, 1, 2, 8, 10]],
    // The markers are at ranks 1, 4, 5, 6 and 7. The second marker's parabola would reach 0. The third marker
    // then falls by (1·1 + 2·3) / 3.
    [
      'falls along a line if the parabola reaches its neighbour',
      [0, 3, 8, 9, 10, 0, 0],
      [0, 2, 8 - 7 / 3, 9, 10],
    ],
    // The markers are at ranks 1, 2, 5, 6 and 7. The third has slopes of 10/3 and 10, and falls by (2·10 +
    // 2·10/3) / 4.
    ['stays below samples that equal the second', [0, 10, 20, 30, 40, 10, 10], [0, 10, 20 - 20 / 3, 30, 40]],
    // The markers are at ranks 1, 2, 3, 6 and 7, so the third rises by 20/3.
    ['stays below samples that equal the third', [0, 10, 20, 30, 40, 20, 20], [0, 10, 20 + 20 / 3, 30, 40]],
    // The markers are at ranks 1, 2, 3, 4 and 7, so the fourth rises by 20/3.
    ['stays below samples that equal the fourth', [0, 10, 20, 30, 40, 30, 30], [0, 10, 20, 30 + 20 / 3, 40]],
  ])('a marker %s', (_, list, markers) => {
    expect(estimate(0.5, list).markers).toEqual(closeToEach(markers));
  });

  test('a marker does not move to the rank of its neighbour', () => {
    // The markers are at ranks 1, 2, 3, 4 and 6, and the inner three belong at 1.25, 1.5 and 3.75.
    expect(estimate(0.1, [0, 10, 20, 30, 40, 50]).markers).toEqual([0, 10, 20, 30, 50]);
    // The markers are at ranks 1, 3, 4, 5 and 6, and the inner three belong at 3.25, 5.5 and 5.75.
    expect(estimate(0.9, [10, 20, 30, 40, 50, 0]).markers).toEqual([0, 20, 30, 40, 50]);
  });
});
