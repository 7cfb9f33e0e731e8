/** Helpers for the numbers in a result. */

import type { Ms } from '../model/cluster.ts';
import { sumBy } from '../stats/arrays.ts';
import type { Estimate } from '../stats/intervals.ts';

/** The estimate of a metric for which nothing was observed. */
export const EMPTY_ESTIMATE: Estimate = { value: null };

/** Returns the number if it is finite, and null otherwise, because JSON cannot represent infinity. */
export function finiteOrNull(value: number | undefined): number | null {
  return value !== undefined && Number.isFinite(value) ? value : null;
}

/** Returns the total duration of the scored phases of one trial. */
export function sumScoredTime(
  phases: readonly { readonly from: Ms; readonly until: Ms; readonly score: boolean }[],
): Ms {
  return sumBy(phases, ({ from, until, score }) => (score ? until - from : 0));
}
