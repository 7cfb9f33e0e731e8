/**
 * Moves the curves of fitted settings to the `curves` of their scenarios. Up to 0.9, only a fitted setting had
 * a curve, which covered all tuned scenarios. 0.10 stored a copy of some points there.
 */
import type { FitRate, FittedSetting } from '../../../base/fit.ts';
import type { MarginCurve } from '../../../base/result/curves.ts';
import type { ScenarioResult } from '../../../base/result.ts';
import { HOUR } from '../../../base/util/units.ts';

interface FitCurvePoint {
  /** The value of the margin, such as `timeout=420ms`. */
  readonly margin: string;
  readonly mean: number;
  readonly perHour: FitRate;
}

type Outcome7 = FittedSetting['outcome'] & { readonly curve?: readonly FitCurvePoint[] };

export function moveFitCurves(scenarios: readonly ScenarioResult[]): ScenarioResult[] {
  return scenarios.map((scenario) => {
    const { fit } = scenario;
    if (!fit) return scenario;
    const moved = { ...scenario, fit: { ...fit, settings: fit.settings.map(withoutCurve) } };
    if (scenario.hasCurves || scenario.cluster !== 'simulated' || !fit.tuning) return moved;
    const first = scenarios.find(
      (other) =>
        other.fit?.tuning && other.interval === scenario.interval && other.project === scenario.project,
    );
    // Reports add up the curves of all scenarios, so the first one carries all the evidence.
    const observedTime = scenario === first ? fit.observedTime : 0;
    const curves = fit.settings.flatMap((setting) => toMarginCurve(setting, scenario, observedTime) ?? []);
    return curves.length > 0 ? { ...moved, curves } : moved;
  });
}

function withoutCurve(setting: FittedSetting): FittedSetting {
  const { curve: _, ...outcome }: Outcome7 = setting.outcome;
  return { ...setting, outcome };
}

function toMarginCurve(
  { label, outcome }: FittedSetting,
  { rows }: ScenarioResult,
  observedTime: number,
): MarginCurve | undefined {
  const { curve = [] }: Outcome7 = outcome;
  if (curve.length === 0) return undefined;
  const [param = ''] = curve[0]!.margin.split('=');
  const points = curve
    .toSorted((a, b) => a.mean - b.mean)
    .map(({ margin, mean, perHour: { value, low, high } }) => ({
      value: margin.slice(param.length + 1),
      margin: mean,
      mean,
      falsePositives: Math.round((value * observedTime) / HOUR),
      low,
      high,
    }));
  // The crashes only weight the means, which are equal in all scenarios.
  const crashes = rows.find((row) => row.label === label)?.figures.crashes ?? 0;
  return { rows: [label], kind: 'measured', param, density: 'sparse', observedTime, crashes, points };
}
