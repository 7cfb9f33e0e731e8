import { expect, test } from 'vitest';
import { compileVegaLite } from '../../../../../reports/charts/compile.ts';
import {
  buildTestCurvePoint,
  buildTestDetectorCurve,
  buildTestTraceCurves,
} from '../../../../dev/testing/curves.ts';
import { computeTraceParetoFronts } from '../../../../judge/tuning/frontier.ts';
import type { ConfigurationReplayResult } from '../../../../judge/tuning/result.ts';
import { buildTraceCurvesSpec } from '../trace.ts';

const points = [
  buildTestCurvePoint('a:x=1', 100, 900),
  buildTestCurvePoint('a:x=2', 300, 20),
  buildTestCurvePoint('a:x=3', 900, 0),
];

function chart(today: readonly ConfigurationReplayResult[]) {
  const frontiers = computeTraceParetoFronts(
    buildTestTraceCurves(
      [
        buildTestDetectorCurve('a', points),
        buildTestDetectorCurve('b', [buildTestCurvePoint('b:x=1', 400, 7)]),
      ],
      { today },
    ),
  );
  return buildTraceCurvesSpec(frontiers, 'p50', ['a', 'b'])!;
}

/** Returns the chart's labels with their positions. */
function names(today: readonly ConfigurationReplayResult[]) {
  const { concat } = chart(today) as unknown as {
    concat: { layer: { mark: Record<string, unknown>; encoding: { y: { value: number } } }[] }[];
  };
  const texts = concat[0]!.layer.filter(({ mark }) => mark['type'] === 'text' && !mark['stroke']);
  return texts.map(({ mark, encoding }) => ({ text: String(mark['text']), y: encoding.y.value }));
}

test('compiles with and without settings of today', () => {
  for (const today of [[], [buildTestCurvePoint('a:x=4', 500, 12)], [buildTestCurvePoint('c:x=1', 500, 0)]]) {
    expect(compileVegaLite(chart(today)).marks?.length).toBeGreaterThan(0);
  }
});

test('names curves and settings of today, apart from each other, and leaves out those without room', () => {
  expect(names([]).map(({ text }) => text)).toEqual(['a', 'b']);
  const crowd = Array.from({ length: 30 }, (_, i) => buildTestCurvePoint(`a:name=${i}`, 300, 20));
  const placed = names(crowd);
  expect(placed.length).toBeLessThan(crowd.length);
  expect(placed.some(({ text }) => text === 'a:name=0')).toBe(true);
});
