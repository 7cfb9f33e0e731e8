/** Tests the chart and the conclusions that rest on the measured curves of a simulated run. */

import { expect, test } from 'vitest';
import { parseDetectorInputs } from '../../../harness/candidates/loading/resolve.ts';
import { scoreSimulatedScenario } from '../../../harness/dev/testing/score-simulated.ts';
import { decide } from '../../../harness/judge/scoring/conclusions/decision.ts';
import { poolCurves } from '../../../harness/judge/scoring/curves/pool.ts';
import { groupScenarios } from '../../../harness/judge/scoring/totals/summary.ts';
import { explainCostlyFitConstraint, explainFitConstraints } from '../../findings/fit-constraints.ts';
import { buildFitCommand } from '../../findings/next-run.ts';
import { findFitHint } from '../../sections/fit-hint.ts';
import { distanceBetweenPoints, distanceToBox, samplePolyline } from '../geometry.ts';
import { estimateTextWidth } from './callouts.ts';
import { buildTradeoffData } from './data.ts';
import { buildPlotFrame } from './frame.ts';
import { chooseCurveLooks } from './looks.ts';
import { buildScatterPlot } from './scatter.ts';

/** At 10% loss, a timeout of just over 10, 20 or 30 s has 32, 3.2 or 0.32 false positives per hour. */
function simulate(specs, rate = '10%', otherFaults = []) {
  const scenario = {
    name: `loss-${Number.parseInt(rate, 10)}`,
    heartbeat: { interval: '10s' },
    warmup: '30m',
    duration: '2h',
    trials: 12,
    background: [{ fault: 'loss', rate }, ...otherFaults],
    faults: [{ fault: 'crash', node: 'senders', at: '110m' }],
  };
  const overrides = { detectors: parseDetectorInputs(specs, '.'), budget: { perHour: 1, unit: 'hour' } };
  return scoreSimulatedScenario(scenario, overrides, { hasCurves: true });
}

const SPECS = ['fixed:55s', 'akka:pause=15s', 'phi:8'];
const lossy = await simulate(SPECS);
const [group] = groupScenarios([lossy]);
const chart = buildTradeoffData(group);

function draw(data, width = 1070) {
  const frame = buildPlotFrame([data], { width, height: 320 }, { x: 'seconds', y: 'number' });
  const looks = chooseCurveLooks(data.points);
  const [marks] = buildScatterPlot(data, frame, { looks, isSmall: false, hasTooltips: true }).scenes;
  const byRole = Object.groupBy(marks, ({ role }) => role);
  const traceCurve = (name) =>
    byRole.curve
      .filter(({ style }) => style.color.includes(`--${looks.get(name).ink}`))
      .flatMap(({ at }) => samplePolyline(at));
  return { ...byRole, frame, traceCurve };
}

test('each row lies on its curve, at the mean that sorts the table', () => {
  expect(chart.points.map(({ x }) => x.value)).toEqual(group.configurations.map(({ mean }) => mean / 1000));
  const { point, traceCurve } = draw(chart);
  for (const { id, curve } of chart.points) {
    const [at] = point.find((mark) => mark.id === id).at;
    expect(Math.min(...traceCurve(curve).map((spot) => distanceBetweenPoints(spot, at)))).toBeLessThan(1);
  }
});

test.each([1070, 300])(
  'at %i px, the curves fill the chart, and each name is nearest to its own',
  (width) => {
    const { curve, label, traceCurve } = draw(chart, width);
    const positions = curve.flatMap(({ at }) => at.map(({ x }) => x));
    expect(Math.max(...positions) - Math.min(...positions)).toBeGreaterThan(0.75 * width);
    expect(new Set(label.map(({ text }) => text)).size).toBe(label.length);
    const names = chart.lines.map((line) => line.curve);
    const nameLabels = label.filter(({ text }) => names.includes(text));
    expect(nameLabels.length).toBeGreaterThan(0);
    for (const { text, at, style } of nameLabels) {
      const length = estimateTextWidth({ text, size: 13, isBold: true });
      const left = at[0].x - length * { left: 0, center: 0.5, right: 1 }[style.align];
      const box = { left, right: left + length, top: at[0].y - 12.2, bottom: at[0].y + 3.4 };
      const distanceTo = (name) => Math.min(...traceCurve(name).map((spot) => distanceToBox(box, spot)));
      expect(distanceTo(text), text).toBe(Math.min(...names.map(distanceTo)));
    }
  },
);

test('a far outlier moves no axis, and is pinned with its values', () => {
  const outlier = {
    ...chart.points[0],
    id: 'far',
    name: 'far',
    x: { value: 900 },
    values: { x: '900 s', y: 'none seen' },
  };
  const { frame, point, label } = draw({ ...chart, points: [...chart.points, outlier] });
  expect(frame.encoding).toEqual(draw(chart).frame.encoding);
  expect(point.find(({ id }) => id === 'far').at[0].x).toBe(frame.width - 7);
  expect(label.map(({ text }) => text).join(' ')).toContain('far: 900 s, none seen');
});

test('every budget that the reader can select is within the chart', () => {
  const atBudgets = [100, 1, 0.001].map((budget) => groupScenarios([{ ...lossy, budget }])[0]);
  const [low, high] = draw(buildTradeoffData(group, atBudgets)).frame.y.values;
  expect(low).toBeLessThan(0.001);
  expect(high).toBeGreaterThan(100);
});

test('hovering over a curve shows the setting there', () => {
  const settings = draw(chart).hover.map(({ description }) => description.split('=')[0]);
  expect(new Set(settings)).toEqual(new Set(['fixed timeout', 'akka pause', 'phi threshold']));
});

test.each([
  ['alike', []],
  ['with a clock fault in one', [{ fault: 'clock-drift', node: 'observer', ppm: 50 }]],
])(
  'the curve of two scenarios, %s, is within 5% of a plain run’s count and 1% of its mean',
  async (_, faults) => {
    const [both] = groupScenarios([lossy, await simulate(SPECS, '20%', faults)]);
    const { points } = poolCurves(both).find(({ param }) => param === 'threshold');
    const chosen = [points[1], points[points.length >> 1]];
    const specs = chosen.map(({ value }) => `phi:threshold=${value}`);
    const [plain] = groupScenarios([await simulate(specs), await simulate(specs, '20%', faults)]);
    for (const [i, { perHour, mean }] of plain.configurations.entries()) {
      expect(Math.abs(chosen[i].perHour.value / perHour.value - 1)).toBeLessThanOrEqual(0.05);
      expect(Math.abs(chosen[i].mean / mean - 1)).toBeLessThan(0.01);
    }
  },
);

test('the only setting within the budget wins, also if its rival lies on a cliff', async () => {
  const [pair] = groupScenarios([await simulate(['fixed:20.1s|35s'])]);
  expect(pair.configurations[0].flaw).toBe('on a cliff');
  expect(decide(pair).winners.map(({ name }) => name)).toEqual(['fixed 35s']);
});

test('the command of a fit frees each margin, also beside a detector from a file', () => {
  const again =
    'flatline run a --seed 42 -d ./mine.ts:5s,threshold=2 fixed:55s phi:threshold=8,window=9 --fault loss:2%';
  const rows = [{ ...lossy.rows[0], label: 'mine wait=5s threshold=2', detector: 'mine' }];
  const margins = new Map(Object.entries({ mine: 'wait', fixed: 'timeout', phi: 'threshold' }));
  expect(buildFitCommand([{ ...lossy, again, rows }], margins)).toBe(
    'flatline run a -d ./mine.ts:threshold=2 fixed phi:window=9 --fault loss:2% --fit',
  );
});

test('no fit is suggested if a count of false positives is limited', () => {
  const checks = [{ kind: 'threshold', metric: 'false_positives', verdict: 'pass' }];
  expect(findFitHint({ scenarios: [lossy] }).sentence).toBeDefined();
  expect(findFitHint({ scenarios: [{ ...lossy, checks }] }).sentence).toBeUndefined();
});

test('a fit is suggested only if a curve is clearly faster than the winner', async () => {
  const hintOf = async (specs) => findFitHint({ scenarios: [await simulate(specs)] }).sentence;
  // The means are 6 s shorter than the timeouts, so 30 s instead of 55 s saves half.
  expect(await hintOf(['fixed:55s|65s'])).toMatch(/With another timeout, fixed would be 5[01]% faster/);
  expect(await hintOf(['fixed:31s|65s'])).toBeUndefined();
});

test.each([
  ['55s', 1],
  ['31s', 0],
])(
  'the report names what limited a fit to %s, and the terminal does if it was costly',
  async (timeout, count) => {
    const scenario = await simulate([`fixed:${timeout}`]);
    const outcome = { kind: 'within budget', limitedBy: 'cliff' };
    const fit = { settings: [{ label: scenario.rows[0].label, name: 'fixed', outcome }] };
    const [fitted] = groupScenarios([{ ...scenario, fit }]);
    expect(explainFitConstraints(fitted)).toEqual([expect.stringMatching(/would lie beside a cliff/)]);
    expect(explainCostlyFitConstraint(fitted)).toHaveLength(count);
  },
);
