/**
 * False positives over several scenarios: the one interval that figures, metrics and rankings share. It needs only the rows of the
 * scenarios, so stored results give the same. docs/evidence/pooled-rates.md measures its coverage.
 */

import { finite, NOTHING } from '../../../base/result/values.ts';
import type { Figures } from '../../../base/result.ts';
import { greatest, sum } from '../../../base/stats/arrays.ts';
import type { Estimate } from '../../../base/stats/intervals.ts';
import { hourlyRate } from '../../../base/stats/mistakes.ts';
import { HOUR } from '../../../base/util/units.ts';

export type ScenarioRate = Pick<Figures, 'falsePositives' | 'observedTime' | 'perHour'>;

/** False positives per hour of all observed time. */
export function pooledRate(scenarios: readonly ScenarioRate[]): Estimate {
  const observed = scenarios.filter(({ observedTime }) => observedTime > 0);
  if (observed.length === 0) return NOTHING;
  const time = sum(observed.map(({ observedTime }) => observedTime));
  const { value, low, high } = pooledCount(observed.map(countOf));
  return {
    value: hourlyRate(value, time),
    low: hourlyRate(low, time),
    high: high === null ? null : hourlyRate(high, time),
  };
}

function countOf({ falsePositives, observedTime, perHour: { low, high } }: ScenarioRate): Estimate {
  const events = (rate: number | null | undefined): number | null =>
    typeof rate === 'number' ? (rate * observedTime) / HOUR : null;
  return { value: falsePositives, low: events(low), high: events(high) };
}

interface PooledCount {
  readonly value: number;
  readonly low: number;
  readonly high: number | null;
}

/**
 * The errors of independent counts add up in squares, on each side by itself (MOVER: Zou and Donner, Stat. Med. 27, 2008).
 *
 * Scenarios without an event are one long scenario without any, whose bound does not grow with its length. They keep the widest of
 * their bounds, which allows for one fault that hits many pairs together.
 */
export function pooledCount(counts: readonly Estimate[]): PooledCount {
  const all = counts.map(({ value, low, high }) => ({
    value: value ?? 0,
    low: low ?? 0,
    high: high ?? Number.POSITIVE_INFINITY,
  }));
  const seen = all.filter(({ value }) => value > 0);
  const unseen = greatest([0, ...all.filter(({ value }) => value === 0).map(({ high }) => high)]);
  const total = sum(seen.map(({ value }) => value));
  const below = Math.hypot(...seen.map(({ value, low }) => value - low));
  const above = Math.hypot(unseen, ...seen.map(({ value, high }) => high - value));
  return { value: total, low: Math.max(0, total - below), high: finite(total + above) };
}
