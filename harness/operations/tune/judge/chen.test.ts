import { describe, expect, test } from 'vitest';
import { expectNearReference, referenceVectors } from '../../../../detectors/testdata/vectors.ts';
import { Rng } from '../../../base/stats/random.ts';
import { fc, prop } from '../../../dev/testing/scenarios.ts';
import {
  configureForKnownDelays,
  configureFromMeanAndVariance,
  type QosRequirements,
} from './chen-procedure.ts';
import {
  computeNfdQuality,
  computeWorstCaseNfdQuality,
  type DelayDistribution,
  type LossAndDelayModel,
} from './chen-quality.ts';

const exponential = (mean: number): DelayDistribution => ({
  mean,
  variance: mean ** 2,
  tail: (x) => (x <= 0 ? 1 : Math.exp(-x / mean)),
});
const constant = (value: number): DelayDistribution => ({
  mean: value,
  variance: 0,
  tail: (x) => (x < value ? 1 : 0),
});
const uniform = (most: number): DelayDistribution => ({
  mean: most / 2,
  variance: most ** 2 / 12,
  tail: (x) => Math.min(1, Math.max(0, 1 - x / most)),
});

describe('computeNfdQuality', () => {
  test.each([
    ['eta1_delta1_pL.01_expD.02', 1000, 6],
    // The expected mean duration is known to five digits.
    ['eta1_delta1.5_pL.01_expD.02', 1500, 5],
  ])('%s', (key, delta, digits) => {
    const quality = computeNfdQuality({ interval: 1000, delta }, { loss: 0.01, delays: exponential(20) });
    const { E_TMR, E_TM, PA, TD_bound } = referenceVectors.chen_qos[key];
    expectNearReference('E(T_MR)', quality.recurrence / 1000, E_TMR, digits);
    expectNearReference('E(T_M)', quality.duration / 1000, E_TM, digits);
    expectNearReference('P_A', quality.accuracy, PA, 6);
    expectNearReference('T_D bound', quality.detectionBound / 1000, TD_bound);
  });

  // The cases are the paper's network and some others. The expected values come from independent programs and
  // simulations.
  test.each([
    [1, 0, 0.01, 0.02, 1.0101, 0.030101, 0.9702, 0.495],
    [1, 0.02, 0.01, 0.02, 2.69936, 0.046459, 0.982789, 0.5148],
    [1, 0.5, 0.01, 0.02, 101.01, 0.530101, 0.994752, 0.99124],
    [1, 1, 0.01, 0.02, 101.01, 0.030101, 0.999702, 1.48995],
    [1, 1.25, 0.01, 0.02, 10097.3, 0.779821, 0.99992277, 1.73993],
    [1, 1.5, 0.01, 0.02, 10101, 0.530101, 0.99994752, 1.98991],
    [1, 2, 0.01, 0.02, 10101, 0.030101, 0.99999702, 2.4899],
    [1, 2.5, 0.01, 0.02, 1010101, 0.530101, 0.999999475, 2.9899],
    [1, 0.3, 0, 0.1, 20.0856, 0.099955, 0.995024, undefined],
    [0.1, 0.15, 0.05, 0.05, 2.72652, 0.037848, 0.986118, undefined],
    [1, 1.5, 0.2, 0.5, 10.6157, 0.677751, 0.936156, undefined],
  ])(
    'η = %f s, δ = %f s, %f lost, delays of %f s',
    (eta, delta, loss, mean, recurrence, duration, accuracy, detection) => {
      const schedule = { interval: 1000 * eta, delta: 1000 * delta };
      const quality = computeNfdQuality(schedule, { loss, delays: exponential(1000 * mean) });
      expect(quality.recurrence / 1000 / recurrence).toBeCloseTo(1, 4);
      expect(quality.duration / 1000).toBeCloseTo(duration, 5);
      expect(quality.accuracy).toBeCloseTo(accuracy, 6);
      if (detection !== undefined) expect(quality.detectionMean / 1000).toBeCloseTo(detection, 4);
    },
  );

  test('integrates the steps that constant delays cause', () => {
    const quality = computeNfdQuality({ interval: 1000, delta: 500 }, { loss: 0.01, delays: constant(20) });
    expect(quality.recurrence).toBeCloseTo(101_010.101, 2);
    expect(quality.duration).toBeCloseTo(530.101, 3);
    expect(quality.accuracy).toBeCloseTo(0.994752, 6);
  });

  test('has no false positives without loss, and never trusts if all heartbeats are lost', () => {
    const schedule = { interval: 1000, delta: 500 };
    expect(computeNfdQuality(schedule, { loss: 0, delays: constant(20) })).toMatchObject({
      recurrence: Number.POSITIVE_INFINITY,
      duration: 0,
      accuracy: 1,
      detectionMean: 1000,
    });
    expect(computeNfdQuality(schedule, { loss: 1, delays: constant(20) })).toMatchObject({
      accuracy: 0,
      detectionMean: 0,
    });
  });

  test('agrees with simulated messages', () => {
    const [interval, delta, loss, mean, sent] = [100, 150, 0.05, 50, 200_000] as const;
    const random = new Rng(3, 'nfd-s');
    const arrivals = Array.from({ length: sent }, (_, i) =>
      random.float() < loss ? Number.POSITIVE_INFINITY : i * interval + random.exponential(mean),
    );
    let falsePositives = 0;
    let suspected = 0;
    // Going backwards gives, for each heartbeat, the earliest arrival of that heartbeat or any later
    // heartbeat.
    let there = Number.POSITIVE_INFINITY;
    for (let i = sent - 1; i >= 100; i--) {
      there = Math.min(there, arrivals[i]!);
      const due = i * interval + delta;
      if (i > sent - 100) continue;
      suspected += Math.min(interval, Math.max(0, there - due));
      if (there > due && arrivals[i - 1]! < due) falsePositives++;
    }
    const time = (sent - 200) * interval;
    const quality = computeNfdQuality({ interval, delta }, { loss, delays: exponential(mean) });
    expect(Math.abs(time / falsePositives / quality.recurrence - 1)).toBeLessThan(
      3 / Math.sqrt(falsePositives),
    );
    expect(suspected / falsePositives / quality.duration).toBeCloseTo(1, 1);
    expect(1 - suspected / time).toBeCloseTo(quality.accuracy, 2);
  });
});

const DAY = 86_400_000;
const paper: QosRequirements = { detection: 30_000, recurrence: 30 * DAY, duration: 60_000 };

describe('configure', () => {
  test('solves the paper’s example with a known distribution', () => {
    const { eta, delta, f } = referenceVectors.chen_config_known_exp_dist;
    const network = { loss: 0.01, delays: exponential(20) };
    const found = configureForKnownDelays(paper, network, 0.1);
    expect(found).toEqual({ interval: 9976.4, delta: 20_023.6, alpha: 20_003.6 });
    expectNearReference('η', 9976.4 / 1000, eta, 4);
    expectNearReference('δ', 20_023.6 / 1000, delta, 4);
    expectNearReference(
      'E(T_MR)',
      computeNfdQuality({ interval: 9976.4, delta: 20_023.6 }, network).recurrence / 1000,
      f,
      0,
    );
  });

  test.each([
    ['VD_0_02', 0.02e6, 9709.8],
    ['VD_0_0004', 400, 9954.5],
  ])('solves the paper’s example with known mean and variance: %s', (key, variance, interval) => {
    const { eta, delta } = referenceVectors.chen_config_unknown_dist[key];
    const found = configureFromMeanAndVariance(paper, { loss: 0.01, mean: 20, variance }, 0.1);
    expect(found).toMatchObject({ interval });
    expectNearReference('η', interval / 1000, eta, 4);
    expectNearReference('δ', 30 - interval / 1000, delta, 4);
  });

  test('fails if heartbeats take longer than the detection time', () => {
    const early = { ...paper, detection: 10 };
    const why = 'no heartbeat is guaranteed to arrive within the detection time';
    expect(configureForKnownDelays(early, { loss: 0.01, delays: constant(20) }, 0.1)).toBe(why);
    expect(configureForKnownDelays(paper, { loss: 1, delays: constant(20) }, 0.1)).toBe(why);
    expect(configureFromMeanAndVariance(early, { loss: 0.01, mean: 20, variance: 1 }, 0.1)).toBe(why);
  });

  test('fails if it needs too many heartbeats', () => {
    const why = 'this needs more than 1000 heartbeats per detection time';
    expect(
      configureForKnownDelays({ ...paper, duration: 10 }, { loss: 0.01, delays: exponential(20) }, 0.1),
    ).toBe(why);
    expect(
      configureForKnownDelays({ ...paper, recurrence: 1e300 }, { loss: 0.9, delays: exponential(20) }, 0.1),
    ).toBe(why);
  });

  test('needs synchronized clocks if the detection time is as short as the delays', () => {
    const network = { loss: 0, delays: uniform(1000) };
    const found = configureForKnownDelays({ detection: 1000, recurrence: 900, duration: 60_000 }, network, 1);
    expect(found).toMatchObject({ alpha: null });
  });
});

const law = fc.oneof(
  fc.integer({ min: 1, max: 40 }).map((tens) => exponential(10 * tens)),
  fc.integer({ min: 1, max: 40 }).map((tens) => uniform(10 * tens)),
  fc.integer({ min: 0, max: 40 }).map((tens) => constant(10 * tens)),
  // This distribution models two network paths, one of them slow.
  fc.integer({ min: 1, max: 40 }).map(
    (tens): DelayDistribution => ({
      mean: 20 * tens,
      variance: (10 * tens) ** 2,
      tail: (x) => (x < 10 * tens ? 1 : x < 30 * tens ? 0.5 : 0),
    }),
  ),
);
const network = fc.record({ loss: fc.constantFrom(0, 0.01, 0.1, 0.5, 0.9), delays: law });
const requirements = fc.record({
  detection: fc.integer({ min: 1, max: 30 }).map((tens) => 100 * tens),
  recurrence: fc.integer({ min: 0, max: 20 }).map((twos) => 2 ** twos * 100),
  duration: fc.integer({ min: 1, max: 40 }).map((tens) => 100 * tens),
});
const STEP = 10;

/** Finds the longest interval that meets the requirements by brute force. */
function longestInterval(
  { detection, recurrence, duration }: QosRequirements,
  { loss, delays }: LossAndDelayModel,
): number | undefined {
  const inTime = (1 - loss) * (1 - delays.tail(detection));
  for (let interval = detection - STEP; interval >= Math.max(STEP, detection / 1000); interval -= STEP) {
    if (interval > inTime * duration + 1e-9 * STEP) continue;
    let none = inTime;
    for (let j = 1; j * interval < detection; j++)
      none *= loss + (1 - loss) * delays.tail(detection - j * interval);
    if (inTime > 0 && interval / none >= recurrence) return interval;
  }
  return undefined;
}

prop.prop([requirements, network])('finds the longest interval', (required, given) => {
  const found = configureForKnownDelays(required, given, STEP);
  expect(typeof found === 'string' ? undefined : found.interval).toBe(longestInterval(required, given));
});

prop.prop([requirements, network])('satisfies the requirements', (required, given) => {
  const found = configureForKnownDelays(required, given, STEP);
  if (typeof found === 'string') return;
  const quality = computeNfdQuality(found, given);
  expect(quality.detectionBound).toBeCloseTo(required.detection, 6);
  expect(quality.recurrence).toBeGreaterThanOrEqual(required.recurrence * (1 - 1e-9));
  expect(quality.duration).toBeLessThanOrEqual(required.duration * (1 + 1e-6));
});

prop.prop([requirements, network])(
  'never needs fewer heartbeats without a known distribution',
  (required, given) => {
    const { loss, delays } = given;
    const blind = configureFromMeanAndVariance(
      required,
      { loss, mean: delays.mean, variance: delays.variance },
      STEP,
    );
    if (typeof blind === 'string') return;
    const found = configureForKnownDelays(required, given, STEP);
    expect(found).toMatchObject({ interval: expect.any(Number) });
    expect((found as { interval: number }).interval).toBeGreaterThanOrEqual(blind.interval);
    const worst = computeWorstCaseNfdQuality(blind, { loss, mean: delays.mean, variance: delays.variance });
    expect(worst.recurrence).toBeGreaterThanOrEqual(required.recurrence);
    expect(worst.duration).toBeLessThanOrEqual(required.duration * (1 + 1e-9));
    expect(computeNfdQuality(blind, given).accuracy).toBeGreaterThanOrEqual(worst.accuracy - 1e-9);
  },
);
