/** What `run --fit` stores about its tuning. All times are in milliseconds. */

/** How the detectors of a scenario were tuned. Scenarios that were fitted together have the same settings. */
export interface ScenarioFit {
  /** The false positives per link-hour to which the detectors were tuned. */
  readonly budget: number;
  /** The command that fits the scenario. Its `again` has the fitted settings instead. */
  readonly command: string;
  /**
   * The scenario's own tuning trials, and the number of scenarios that were tuned together. Absent for a live
   * cross-check, which takes no part in the tuning.
   */
  readonly tuning?: { readonly seed: number; readonly trials: number; readonly scenarios: number };
  /** The observed time of all tuning trials, summed over links and scenarios. */
  readonly observedTime: number;
  /** One entry for each row. */
  readonly settings: readonly FittedSetting[];
}

/** The outcome of fitting one detector. */
export interface FittedSetting {
  /** The label of the row. */
  readonly label: string;
  /** The label before fitting, with only the parameters that the user wrote. `compare` matches rows by it. */
  readonly writtenLabel: string;
  /** The setting as an argument of `-d`. */
  readonly argument: string;
  /** What the search found. */
  readonly outcome: FitOutcome;
}

/** Whether a detector was tuned, and met the budget on the tuning trials. */
export type FitOutcome =
  | ({ readonly kind: 'within budget' } & FitSurroundings)
  /** In these scenarios, each setting that detects every crash exceeds the budget. */
  | ({ readonly kind: 'over budget'; readonly scenarios: readonly string[] } & FitSurroundings)
  | { readonly kind: 'not fitted'; readonly reason: NotFittedReason };

/** Why a detector ran as it was written. */
export type NotFittedReason = 'no grid' | 'all parameters set' | 'model of a system' | 'no usable setting';

/** How a fitted setting responds to changes, on the tuning trials. */
export interface FitSurroundings {
  /** The fraction by which all timeouts must shrink to fall off a cliff, or null if that is over a half. */
  readonly cliffDistance: number | null;
  /** Settings that differ from the fitted one only in their margin, fastest first. */
  readonly curve: readonly FitCurvePoint[];
}

/** A setting on the trade-off curve of a fitted detector. */
export interface FitCurvePoint {
  /** The value of the margin, such as `timeout=420ms`. */
  readonly margin: string;
  /** The mean detection time. */
  readonly mean: number;
  /** The false positives per link-hour, with their 95% confidence interval. */
  readonly perHour: { readonly value: number; readonly low: number | null; readonly high: number | null };
}

export function findFittedSetting(
  { fit }: { readonly fit?: ScenarioFit },
  label: string,
): FittedSetting | undefined {
  return fit?.settings.find((setting) => setting.label === label);
}

/** Returns the label of a row without the values that fitting added. */
export function findWrittenLabel(scenario: { readonly fit?: ScenarioFit }, label: string): string {
  return findFittedSetting(scenario, label)?.writtenLabel ?? label;
}
