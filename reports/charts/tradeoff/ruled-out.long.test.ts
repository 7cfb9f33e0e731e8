import { expect, test } from 'vitest';
import { buildLossyLinkScenario } from '../../../harness/dev/testing/lossy-link.ts';
import { listCurvesAtBudget } from '../../../harness/judge/scoring/curves/pool.ts';
import { groupScenarios } from '../../../harness/judge/scoring/totals/summary.ts';
import { buildTradeoffData } from './data.ts';
import { buildPlotFrame } from './frame.ts';
import { buildTradeoffChart } from './index.ts';
import { chooseCurveLooks } from './looks.ts';
import { describeRuledOutParts, listRuledOutParts, splitAtRuledOutAreas } from './ruled-out.ts';
import { buildScatterPlot } from './scatter.ts';

const scenario = await buildLossyLinkScenario();
const groupOf = (changes = {}) => groupScenarios([{ ...scenario, ...changes }])[0];

test('a curve is ruled out where its average is within the budget, but its worst link is not', () => {
  const [part, ...others] = listRuledOutParts(groupOf());
  // A timeout detects 5 s sooner on average, so the step from 20 s to 30 s lies at 15 s to 25 s.
  expect(part).toMatchObject({ curve: 'fixed', reason: 'over the budget on the worst links' });
  expect([Math.round(part.from), Math.round(part.until)]).toEqual([15, 25]);
  expect(others).toEqual([]);
  expect(JSON.stringify(buildTradeoffChart([groupOf()]))).toContain(describeRuledOutParts([part])[0]);
});

test('nothing is ruled out at a budget that the worst link meets, or in a result without groups', () => {
  expect(listRuledOutParts(groupOf({ budget: 100 }))).toEqual([]);
  const curves = scenario.curves.map((curve) => ({
    ...curve,
    points: curve.points.map(({ worstLinks: _, ...point }) => point),
  }));
  expect(listRuledOutParts(groupOf({ curves }))).toEqual([]);
});

test('the curve does not rule out the step of a row that the judge accepts', () => {
  const parts = listRuledOutParts(groupOf({ warnings: [] }));
  expect(parts.filter(({ until }) => until > 16)).toEqual([]);
});

test('a ruled-out setting is not offered as a faster one', () => {
  const findTime = (scope) => Math.round(listCurvesAtBudget(groupOf(), scope)[0].point.mean / 1000);
  expect([findTime('average'), findTime('all links')]).toEqual([15, 25]);
});

test('after a fit, its constraint rules out the curve up to the fitted setting', () => {
  const row = scenario.rows[1];
  const fit = { settings: [{ label: row.label, outcome: { kind: 'within budget', limitedBy: 'cliff' } }] };
  expect(listRuledOutParts(groupOf({ rows: [row], fit }))).toEqual([
    expect.objectContaining({ until: row.figures.mean / 1000, reason: 'beside a cliff' }),
  ]);
});

test('the tooltips of a fitted curve say “ruled out” only left of the fitted setting', () => {
  const row = scenario.rows[1];
  const fit = { settings: [{ label: row.label, outcome: { kind: 'within budget', limitedBy: 'cliff' } }] };
  const data = buildTradeoffData(groupOf({ rows: [row], fit }));
  const frame = buildPlotFrame([data], { width: 1000, height: 300 }, { x: 'seconds', y: 'number' });
  const options = { looks: chooseCurveLooks(data.points), isSmall: false, hasTooltips: true };
  const [marks] = buildScatterPlot(data, frame, options).scenes;
  const { x } = marks.find(({ role }) => role === 'point').at[0];
  const ends = marks
    .filter(({ description }) =>
      description?.includes('Ruled out by the separate tuning trials: beside a cliff'),
    )
    .map(({ at }) => at.at(-1).x);
  expect(Math.max(...ends)).toBeGreaterThan(x - 50);
  expect(Math.max(...ends)).toBeLessThanOrEqual(x + 0.01);
});

test('no setting is shaded as over the budget beside a figure of its worst links that is under it', () => {
  const row = scenario.rows[1];
  const fit = {
    settings: [{ label: row.label, outcome: { kind: 'within budget', limitedBy: 'group of links' } }],
  };
  for (const [group, trials] of [
    [groupOf(), 'these'],
    [groupOf({ rows: [row], fit }), 'the separate tuning'],
  ]) {
    const data = buildTradeoffData(group);
    const [{ verdict }] = listRuledOutParts(group);
    expect(verdict).toContain(`Ruled out by ${trials} trials`);
    expect(Number(/(?:over|at least) ([\d.]+) per/.exec(verdict)[1])).toBeGreaterThanOrEqual(data.budget);
    expect(data.lines[0].corners.filter(({ description }) => / on n\d/.test(description))).toEqual([]);
  }
});

test('a line is faded only below the budget', () => {
  const at = (value) => ({ x: value, y: value });
  const { inside, outside } = splitAtRuledOutAreas(
    [at(0), at(100)],
    [{ left: 25, right: 75, top: 50, bottom: Infinity, verdict: '' }],
  );
  expect(inside).toEqual([[at(50), at(75)]]);
  expect(outside).toEqual([
    [at(0), at(25)],
    [at(25), at(50)],
    [at(75), at(100)],
  ]);
});
