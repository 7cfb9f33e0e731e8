import type { TopLevelSpec } from 'vega-lite';
import {
  DEFAULT_CHART_WIDTH_PX,
  PHONE_CHART_WIDTH_PX,
  themeColour,
  VEGA_THEME_CONFIG,
} from '../../../../reports/charts/theme.ts';
import type { WriteLoss } from '../../../base/result/write-loss.ts';
import type { OutageTryResult } from '../judge/tries.ts';

const ROW_HEIGHT_PX = 22;
const LABEL_MARGIN_PX = 70;
const LOST = 'acknowledged, then lost';
const FAILING = 'writes failing';

interface LossChartRow {
  readonly name: string;
  readonly loss: WriteLoss;
  readonly tryResult: OutageTryResult;
}

/** Builds a bar chart of when the lost writes of each try were acknowledged, next to the try's outages. */
export function buildWriteLossChart(rows: readonly LossChartRow[], isNarrow = false): TopLevelSpec {
  const bars = rows.flatMap(({ name, loss, tryResult: { began, gaps } }) => [
    { row: name, what: LOST, from: loss.from / 1000, until: loss.until / 1000 },
    ...gaps.map(({ from, until }) => ({
      row: name,
      what: FAILING,
      from: (began + from) / 1000,
      until: (began + until) / 1000,
    })),
  ]);
  const width = (isNarrow ? PHONE_CHART_WIDTH_PX : DEFAULT_CHART_WIDTH_PX) - LABEL_MARGIN_PX;
  return {
    $schema: 'https://vega.github.io/schema/vega-lite/v6.json',
    description: 'The period in which the lost writes of each trial were acknowledged.',
    padding: 4,
    width,
    height: ROW_HEIGHT_PX * rows.length,
    data: { values: bars },
    mark: { type: 'bar', height: { band: 0.6 }, minBandSize: 2 },
    encoding: {
      x: {
        field: 'from',
        type: 'quantitative',
        scale: { zero: true },
        axis: { title: 'Seconds since the start of --break', tickCount: width / 80 },
      },
      x2: { field: 'until' },
      y: { field: 'row', type: 'nominal', sort: null, axis: { title: null, grid: false } },
      color: {
        field: 'what',
        type: 'nominal',
        scale: { domain: [LOST, FAILING], range: [themeColour('bad'), themeColour('muted')] },
        legend: { symbolType: 'square', columns: isNarrow ? 1 : 2 },
      },
    },
    config: VEGA_THEME_CONFIG,
  };
}
