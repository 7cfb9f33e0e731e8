/** The points that extend a fitted setting to a curve. They come from the tuning trials, and are never ranked. */
import { type FitCurvePoint, findFittedSetting } from '../../../harness/base/fit.ts';
import { formatMeasuredSeconds } from '../../../harness/base/util/format-time.ts';
import type { ConfigurationSummary } from '../../../harness/judge/scoring/summary.ts';
import { convertHourlyEstimate, formatRateWithConfidenceInterval } from '../../quantities.ts';
import type { TradeoffPoint } from './model.ts';

export const FIT_CURVE_NOTE =
  'Large symbols are the fitted settings. Small ones vary their margin, on the tuning trials.';

/** A curve is simulated and covers all tuned scenarios, so it is not drawn beside live or partial results. */
export function listFitCurve({ rows, label }: ConfigurationSummary): readonly FitCurvePoint[] {
  const { scenario } = rows[0]!;
  const outcome = findFittedSetting(scenario, label)?.outcome;
  const isAlike = scenario.cluster === 'simulated' && scenario.fit?.tuning?.scenarios === rows.length;
  return outcome && outcome.kind !== 'not fitted' && isAlike ? outcome.curve : [];
}

export function buildFitCurvePoints(
  configuration: ConfigurationSummary,
  { curve }: TradeoffPoint,
): TradeoffPoint[] {
  return listFitCurve(configuration).map(({ margin, mean, perHour }) => {
    const name = `${configuration.name} ${margin}`;
    const rate = `${formatRateWithConfidenceInterval(perHour, configuration.rateUnit)}/link-${configuration.rateUnit}`;
    return {
      id: name,
      name,
      curve,
      x: { value: mean / 1000 },
      y: convertHourlyEstimate(perHour, configuration.rateUnit),
      isAuxiliary: true,
      description: `${name}, on the tuning trials: mean ${formatMeasuredSeconds(mean)}, ${rate}`,
    };
  });
}
