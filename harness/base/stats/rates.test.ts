import { expect, test } from 'vitest';
import { fc, prop } from '../../dev/testing/scenarios.ts';
import type { TimeBlockSeries } from './blocks.ts';
import { poissonInterval } from './intervals.ts';
import { Rng } from './random.ts';
import {
  estimateRateFromBlocks,
  falsePositiveDurationBounds,
  MIN_BLOCKS_FOR_CI,
  suspectedTimeFractionBounds,
} from './rates.ts';

const blocks = (count: readonly number[]): TimeBlockSeries => ({
  count,
  observedTime: count.map(() => 10),
  suspected: count.map((blockCount) => blockCount / 2),
});

test('independent false positives get the exact Poisson interval', () => {
  const rate = estimateRateFromBlocks([blocks([1, 0, 2, 1, 0, 1, 1, 2, 1, 1])]);
  expect(rate).toMatchObject({ method: 'poisson', value: expect.closeTo(0.1, 12) });
  expect(rate.low).toBeCloseTo(poissonInterval(10).low / 100, 9);
});

test('no false positive is an upper bound, not a zero', () => {
  const rate = estimateRateFromBlocks([blocks([0, 0, 0])]);
  expect(rate).toMatchObject({ value: 0, low: 0, method: 'unseen' });
  expect(rate.high).toBeCloseTo(2.996 / 30, 4);
});

test('only trusted time speaks for a detector that made no false positive', () => {
  const suspecting = (share: number): TimeBlockSeries => ({
    count: [0],
    observedTime: [40],
    suspected: [40 * share],
  });
  expect(estimateRateFromBlocks([suspecting(0.25)]).high).toBeCloseTo(2.996 / 30, 4);
  expect(estimateRateFromBlocks([suspecting(1)]).high).toBe(null);
});

test('clustered false positives widen the interval', () => {
  const rate = estimateRateFromBlocks([blocks([10, 0, 0, 0, 0, 10, 0, 0, 0, 0])]);
  expect(rate.method).toBe('clustered');
  expect(rate.high! * 100).toBeCloseTo(poissonInterval(20 / rate.clustering!).high * rate.clustering!, 9);
  expect(rate.high! * 100).toBeGreaterThan(1.3 * poissonInterval(20).high);
});

test('clusters that are longer than a block are found all the same', () => {
  // Each cluster of false positives spans ten blocks, so the clustering shows only after adjacent blocks are
  // merged.
  const counts = Array.from({ length: 80 }, (_, i) => (i % 40 < 10 ? 1 : 0));
  const rate = estimateRateFromBlocks([blocks(counts)]);
  expect(rate).toMatchObject({ method: 'clustered', blocks: 10 });
  expect(rate.dispersion).toBeGreaterThan(5);
});

test('too few blocks give no interval, and a share of time has none either', () => {
  const few = [blocks([5, 0, 0, 3, 0, 0, 1].slice(0, MIN_BLOCKS_FOR_CI - 1))];
  expect(estimateRateFromBlocks(few)).toMatchObject({
    method: 'too few blocks',
    low: expect.closeTo(0.9 / 7 / 20, 12),
    high: null,
  });
  expect(suspectedTimeFractionBounds(few)).toEqual({ low: null, high: null });
});

test('a few false positives bound the length of others only from below, and fill their blocks at worst', () => {
  const singleSuspicion = [blocks([0, 0, 0, 0, 1, 0, 0, 0, 0, 0])];
  // The lower bound is the duration of 0.5 divided by 3.69, the 97.5% quantile of an exponential distribution
  // with mean 1.
  expect(falsePositiveDurationBounds(singleSuspicion)).toEqual({
    low: expect.closeTo(0.5 / 3.69, 1),
    high: null,
  });
  // The expected value is the Clopper–Pearson upper bound for 1 affected block out of 10.
  expect(suspectedTimeFractionBounds(singleSuspicion).high).toBeCloseTo(0.445, 3);
  const { low, high } = falsePositiveDurationBounds([blocks(Array.from({ length: 60 }, (_, i) => i % 2))]);
  expect(low).toBeLessThan(0.5);
  expect(high).toBeLessThan(0.8);
});

test('never merges blocks of different trials', () => {
  const trials = Array.from({ length: 20 }, (_, i) => blocks([i % 2 === 0 ? 4 : 0]));
  expect(estimateRateFromBlocks(trials).blocks).toBe(20);
});

/**
 * Generates one-second blocks with random bad periods. Each bad period lasts `length` seconds and has one
 * false positive per second on average. The mean time between bad periods is three times their length.
 */
function badFaultEvents(
  seconds: number,
  length: number,
  random: Rng,
): { stretch: TimeBlockSeries; rate: number } {
  const bad = new Array<number>(seconds).fill(0);
  for (let at = -length * random.float(); at < seconds; at += length + random.exponential(3 * length)) {
    for (let i = Math.max(0, Math.floor(at)); i < Math.min(seconds, at + length); i++) {
      bad[i] = bad[i]! + Math.max(0, Math.min(i + 1, at + length) - Math.max(i, at));
    }
  }
  const count = bad.map((share) => {
    let events = 0;
    for (let t = random.exponential(1); t < share; t += random.exponential(1)) events++;
    return events;
  });
  // Drop the first blocks, because the first bad period always covers time 0 and is not typical.
  const later = (amounts: readonly number[]): number[] => amounts.slice(10 * length);
  const stretch = {
    count: later(count),
    observedTime: later(bad.map(() => 1)),
    suspected: later(bad.map((share) => 0.3 * share)),
  };
  return { stretch, rate: 1 / 4 };
}

const ROUNDS = 300;

test.each([
  [300, 10],
  [150, 10],
  [300, 30],
  [100, 1],
])(
  'over %d s with bad periods of %d s, 95 % intervals of rate and time cover at least 90 %',
  (seconds, length) => {
    const random = new Rng(11, 'faultEvents', seconds, length);
    let rates = 0;
    let shares = 0;
    for (let round = 0; round < ROUNDS; round++) {
      const { stretch, rate } = badFaultEvents(seconds + 10 * length, length, random);
      const estimate = estimateRateFromBlocks([stretch]);
      if (estimate.low! <= rate && rate <= estimate.high!) rates++;
      const { low, high } = suspectedTimeFractionBounds([stretch]);
      if ((low ?? 0) <= 0.3 * rate && 0.3 * rate <= (high ?? 1)) shares++;
    }
    expect(rates / ROUNDS).toBeGreaterThan(0.9);
    expect(shares / ROUNDS).toBeGreaterThan(0.9);
  },
);

test.each([
  [1, 20],
  [4, 20],
  [4, 60],
])('clusters of %d in %d blocks: the interval holds as often as it promises', (cluster, count) => {
  const random = new Rng(11, 'coverage', cluster, count);
  let covered = 0;
  for (let round = 0; round < ROUNDS; round++) {
    const counts = Array.from({ length: count }, () => (random.float() < 0.3 ? cluster : 0));
    const { low, high } = estimateRateFromBlocks([blocks(counts)]);
    if (low! <= 0.03 * cluster && 0.03 * cluster <= high!) covered++;
  }
  expect(covered / ROUNDS).toBeGreaterThan(0.93);
});

prop.prop([fc.array(fc.integer({ min: 0, max: 5 }), { minLength: 1, maxLength: 40 })])(
  'the estimate lies within its interval',
  (counts) => {
    const { low, high, value } = estimateRateFromBlocks([blocks(counts)]);
    expect(low ?? 0).toBeLessThanOrEqual(value);
    expect(high ?? Number.POSITIVE_INFINITY).toBeGreaterThanOrEqual(value);
  },
);
