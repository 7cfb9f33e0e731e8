import { describe, expect, test } from 'vitest';
import {
  buildTestCurvePoint,
  buildTestDetectorCurve,
  buildTestTraceCurves,
} from '../../dev/testing/curves.ts';
import { fc, prop } from '../../dev/testing/scenarios.ts';
import {
  computeReplayParetoFront,
  computeTraceParetoFronts,
  dominatesAtQuantile,
  downsampleParetoFront,
  findAlternativesAtEqualSpeed,
  findBestWithinDetectionTime,
  getRoundedDetectionTime,
  isEligibleForParetoFront,
} from './frontier.ts';
import type { ConfigurationReplayResult } from './result.ts';

/**
 * Generates results on a coarse grid, so that configurations tie. Some configurations detect nothing, and
 * some suspect most of the time.
 */
const settings = fc
  .array(
    fc.record({
      detector: fc.constantFrom('a', 'b', 'c'),
      time: fc.option(fc.integer({ min: 0, max: 12 }), { freq: 10 }),
      falsePositives: fc.integer({ min: 0, max: 12 }),
      accuracy: fc.constantFrom(1, 1, 1, 0.9, 0.5, 0.4),
    }),
    { maxLength: 40 },
  )
  .map((all) =>
    all.map(({ detector, time, falsePositives, accuracy }, i) =>
      buildTestCurvePoint(`${detector}:x=${i}`, time === null ? null : 100 * time, falsePositives, {
        accuracy,
      }),
    ),
  );
const quantile = fc.constantFrom('p50' as const, 'p99' as const);

describe('frontier', () => {
  prop.prop([settings, quantile])(
    'contains exactly the comparable settings that no other setting beats',
    (points, by) => {
      const on = new Set(computeReplayParetoFront(points, by).flatMap(({ point, ties }) => [point, ...ties]));
      for (const point of points) {
        const rivals = points.filter((other) => isEligibleForParetoFront(other, by));
        const beaten = rivals.some((other) => dominatesAtQuantile(other, point, by));
        expect(on.has(point)).toBe(isEligibleForParetoFront(point, by) && !beaten);
      }
    },
  );

  prop.prop([settings, quantile])(
    'orders steps by detection time, with fewer false positives at each',
    (points, by) => {
      const steps = computeReplayParetoFront(points, by);
      for (const [i, { point, ties }] of steps.entries()) {
        const before = steps[i - 1]?.point;
        if (before)
          expect(getRoundedDetectionTime(point, by)).toBeGreaterThan(getRoundedDetectionTime(before, by));
        if (before) expect(point.falsePositives).toBeLessThan(before.falsePositives);
        for (const tie of ties) {
          expect([getRoundedDetectionTime(tie, by), tie.falsePositives]).toEqual([
            getRoundedDetectionTime(point, by),
            point.falsePositives,
          ]);
        }
      }
    },
  );

  prop.prop([settings, quantile, fc.integer({ min: 0, max: 2000 })])(
    'contains the best setting for any detection time',
    (points, by, limit) => {
      const fast = points.filter(
        (point) => isEligibleForParetoFront(point, by) && getRoundedDetectionTime(point, by) <= limit,
      );
      const [best] = fast.toSorted(
        (a, b) =>
          a.falsePositives - b.falsePositives ||
          getRoundedDetectionTime(a, by) - getRoundedDetectionTime(b, by),
      );
      const found = findBestWithinDetectionTime(computeReplayParetoFront(points, by), by, limit)?.point;
      expect(found?.falsePositives).toBe(best?.falsePositives);
      expect(found && getRoundedDetectionTime(found, by)).toBe(best && getRoundedDetectionTime(best, by));
    },
  );

  test('treats times that agree in four digits as equal, and lists a repeated setting once', () => {
    const first = buildTestCurvePoint('a:x=1', 474.1617, 3);
    const second = buildTestCurvePoint('b:x=1', 474.1618, 3);
    expect(computeReplayParetoFront([first, second, { ...first }], 'p50')).toEqual([
      { point: first, ties: [second] },
    ]);
    expect(dominatesAtQuantile(buildTestCurvePoint('a', 474.1, 3), first, 'p50')).toBe(true);
  });
});

describe('thinned', () => {
  prop.prop([settings, fc.integer({ min: 2, max: 8 })])(
    'keeps at most the requested number of steps, and both ends',
    (points, most) => {
      const all = computeReplayParetoFront(points, 'p50');
      const some = downsampleParetoFront(all, 'p50', most);
      expect(some.length).toBeLessThanOrEqual(most);
      expect([some[0], some.at(-1)]).toEqual([all[0], all.at(-1)]);
      expect(all.filter((step) => some.includes(step))).toEqual(some);
    },
  );

  test('keeps exactly the requested number of many even steps', () => {
    const steps = computeReplayParetoFront(
      Array.from({ length: 400 }, (_, i) => buildTestCurvePoint(`a:x=${i}`, 10 * 1.01 ** i, 1000 - i)),
      'p50',
    );
    expect(downsampleParetoFront(steps, 'p50', 12)).toHaveLength(12);
  });
});

function frontiersWith(
  points: readonly ConfigurationReplayResult[],
  today: readonly ConfigurationReplayResult[],
) {
  const curves = [...Map.groupBy(points, ({ detector }) => detector)].map(([name, own]) =>
    buildTestDetectorCurve(name, own),
  );
  return computeTraceParetoFronts(buildTestTraceCurves(curves, { today }));
}

describe('matched', () => {
  prop.prop([settings, quantile, fc.integer({ min: 1, max: 12 }), fc.integer({ min: 0, max: 12 })])(
    'lists the best setting of each detector that has a better one',
    (points, by, time, falsePositives) => {
      const today = buildTestCurvePoint('a:x=today', 100 * time, falsePositives);
      const frontiers = frontiersWith(points, [today]);
      const better = findAlternativesAtEqualSpeed(frontiers, today, by);
      const rivalling = points.filter(
        (point) => isEligibleForParetoFront(point, by) && dominatesAtQuantile(point, today, by),
      );
      expect(new Set(better.map(({ point }) => point.detector))).toEqual(
        new Set(rivalling.map(({ detector }) => detector)),
      );
      for (const { point } of better) expect(dominatesAtQuantile(point, today, by)).toBe(true);
      for (const { point } of better) {
        const own = [...points, today].filter(({ detector }) => detector === point.detector);
        const rivals = own.filter(
          (rival) =>
            isEligibleForParetoFront(rival, by) &&
            getRoundedDetectionTime(rival, by) <= getRoundedDetectionTime(today, by),
        );
        expect(Math.min(...rivals.map((rival) => rival.falsePositives))).toBe(point.falsePositives);
      }
    },
  );

  test('is empty for a setting that never detects crashes', () => {
    const today = buildTestCurvePoint('a:x=today', null, 3);
    expect(
      findAlternativesAtEqualSpeed(
        frontiersWith([buildTestCurvePoint('b:x=1', 100, 3)], [today]),
        today,
        'p99',
      ),
    ).toEqual([]);
  });
});
