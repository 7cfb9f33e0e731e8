/** Finds the setting to change a failed configuration to. */
import type { ScenarioResult } from '../../harness/base/result.ts';
import { formatMeasuredSeconds } from '../../harness/base/util/format-time.ts';
import { formatRateUnitName } from '../../harness/base/util/rate.ts';
import { poolCurves } from '../../harness/judge/scoring/curves/pool.ts';
import { isFalsePositiveBudgetCheck } from '../../harness/judge/scoring/totals/budget.ts';
import { groupScenarios } from '../../harness/judge/scoring/totals/summary.ts';
import { listCalculatedCurvePoints } from '../charts/tradeoff/calculated-line.ts';
import { formatFalsePositiveRate } from '../wording/quantities.ts';

interface PassingSetting {
  readonly label: string;
  /** The setting, as the user would write it. */
  readonly setting: string;
  /** What the setting measures, if the report does not say so elsewhere. */
  readonly figures?: string;
}

/** Returns a line of evidence with another setting of the same detector that passes, if the run knows one. */
export function suggestPassingSetting(
  row: string,
  scenario: ScenarioResult,
): [label: string, text: string][] {
  return findPassingSetting(row, scenario).map(({ label, setting, figures }) => [
    label,
    figures === undefined ? setting : `${setting}: ${figures}`,
  ]);
}

export function findPassingSetting(label: string, scenario: ScenarioResult): PassingSetting[] {
  const { fit, checks } = scenario;
  const fitted = fit?.settings.find(({ defaultsLabel }) => defaultsLabel === label);
  if (!fitted) return fit ? [] : suggestFromCurve(label, scenario);
  const passes = checks.every(({ row, verdict }) => row !== fitted.label || verdict === 'pass');
  return passes ? [{ label: 'change to', setting: fitted.argument }] : [];
}

/** The suggested margin is this much longer than the first that meets the limit, which may lie on a cliff. */
const RESERVE_RATIO = 1.03;

/** A curve knows only the rate, so it suggests nothing if a longer margin could break another check. */
function suggestFromCurve(label: string, scenario: ScenarioResult): PassingSetting[] {
  const checks = scenario.checks.filter(({ row }) => row === label);
  if (!checks.every((check) => check.measured && isFalsePositiveBudgetCheck(check))) return [];
  const [group] = groupScenarios([scenario]);
  const curve =
    group &&
    poolCurves(group).find(({ configurations }) => configurations.some((own) => own.label === label));
  if (!curve) return [];
  const limit = Math.min(...checks.map(({ measured }) => measured!.limit));
  const calculated = listCalculatedCurvePoints(curve);
  const counted = curve.points.filter(({ worstLinks }) => !worstLinks || worstLinks.rate < limit);
  const own = curve.configurations.find((configuration) => configuration.label === label)!;
  const passing = (own.perHour.isCalculated ? calculated : counted).filter(
    ({ mean, perHour }) => mean > (own.mean ?? Infinity) && (perHour.high ?? Infinity) < limit,
  );
  const point = passing.find(({ mean }) => mean >= RESERVE_RATIO * passing[0]!.mean) ?? passing.at(-1);
  if (!point) return [];
  const rate = `${formatFalsePositiveRate(point.perHour, group.rateUnit)} per ${formatRateUnitName(group.rateUnit)}`;
  return [
    {
      label: 'try',
      setting: `${curve.param}=${point.value}`,
      figures: `${rate}, mean detection ${formatMeasuredSeconds(point.mean)}`,
    },
  ];
}
