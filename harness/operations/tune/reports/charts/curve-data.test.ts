import { expect, test } from 'vitest';
import {
  buildTestCurvePoint,
  buildTestDetectorCurve,
  buildTestTraceCurves,
} from '../../../../dev/testing/curves.ts';
import { fc, prop } from '../../../../dev/testing/scenarios.ts';
import {
  computeReplayParetoFront,
  computeTraceParetoFronts,
  getRoundedDetectionTime,
} from '../../../../judge/tuning/frontier.ts';
import type { ConfigurationReplayResult } from '../../../../judge/tuning/result.ts';
import { computeTuneChartData, type StepCurveVertex } from './curve-data.ts';

function dataOf(
  points: readonly ConfigurationReplayResult[],
  today: readonly ConfigurationReplayResult[] = [],
  interval = 100,
) {
  const curves = [...Map.groupBy(points, ({ detector }) => detector)].map(([name, own]) =>
    buildTestDetectorCurve(name, own),
  );
  return computeTuneChartData(
    computeTraceParetoFronts(buildTestTraceCurves(curves, { today, interval })),
    'p50',
  );
}

/** Returns the false-positive rate of a step curve at the given detection time. */
function rateAt(corners: readonly Omit<StepCurveVertex, 'detector'>[], time: number): number {
  return Math.min(...corners.filter((corner) => corner.time <= time).map(({ rate }) => rate));
}

prop.prop([
  fc.array(
    fc.record({
      detector: fc.constantFrom('a', 'b'),
      time: fc.integer({ min: 1, max: 9 }),
      falsePositives: fc.integer({ min: 1, max: 9 }),
    }),
    { minLength: 1, maxLength: 30 },
  ),
])(
  'curves are steps through the frontier of each detector, and the band is below all of them',
  (settings) => {
    const points = settings.map(({ detector, time, falsePositives }, i) =>
      buildTestCurvePoint(`${detector}:x=${i}`, 100 * time, falsePositives),
    );
    const { curves, band } = dataOf(points)!;
    for (const [detector, own] of Map.groupBy(points, (point) => point.detector)) {
      const corners = curves.filter((corner) => corner.detector === detector);
      for (const { point } of computeReplayParetoFront(own, 'p50')) {
        expect(rateAt(corners, getRoundedDetectionTime(point, 'p50'))).toBe(point.falsePositives);
      }
      for (const { time, rate } of corners) expect(rateAt(band, time)).toBeLessThanOrEqual(rate);
    }
  },
);

test('a curve ends at 0 if a setting had no false positives, and the axis covers only the others', () => {
  const { curves, rates } = dataOf([
    buildTestCurvePoint('a:x=1', 100, 8),
    buildTestCurvePoint('a:x=2', 200, 0),
  ])!;
  expect(curves.map(({ time, rate }) => [time, rate])).toEqual([
    [100, 8],
    [200, 8],
    [200, 0],
  ]);
  expect(rates[0]).toBeGreaterThan(3);
});

test('the axes cover the useful part of the frontier and the settings of today', () => {
  // The axes ignore rates above one false positive per 20 heartbeats, which is 1800 per hour here.
  const points = [
    buildTestCurvePoint('a:x=1', 50, 1900),
    buildTestCurvePoint('a:x=2', 100, 1700),
    buildTestCurvePoint('a:x=3', 500, 5),
    buildTestCurvePoint('b:x=1', 600, 400),
    buildTestCurvePoint('b:x=2', 60_000, 6),
  ];
  const [low, high] = dataOf(points)!.times;
  expect([low > 50, low < 100, high > 500, high < 60_000]).toEqual([true, true, true, true]);
  const today = dataOf(points, [buildTestCurvePoint('b:x=3', 4000, 2500)])!;
  expect(today.times[1]).toBeGreaterThan(4000);
  expect(today.rates[1]).toBeGreaterThan(2500);
  // If every configuration exceeds that rate, all of them are drawn.
  expect(dataOf(points.slice(0, 1))!.times[0]).toBeLessThan(50);
});

test('settings of today have the bounds of their intervals, if there are any', () => {
  const bare = buildTestCurvePoint('a:x=1', 300, 40);
  const known = { ...bare, detection: { ...bare.detection, intervals: { p50: { low: 250, high: null } } } };
  const [first, second] = dataOf([bare], [bare, known])!.today;
  expect(first).toMatchObject({ timeLow: 300, timeHigh: 300, rateLow: 20, rateHigh: 80 });
  expect(second).toMatchObject({ timeLow: 250, timeHigh: 300 });
});
