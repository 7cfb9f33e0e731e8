/**
 * Decides whether a measured value keeps a threshold: pass, fail or inconclusive.
 *
 * A threshold passes if the worse confidence bound keeps it, and fails if the better one breaks it. Otherwise it is
 * inconclusive: more trials would decide. Each bound is one-sided, at the confidence of the threshold. What no number of trials
 * would decide arrives here as `settled`; see `censored.ts` and `unmeasured.ts`.
 *
 * If the true rate equals the threshold, at 95 % confidence up to 5 % of runs pass wrongly. With few clusters of events it
 * is more: 6 % with ten clusters, 9 % with six (simulated).
 */
import type { Expression } from '../../../base/model.ts';
import type { CheckVerdict } from '../../../base/result.ts';
import type { Estimate } from '../../../base/stats/intervals.ts';
import { type Bounds, deviationsOf } from '../../../base/stats/intervals.ts';
import { formatDurationAbbreviated } from '../../../base/util/format-time.ts';
import { formatNines, HOUR, round } from '../../../base/util/units.ts';

/**
 * What was measured of the metric that a threshold limits. Any estimate will do; the rest makes verdicts more precise. A value
 * without bounds is exact: it says all about this run, and nothing about others.
 */
export interface ThresholdEstimate extends Estimate {
  /** What the value is based on: `3 in 27.8h`. (default: `measured 900ms`) */
  readonly basis?: string;
  /** Confidence of `low` and `high` by themselves. (default: 0.975, as in a 95 % interval) */
  readonly oneSided?: number;
  /**
   * The bounds with `factor` times the data, at the confidence of the threshold. (default: `low` and `high`, which approach the
   * value with the square root of the factor)
   */
  readonly bounds?: (factor: number) => Bounds;
  /** Set if there are too few events for a bound: the number that it needs. */
  readonly fewest?: number;
  /** Set if the verdict does not depend on the value. */
  readonly settled?: SettledVerdict;
}

export interface SettledVerdict extends Omit<ThresholdVerdict, 'low' | 'high'> {
  /** It fails for lack of evidence that other trials may still bring, so a part of a run, such as a shard, must not fail. */
  readonly needsAllTrials?: true;
}

export interface ThresholdVerdict {
  readonly verdict: Exclude<CheckVerdict, 'invalid'>;
  /** One-sided bounds at the confidence of the threshold, in its unit; null if there is none. */
  readonly low: number | null;
  readonly high: number | null;
  /**
   * How many times the observed time would decide, if the value stays the same. Infinity if the value is too close to the
   * limit. Absent if the verdict is not inconclusive, or if there is no bound yet.
   */
  readonly moreObservedTime?: number;
  readonly why: string;
  /** It failed because this run cannot measure it, not because the subject broke the limit. */
  readonly undecidable?: true;
  /** It failed because of an endless suspicion, whatever its value. */
  readonly endless?: true;
}

/** Confidence of each bound of a 95 % interval. */
const DEFAULT_SIDE = 0.975;
/** Never suggest a run that is longer by more than this factor. */
const MAX_FACTOR = 1000;

interface Measured {
  readonly value: number;
  /** What the value is based on, in words. */
  readonly basis: string;
  /** The bounds with `factor` times the data, if the value stays the same. */
  bounds(factor: number): Bounds;
}

export function verdictOf(limit: Expression, estimate: ThresholdEstimate): ThresholdVerdict {
  const { value, settled } = estimate;
  if (settled) {
    const { needsAllTrials: _, ...verdict } = settled;
    return { ...verdict, low: estimate.low ?? null, high: estimate.high ?? null };
  }
  if (value !== null && isExact(estimate)) {
    const why = estimate.basis ?? `${formatValue(value, limit)} in this run`;
    return { verdict: keeps(limit, value) ? 'pass' : 'fail', low: value, high: value, why };
  }
  const measured = measure(estimate, limit);
  if (typeof measured === 'string') return { verdict: 'inconclusive', low: null, high: null, why: measured };
  const { low, high } = measured.bounds(1);
  const verdict = decide(limit, low, high);
  const show = (value: number): string => formatValue(value, limit);
  const confidence = `with ${round(100 * limit.confidence)}% confidence`;
  const upper = limit.op.startsWith('<') ? verdict === 'pass' : verdict === 'fail';
  if (verdict !== 'inconclusive') {
    const bound = show(upper ? high! : low!);
    // the same number twice would look like a mistake
    const why = measured.basis.startsWith(`${bound} in this run`)
      ? `${measured.basis}, which ${verdict === 'pass' ? 'meets' : 'violates'} the limit ${confidence}`
      : `${measured.basis}; the true value is at ${upper ? 'most' : 'least'} ${bound} ${confidence}`;
    return { verdict, low, high, why };
  }
  const known = [
    low === null ? [] : `at least ${show(low)}`,
    high === null ? [] : `at most ${show(high)}`,
  ].flat();
  const seen =
    known.length === 0
      ? `${measured.basis}, but there is too little data for a confidence interval`
      : `${measured.basis}; the true value is ${known.join(' and ')} ${confidence}`;
  const fewest = fewestOf(estimate);
  const moreObservedTime = factorFor(limit, measured) ?? (fewest && twoDigits(fewest.fewest / fewest.n));
  if (moreObservedTime === undefined)
    return {
      verdict,
      low,
      high,
      why:
        known.length === 0
          ? seen
          : `${seen}. There is too little data for ${low === null ? 'a lower' : 'an upper'} bound`,
    };
  if (fewest) {
    const why = `${seen}. Deciding the check takes at least ${fewest.fewest} events, and this run has ${fewest.n}`;
    return { verdict, low, high, moreObservedTime, why };
  }
  const outlook = Number.isFinite(moreObservedTime)
    ? `If this value holds, the check would ${keeps(limit, measured.value) ? 'pass' : 'fail'} with ${moreObservedTime}× the observed time`
    : `Even ${MAX_FACTOR}× the observed time would not decide the check`;
  return { verdict, low, high, moreObservedTime, why: `${seen}. ${outlook}` };
}

function isExact({ low, high, bounds }: ThresholdEstimate): boolean {
  return low === undefined && high === undefined && !bounds;
}

/** undefined unless a bound is missing because there are too few observations. */
function fewestOf({ n, fewest }: ThresholdEstimate): { n: number; fewest: number } | undefined {
  return n && fewest !== undefined ? { n, fewest } : undefined;
}

/** Scales bounds to the confidence of the threshold by normal quantiles. Returns the reason if nothing was measured. */
function measure(estimate: ThresholdEstimate, limit: Expression): Measured | string {
  const { value, low = null, high = null, oneSided = DEFAULT_SIDE } = estimate;
  if (value === null && low === null) {
    const { n = 0, fewest = 0 } = estimate;
    return n === 0
      ? 'no such event was observed'
      : `too few of ${n} events were detected in time; failing the check takes at least ${Math.max(fewest, n + 1)} events`;
  }
  // longer than any event was observed
  if (value === null) {
    const basis = 'too few events were detected in time';
    return { value: Number.POSITIVE_INFINITY, basis, bounds: () => ({ low, high: null }) };
  }
  const most = limit.unit === 'share' ? 1 : Number.POSITIVE_INFINITY;
  return {
    value,
    basis: estimate.basis ?? `${formatValue(value, limit)} in this run`,
    bounds: estimate.bounds ?? scaledBounds({ value, low, high, oneSided }, limit.confidence, most),
  };
}

/** The bounds of an estimate at another confidence. They approach the value with the square root of the data. */
export function scaledBounds(
  {
    value,
    low,
    high,
    oneSided = DEFAULT_SIDE,
  }: Bounds & { readonly value: number; readonly oneSided?: number },
  confidence: number,
  most: number,
): Measured['bounds'] {
  const side = oneSided === confidence ? 1 : deviationsOf(confidence) / deviationsOf(oneSided);
  const at = (bound: number | null, factor: number): number | null =>
    bound === null ? null : Math.min(most, Math.max(0, value + ((bound - value) * side) / Math.sqrt(factor)));
  return (factor) => ({ low: at(low, factor), high: at(high, factor) });
}

function decide(limit: Expression, low: number | null, high: number | null): ThresholdVerdict['verdict'] {
  const below = limit.op.startsWith('<');
  const [worst, best] = below ? [high, low] : [low, high];
  if (worst !== null && keeps(limit, worst)) return 'pass';
  return best !== null && !keeps(limit, best) ? 'fail' : 'inconclusive';
}

export function keeps({ op, value }: Expression, measured: number): boolean {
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
 * How many times the data would decide, rounded up to two digits. More data only moves bounds towards the value, so bisection
 * finds the factor.
 */
function factorFor(limit: Expression, { value, bounds }: Measured): number | undefined {
  const { low, high } = bounds(MAX_FACTOR);
  const above = value > limit.value;
  if (above ? low === null : high === null)
    return value === limit.value ? Number.POSITIVE_INFINITY : undefined;
  const decides = (factor: number): boolean => {
    const grown = bounds(factor);
    return decide(limit, grown.low, grown.high) !== 'inconclusive';
  };
  if (!decides(MAX_FACTOR)) return Number.POSITIVE_INFINITY;
  let less = 1;
  let enough = MAX_FACTOR;
  while (enough / less > 1.001) {
    const middle = Math.sqrt(less * enough);
    if (decides(middle)) enough = middle;
    else less = middle;
  }
  return twoDigits(enough);
}

/** Rounds up to two digits. */
function twoDigits(value: number): number {
  const digit = 10 ** (Math.floor(Math.log10(value)) - 1);
  return Number((Math.ceil(value / digit - 1e-9) * digit).toPrecision(3));
}

function formatValue(value: number, { unit }: Pick<Expression, 'unit'>): string {
  switch (unit) {
    case 'ms':
      return formatDurationAbbreviated(value);
    case 'us':
      return formatDurationAbbreviated(value / 1000);
    case 'h':
      return formatDurationAbbreviated(value * HOUR);
    case 'share':
      return formatNines(value);
    case 'count':
      return String(value);
    case '1/h':
    case '1/s':
      return `${round(value)}${unit.slice(1)}`;
    case 'B':
    case 'B/s':
    case 'MB':
      return `${round(value)} ${unit}`;
  }
}
