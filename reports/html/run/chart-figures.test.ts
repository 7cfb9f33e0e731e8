import { expect, test } from 'vitest';
import { buildTimeoutRun } from '../../../harness/dev/testing/timeout-run.ts';
import { groupScenarios } from '../../../harness/judge/scoring/totals/summary.ts';
import type { TradeoffPoint } from '../../charts/tradeoff/model.ts';
import { renderTradeoffChartFigure } from './chart-figures.ts';

/** Draws detectors that all lie at the same point, and returns the text of the chart's legend, if any. */
async function readLegend(names: readonly string[], rate: number): Promise<string | undefined> {
  const group = groupScenarios(buildTimeoutRun({ times: [100], hours: 1 }).scenarios)[0]!;
  const y = { value: rate, low: rate, high: 3 };
  const points = names.map(
    (name): TradeoffPoint => ({ id: name, name, subject: name, curve: name, x: { value: 1 }, y }),
  );
  const data = { points, views: [{ choices: [], highlighted: [] }] };
  const { text } = await renderTradeoffChartFigure(group, data, 2);
  return /<p class="chart-key legend">(.*?)<\/p>/.exec(text)?.[1]?.replaceAll(/<.*?>/g, '');
}

test('a chart whose labels name every curve has no legend', async () => {
  expect(await readLegend(['a', 'b'], 2)).toBeUndefined();
});

test('a legend names the curves whose labels have no room', async () => {
  const names = Array.from({ length: 60 }, (_, i) => `detector${i}`);
  const legend = await readLegend(names, 2);
  expect(legend).toMatch(/[■●▼◆▲✚►◄] detector59$/);
  expect(legend).not.toContain('detector0');
});
