/**
 * Estimates the fraction of backtest outcomes that have some property. Outcomes on the same network are
 * correlated, so each network counts as one sample.
 */
import { sum } from '../../base/stats/arrays.ts';
import { wilsonInterval } from '../../base/stats/intervals.ts';

export interface FractionWithInterval {
  readonly value: number;
  /** The lower bound of the 95% confidence interval. */
  readonly low: number;
  readonly high: number;
}

const ALPHA = 0.05;

/**
 * Returns the fraction of `true` outcomes, averaged over the networks, or undefined if no network has
 * outcomes. The confidence interval treats each network as a single sample. That is exact if all outcomes on
 * a network agree, and conservative otherwise.
 */
export function estimateFractionAcrossNetworks(
  networks: readonly (readonly boolean[])[],
): FractionWithInterval | undefined {
  const fractions = networks
    .filter(({ length }) => length > 0)
    .map((outcomes) => outcomes.filter(Boolean).length / outcomes.length);
  const count = fractions.length;
  if (count === 0) return undefined;
  const value = sum(fractions) / count;
  // At 0% or 100%, the estimate can only be off in one direction, so the interval is one-sided.
  if (value === 0) return { value, low: 0, high: 1 - ALPHA ** (1 / count) };
  if (value === 1) return { value, low: ALPHA ** (1 / count), high: 1 };
  return { value, ...wilsonInterval(value * count, count) };
}

/** Formats a fraction with its confidence interval, as in "78% (59–90%)". The bounds are rounded outwards. */
export function formatFractionWithInterval(fraction: FractionWithInterval | undefined): string {
  if (!fraction) return '–';
  const { value, low, high } = fraction;
  const from = Math.floor(100 * low);
  const to = Math.ceil(100 * high);
  if (value === 0) return `0% (below ${to}%)`;
  if (value === 1) return `100% (above ${from}%)`;
  const percent = 100 * value;
  const digits = percent < 1 || percent > 99 ? 1 : 0;
  return `${percent.toFixed(digits)}% (${from}–${to}%)`;
}
