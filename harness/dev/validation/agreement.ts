/** Compares measured values with what published formulas predict. */
import type { Ms } from '../../base/model/cluster.ts';
import type { CheckVerdict } from '../../base/result/checks.ts';
import { sum } from '../../base/stats/arrays.ts';
import { poissonBounds } from '../../base/stats/intervals.ts';
import type { CandidateSpec } from '../../candidates/loading/lineups.ts';
import type { ScenarioInput } from '../../run/scenario/schema.ts';
import type { TraceModelFlags } from '../../trace/generate/flags.ts';

/** A group of detector configurations that are measured on the same heartbeats and compared with formulas. */
export interface DetectorExperiment {
  /** The experiment's id. The id is part of the random seed, so changing it changes the results. */
  readonly id: string;
  readonly title: string;
  readonly description: string;
  readonly method: MeasurementMethod;
  /** The heartbeat interval given to detectors. */
  readonly interval: Ms;
  /**
   * The number of initial heartbeats per sender that only fill the detectors' windows and are not measured.
   * The `scored` method uses the scenario's warm-up instead.
   */
  readonly warmup?: number;
  readonly cases: readonly FormulaValidationCase[];
}

/** How an experiment produces its heartbeats and measures the detectors on them. */
export type MeasurementMethod =
  /** Simulates a scenario and replays its traces, as `flatline tune` does. */
  | { readonly kind: 'simulated'; readonly scenario: ScenarioInput }
  /** Simulates a scenario and scores it, as `flatline run` does. */
  | { readonly kind: 'scored'; readonly scenario: ScenarioInput }
  /** Generates a trace for each sender, as `flatline trace generate` does, and replays it. */
  | { readonly kind: 'replayed'; readonly model: TraceModelFlags; readonly senders: number };

/** A detector configuration, and the values that a formula predicts for it. */
export interface FormulaValidationCase {
  /** The name of the case, which must be unique across all experiments. */
  readonly id: string;
  readonly use: Pick<CandidateSpec, 'use' | 'with'>;
  expected(): Expected;
  /** The relative precision of the expected values. Absent if they come from a formula and are exact. */
  readonly precision?: number;
}

/** The quality-of-service metrics that a formula predicts. Times are in ms. */
interface Expected {
  /** E(T_MR), mean time between false positives. */
  readonly recurrence?: Ms;
  /** E(T_M), mean duration of a false positive. */
  readonly duration?: Ms;
  /** P_A, query accuracy. */
  readonly accuracy?: number;
  /** E(T_D), mean detection time. */
  readonly detection?: Ms;
  /** False positives per heartbeat. */
  readonly chance?: number;
}

export type ValidatedMetricName = keyof Expected;

/** The comparison of one measured metric with its predicted value. */
export interface FormulaComparison {
  /** The id of the validation case that this comparison belongs to. */
  readonly setting: string;
  readonly quantity: ValidatedMetricName;
  /** The predicted value: in ms for times, and a fraction for probabilities. */
  readonly expected: number;
  readonly measured: number;
  /** One standard error of the measured value, or a confidence interval if there were few false positives. */
  readonly error: number | { readonly low: number; readonly high: number };
  /** The difference between the measured and the expected value, in standard errors. */
  readonly z: number;
  /**
   * The number of false positives or crashes behind the measured value. Null for a detection time from a
   * replay, which averages over all possible crash times.
   */
  readonly events: number | null;
  /** Whether the formula agrees with the measurement. */
  readonly verdict: Extract<CheckVerdict, 'pass' | 'fail'>;
}

/** The measurements of one sender in one trial. Samples are independent of each other. */
export interface SenderTrialMeasurements {
  readonly falsePositives: number;
  readonly suspected: Ms;
  readonly observedTime: Ms;
  /**
   * The detection time, integrated over all times at which a crash could happen. Dividing it by `crashTime`
   * gives the mean detection time.
   */
  readonly detection: number;
  readonly crashTime: Ms;
}

/** The largest deviation from the formula that still passes, in standard errors (the three-sigma rule). */
const MAX_STANDARD_ERRORS = 3;
/** The probability that a normally distributed value is within three standard errors of its mean. */
const CONFIDENCE = 0.9973;
/**
 * With fewer false positives than this, a Poisson interval replaces the standard error. The value is a
 * judgement call: with few events, the estimate is far from normally distributed.
 */
const MIN_EVENTS_FOR_STANDARD_ERROR = 100;
/**
 * With fewer false positives than this, only their rate and the detection time are compared with the formula.
 * Their durations vary too much to estimate a standard error. The value is a judgement call.
 */
const MIN_EVENTS_FOR_DURATION = 30;

/**
 * For each metric, a function that returns one sample's contribution to it. The metric is the sum of all
 * numerators divided by the sum of all denominators.
 */
const ratioTerms: Readonly<
  Record<
    ValidatedMetricName,
    (sample: SenderTrialMeasurements, interval: Ms) => readonly [numerator: number, denominator: number]
  >
> = {
  recurrence: ({ observedTime, falsePositives }) => [observedTime, falsePositives],
  duration: ({ suspected, falsePositives }) => [suspected, falsePositives],
  accuracy: ({ observedTime, suspected }) => [observedTime - suspected, observedTime],
  detection: ({ detection, crashTime }) => [detection, crashTime],
  chance: ({ falsePositives, observedTime }, interval) => [falsePositives * interval, observedTime],
};

/**
 * Compares the metrics of replayed samples with the predicted values. The standard error comes from the
 * variation between samples, so it is valid even if a sender's false positives are clustered.
 */
export function compareSamplesWithFormula(
  validation: FormulaValidationCase,
  samples: readonly SenderTrialMeasurements[],
  interval: Ms,
): FormulaComparison[] {
  const events = sum(samples.map(({ falsePositives }) => falsePositives));
  const measurable = listExpectedValues(validation.expected()).filter(
    ([quantity]) =>
      quantity === 'recurrence' || quantity === 'detection' || events >= MIN_EVENTS_FOR_DURATION,
  );
  return measurable.map(([quantity, expected]): FormulaComparison => {
    const pairs = samples.map((sample) => ratioTerms[quantity](sample, interval));
    const numerator = sum(pairs.map(([value]) => value));
    const denominator = sum(pairs.map(([, value]) => value));
    if (quantity === 'recurrence' && events < MIN_EVENTS_FOR_STANDARD_ERROR) {
      return comparePoissonCount(validation, expected, events, numerator);
    }
    const measured = numerator / denominator;
    const squares = sum(pairs.map(([value, base]) => (value - measured * base) ** 2));
    const error = Math.sqrt((squares * samples.length) / (samples.length - 1)) / denominator;
    const counted = quantity === 'detection' ? null : events;
    return compareValueWithFormula(validation, { quantity, expected, measured, error, events: counted });
  });
}

/**
 * Compares one measured value with its prediction, and passes it if the two are within three standard errors.
 * The `error` argument is one standard error of the measured value.
 */
export function compareValueWithFormula(
  { id, precision = 0 }: FormulaValidationCase,
  {
    quantity,
    expected,
    measured,
    error,
    events,
  }: Pick<FormulaComparison, 'quantity' | 'expected' | 'measured' | 'events'> & { readonly error: number },
): FormulaComparison {
  const difference = measured - expected;
  const deviation = Math.sign(difference) * Math.max(0, Math.abs(difference) - precision * expected);
  const z = error > 0 ? deviation / error : deviation === 0 ? 0 : Number.POSITIVE_INFINITY;
  const verdict = Math.abs(z) <= MAX_STANDARD_ERRORS ? 'pass' : 'fail';
  return { setting: id, quantity, expected, measured, error, z, events, verdict };
}

/**
 * Compares the mean time between false positives with its prediction, using the Poisson interval of the
 * count.
 */
function comparePoissonCount(
  { id }: FormulaValidationCase,
  expected: Ms,
  count: number,
  observedTime: Ms,
): FormulaComparison {
  const { low, high } = poissonBounds(count, (1 + CONFIDENCE) / 2);
  const error = { low: observedTime / high, high: low > 0 ? observedTime / low : Number.POSITIVE_INFINITY };
  const expectedCount = observedTime / expected;
  return {
    setting: id,
    quantity: 'recurrence',
    expected,
    measured: count > 0 ? observedTime / count : Number.POSITIVE_INFINITY,
    error,
    // The sign is reversed because fewer false positives mean more time between them.
    z: (expectedCount - count) / Math.sqrt(expectedCount),
    events: count,
    verdict: error.low <= expected && expected <= error.high ? 'pass' : 'fail',
  };
}

export function listExpectedValues(expected: Expected): [ValidatedMetricName, number][] {
  return Object.entries(expected) as [ValidatedMetricName, number][];
}

interface MeanEstimate {
  readonly measured: number;
  /** The standard error of the mean. */
  readonly error: number;
}

export function estimateMeanWithError(values: readonly number[]): MeanEstimate {
  const mean = sum(values) / values.length;
  const squares = sum(values.map((value) => (value - mean) ** 2));
  return { measured: mean, error: Math.sqrt(squares / (values.length - 1) / values.length) };
}

/**
 * A sample value with its position (`place`) between 0 and 1, such as a crash's phase in the heartbeat
 * period.
 */
interface PositionedValue {
  readonly place: number;
  readonly value: number;
}

/**
 * Returns the mean and standard error of values sampled at evenly spaced positions. The positions are not
 * random, so the variance is estimated from the differences between neighbours (von Neumann’s estimator).
 */
export function estimateSystematicSampleMean(samples: readonly PositionedValue[]): MeanEstimate {
  const values = samples.toSorted((a, b) => a.place - b.place).map(({ value }) => value);
  const squares = sum(values.slice(1).map((value, i) => (value - values[i]!) ** 2));
  const variance = squares / 2 / (values.length - 1);
  return { measured: sum(values) / values.length, error: Math.sqrt(variance / values.length) };
}
