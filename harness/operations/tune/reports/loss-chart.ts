/** The chart of `flatline tune` without a trace: false positives against loss, with a line for each setting. */
import type { TopLevelSpec } from 'vega-lite';
import {
  computePanelLayout,
  DEFAULT_CHART_WIDTH_PX,
  VEGA_THEME_CONFIG,
} from '../../../../reports/charts/theme.ts';
import type { ComparedSetting } from '../../../judge/tuning/settings-result.ts';

/** Below one false positive in a century, other causes decide the rate, so a figure would only mislead. */
export const MIN_SHOWN_PER_DAY = 0.01 / 365;

export function buildLossChart(
  settings: readonly ComparedSetting[],
  width = DEFAULT_CHART_WIDTH_PX,
): TopLevelSpec | undefined {
  const values = settings.flatMap(({ name, curve }) => {
    const isBound = curve.some(({ accuracy }) => accuracy === 'at most');
    return curve.flatMap(({ loss, perDay }) =>
      loss > 0 && perDay >= MIN_SHOWN_PER_DAY ? { name, loss, perDay, isBound } : [],
    );
  });
  if (values.length === 0) return undefined;
  const { width: length, height } = computePanelLayout(1, width, 0.2);
  const bySetting = { field: 'name', type: 'nominal', title: null, sort: null } as const;
  return {
    $schema: 'https://vega.github.io/schema/vega-lite/v6.json',
    description: 'False positives per day against packet loss, for each setting; lower is better.',
    width: length,
    height: Math.max(height, 180),
    data: { values },
    mark: { type: 'line', point: { size: 60 } },
    encoding: {
      x: {
        field: 'loss',
        type: 'quantitative',
        scale: { type: 'log', nice: false, padding: 16 },
        title: 'Packet loss',
        axis: { format: '~%', values: [...new Set(values.map(({ loss }) => loss))] },
      },
      y: {
        field: 'perDay',
        type: 'quantitative',
        scale: { type: 'log' },
        title: 'False positives per day',
        axis: { format: ',~r', tickCount: 5 },
      },
      color: { ...bySetting, legend: { orient: 'top' } },
      shape: bySetting,
      strokeDash: {
        field: 'isBound',
        type: 'nominal',
        scale: {
          domain: [false, true],
          range: [
            [1, 0],
            [5, 4],
          ],
        },
        legend: null,
      },
    },
    config: VEGA_THEME_CONFIG,
  } as TopLevelSpec;
}
