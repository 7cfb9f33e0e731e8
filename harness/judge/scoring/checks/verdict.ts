/**
 * Decides whether a measured value meets a threshold: pass, fail or inconclusive.
 *
 * A threshold passes if the worse confidence bound meets it, and fails if the better bound violates it. In
 * between, it is inconclusive and needs more trials. Each bound is one-sided, at the threshold's confidence
 * level. A check that no number of trials would decide arrives here with a `settled` verdict: see
 * `censored.ts` and `unmeasured.ts`.
 *
 * If the true rate equals the threshold, up to 5% of runs pass wrongly at 95% confidence. Simulations show a
 * higher error with few clusters of events: 6% with ten clusters, and 9% with six.
 */
import type { ThresholdCondition } from '../../../base/model/checks.ts';
import type { CheckVerdict } from '../../../base/result/checks.ts';
import type { Estimate } from '../../../base/stats/intervals.ts';
import { type ConfidenceBounds, normalQuantile } from '../../../base/stats/intervals.ts';
import { formatThreeDigits } from '../../../base/util/units.ts';
import { formatLimitScope, formatValueNearLimit } from './format-value.ts';

/**
 * The estimate of the metric that a threshold limits. A plain `Estimate` is enough, and the additional fields
 * make verdicts more precise. A value without bounds is exact: it describes this run fully, and says nothing
 * about other runs.
 */
export interface ThresholdEstimate extends Estimate {
  /**
   * The data behind the value, in words, such as `3 in 27.8h`. The default is the value itself: `900ms in
   * this run`.
   */
  readonly basis?: string;
  /**
   * The one-sided confidence level of `low` and of `high`. The default is 0.975, as in a two-sided 95%
   * interval.
   */
  readonly oneSided?: number;
  /**
   * Returns the bounds at the threshold's confidence level for `factor` times as much data. By default, the
   * distance of `low` and `high` from the value shrinks with the square root of the factor.
   */
  readonly bounds?: (factor: number) => ConfidenceBounds;
  /**
   * Set if `bounds` cannot predict the bounds of a longer run, which would compute them by another method.
   */
  readonly hasFixedBounds?: true;
  /** The number of events that are needed to compute a confidence bound. Set only if the run has fewer. */
  readonly fewest?: number;
  /**
   * A verdict that replaces the comparison with the limit, for example because the metric could not be
   * measured.
   */
  readonly settled?: PredeterminedVerdict;
  /** Set if the value may be too good. It then fails as usual, but is inconclusive instead of passing. */
  readonly whyNoPass?: string;
}

/**
 * A verdict that does not depend on the measured value, for example because the metric could not be measured.
 */
export interface PredeterminedVerdict extends Omit<ThresholdVerdict, 'low' | 'high'> {
  /**
   * Set if the check fails for lack of data that other trials may still provide. In a partial run, such as a
   * shard, the check is inconclusive instead.
   */
  readonly needsAllTrials?: true;
}

export interface ThresholdVerdict {
  readonly verdict: Exclude<CheckVerdict, 'invalid'>;
  /**
   * The one-sided lower bound at the threshold's confidence level, in the threshold's unit. Null if there is
   * no bound.
   */
  readonly low: number | null;
  readonly high: number | null;
  /**
   * The factor by which the observed time must grow to decide the check, if the value stays the same.
   * Infinity if the value is too close to the limit. Absent unless the verdict is inconclusive and a bound
   * exists.
   */
  readonly moreObservedTime?: number;
  readonly why: string;
  /**
   * Set if the check failed because this run cannot measure the metric, and not because the subject violated
   * the limit.
   */
  readonly undecidable?: true;
  /** Set if the check failed because of an endless suspicion, regardless of the measured value. */
  readonly endless?: true;
}

/** The one-sided confidence level of each bound of a two-sided 95% interval. */
const DEFAULT_ONE_SIDED_CONFIDENCE = 0.975;
/** The largest factor by which a verdict suggests making the run longer. */
const MAX_RUN_LENGTH_FACTOR = 1000;

interface BoundedValue {
  readonly value: number;
  /** The data behind the value, in words. */
  readonly basis: string;
  /** Returns the bounds for `factor` times as much data, assuming that the value stays the same. */
  bounds(factor: number): ConfidenceBounds;
}

/** Judges an estimate against a limit, and explains the verdict in words. */
export function judgeThreshold(limit: ThresholdCondition, estimate: ThresholdEstimate): ThresholdVerdict {
  const { value, settled } = estimate;
  if (settled) {
    const { needsAllTrials: _, ...verdict } = settled;
    return { ...verdict, low: estimate.low ?? null, high: estimate.high ?? null };
  }
  if (value !== null && estimate.whyNoPass !== undefined && meetsLimit(limit, value))
    return { verdict: 'inconclusive', low: null, high: null, why: estimate.whyNoPass };
  if (value !== null && isExact(estimate)) {
    const why = estimate.basis ?? `${formatValueNearLimit(value, limit)} in this run`;
    return { verdict: meetsLimit(limit, value) ? 'pass' : 'fail', low: value, high: value, why };
  }
  const measured = toBoundedValue(estimate, limit);
  if (typeof measured === 'string') return { verdict: 'inconclusive', low: null, high: null, why: measured };
  const { low, high } = measured.bounds(1);
  const verdict = decide(limit, low, high);
  const show = (value: number): string => formatValueNearLimit(value, limit);
  const confidence = `${formatLimitScope(limit)}with ${formatThreeDigits(100 * limit.confidence)}% confidence`;
  const upper = limit.op.startsWith('<') ? verdict === 'pass' : verdict === 'fail';
  if (verdict !== 'inconclusive') {
    const bound = show(upper ? high! : low!);
    // If the bound prints the same as the value, the message omits it, because a repeated number would look
    // like a bug.
    const why = measured.basis.startsWith(`${bound} in this run`)
      ? `${measured.basis}, which ${verdict === 'pass' ? 'meets' : 'violates'} the limit ${confidence}`
      : `${measured.basis}; the true value is at ${upper ? 'most' : 'least'} ${bound} ${confidence}`;
    return { verdict, low, high, why };
  }
  const boundTexts = [
    low === null ? [] : `at least ${show(low)}`,
    high === null ? [] : `at most ${show(high)}`,
  ].flat();
  const summary =
    boundTexts.length === 0
      ? `${measured.basis}, but there is too little data for a confidence interval`
      : `${measured.basis}; the true value is ${boundTexts.join(' and ')} ${confidence}`;
  if (estimate.hasFixedBounds) return { verdict, low, high, why: `${summary}. Run it for longer` };
  const shortage = findEventShortage(estimate);
  const moreObservedTime =
    findDecidingFactor(limit, measured) ?? (shortage && roundUpToTwoDigits(shortage.fewest / shortage.n));
  if (moreObservedTime === undefined)
    return {
      verdict,
      low,
      high,
      why:
        boundTexts.length === 0
          ? summary
          : `${summary}. There is too little data for ${low === null ? 'a lower' : 'an upper'} bound`,
    };
  if (shortage) {
    const why = `${summary}. Deciding the check takes at least ${shortage.fewest} events, and this run has ${shortage.n}`;
    return { verdict, low, high, moreObservedTime, why };
  }
  const outlook = Number.isFinite(moreObservedTime)
    ? `If this value holds, the check would ${meetsLimit(limit, measured.value) ? 'pass' : 'fail'} with ${moreObservedTime}× the observed time`
    : `Even ${MAX_RUN_LENGTH_FACTOR}× the observed time would not decide the check`;
  return { verdict, low, high, moreObservedTime, why: `${summary}. ${outlook}` };
}

function isExact({ low, high, bounds }: ThresholdEstimate): boolean {
  return low === undefined && high === undefined && !bounds;
}

/**
 * Returns the actual and the required number of events if there are too few for a bound, and undefined
 * otherwise.
 */
function findEventShortage({ n, fewest }: ThresholdEstimate): { n: number; fewest: number } | undefined {
  return n && fewest !== undefined ? { n, fewest } : undefined;
}

/**
 * Converts an estimate's bounds to the threshold's confidence level, using normal quantiles. Returns the
 * reason as a string if nothing was measured.
 */
function toBoundedValue(estimate: ThresholdEstimate, limit: ThresholdCondition): BoundedValue | string {
  const { value, low = null, high = null, oneSided = DEFAULT_ONE_SIDED_CONFIDENCE } = estimate;
  if (value === null && low === null) {
    const { n = 0, fewest = 0 } = estimate;
    return n === 0
      ? 'no such event was observed, and only a run with some can decide the check'
      : `too few of ${n} events were detected in time; failing the check takes at least ${Math.max(fewest, n + 1)} events`;
  }
  // The value lies beyond the longest observed wait, so only its lower bound is known.
  if (value === null) {
    const basis = 'too few events were detected in time';
    return { value: Number.POSITIVE_INFINITY, basis, bounds: () => ({ low, high: null }) };
  }
  const maxValue = limit.unit === 'share' ? 1 : Number.POSITIVE_INFINITY;
  return {
    value,
    basis: estimate.basis ?? `${formatValueNearLimit(value, limit)} in this run`,
    bounds:
      estimate.bounds ?? rescaleConfidenceBounds({ value, low, high, oneSided }, limit.confidence, maxValue),
  };
}

/**
 * Rescales an estimate's bounds to another confidence level. The returned function gives the bounds for
 * `factor` times as much data, which approach the value with the square root of the factor.
 */
export function rescaleConfidenceBounds(
  {
    value,
    low,
    high,
    oneSided = DEFAULT_ONE_SIDED_CONFIDENCE,
  }: ConfidenceBounds & { readonly value: number; readonly oneSided?: number },
  confidence: number,
  maxValue: number,
): BoundedValue['bounds'] {
  const confidenceScale = oneSided === confidence ? 1 : normalQuantile(confidence) / normalQuantile(oneSided);
  const scaleBound = (bound: number | null, factor: number): number | null =>
    bound === null
      ? null
      : Math.min(maxValue, Math.max(0, value + ((bound - value) * confidenceScale) / Math.sqrt(factor)));
  return (factor) => ({ low: scaleBound(low, factor), high: scaleBound(high, factor) });
}

function decide(
  limit: ThresholdCondition,
  low: number | null,
  high: number | null,
): ThresholdVerdict['verdict'] {
  const below = limit.op.startsWith('<');
  const worst = below ? high : low;
  const best = below ? low : high;
  if (worst !== null && meetsLimit(limit, worst)) return 'pass';
  return best !== null && !meetsLimit(limit, best) ? 'fail' : 'inconclusive';
}

export function meetsLimit({ op, value }: ThresholdCondition, measured: number): boolean {
  switch (op) {
    case '<':
      return measured < value;
    case '<=':
      return measured <= value;
    case '>':
      return measured > value;
    case '>=':
      return measured >= value;
  }
}

/**
 * Finds the factor by which the data must grow to decide the check, rounded up to two significant digits.
 * More data only moves the bounds towards the value, so bisection works.
 */
function findDecidingFactor(limit: ThresholdCondition, { value, bounds }: BoundedValue): number | undefined {
  const { low, high } = bounds(MAX_RUN_LENGTH_FACTOR);
  const above = value > limit.value;
  if (above ? low === null : high === null)
    return value === limit.value ? Number.POSITIVE_INFINITY : undefined;
  const decides = (factor: number): boolean => {
    const grown = bounds(factor);
    return decide(limit, grown.low, grown.high) !== 'inconclusive';
  };
  if (!decides(MAX_RUN_LENGTH_FACTOR)) return Number.POSITIVE_INFINITY;
  let tooSmall = 1;
  let enough = MAX_RUN_LENGTH_FACTOR;
  while (enough / tooSmall > 1.001) {
    const middle = Math.sqrt(tooSmall * enough);
    if (decides(middle)) enough = middle;
    else tooSmall = middle;
  }
  return roundUpToTwoDigits(enough);
}

/** Rounds up to two significant digits. */
function roundUpToTwoDigits(value: number): number {
  const digit = 10 ** (Math.floor(Math.log10(value)) - 1);
  return Number((Math.ceil(value / digit - 1e-9) * digit).toPrecision(3));
}
