import { expect, test } from 'vitest';
import { Rng } from './random.ts';
import { packCrashOutcomes } from './restricted-mean.ts';
import { estimateSystematicSamplingGain } from './spread.ts';
import {
  findCurveQuantile,
  kaplanMeierFromFrequencies,
  quantileConfidenceInterval,
  tabulateDetectionTimes,
} from './survival.ts';

/**
 * Simulates the detection times of a 250 ms timeout, with a heartbeat every 100 ms and the given loss rate.
 * Without loss, the median is 200 ms.
 */
function crashes(count: number, isEven: boolean, loss: number, random: Rng) {
  return Array.from({ length: count }, (_, i) => {
    const share = isEven ? (i + random.float()) / count : random.float();
    const last = random.float() < loss ? 100 : 0;
    return { kind: 'detected', time: 250 - 100 * share - last, share } as const;
  });
}

const ROUNDS = 400;

test.each([
  ['evenly', 24, 0, 200, 0.5],
  ['evenly', 240, 0, 200, 0.3],
  ['evenly', 24, 0.1, 194.4, 0.8],
  ['at random', 24, 0, 200, 1],
  ['at random', 24, 0.1, 194.4, 1],
])(
  '%s spread, %d crashes, %f lost: the interval of the median holds, and is no wider than it must be',
  (spread, count, loss, median, narrower) => {
    const random = new Rng(11, 'spread', spread, count);
    let covered = 0;
    let width = 0;
    let plainWidth = 0;
    for (let round = 0; round < ROUNDS; round++) {
      const views = crashes(count, spread === 'evenly', loss, random);
      const curve = kaplanMeierFromFrequencies(tabulateDetectionTimes(views), 1);
      const gain = estimateSystematicSamplingGain(
        packCrashOutcomes(views.map((view) => [view])),
        findCurveQuantile(curve, 0.5)!,
      );
      const { low, high } = quantileConfidenceInterval(curve, 0.5, 0.025, gain);
      const plain = quantileConfidenceInterval(curve, 0.5);
      if (low! <= median && median <= high!) covered++;
      width += high! - low!;
      plainWidth += plain.high! - plain.low!;
    }
    expect(covered / ROUNDS).toBeGreaterThan(0.93);
    expect(width / plainWidth).toBeLessThanOrEqual(narrower);
  },
);

test('without the place of crashes in the heartbeat period, nothing is gained', () => {
  const views = crashes(24, true, 0, new Rng(3, 'unknown')).map(({ kind, time }) => [{ kind, time }]);
  expect(estimateSystematicSamplingGain(packCrashOutcomes(views), 200)).toBe(1);
});
