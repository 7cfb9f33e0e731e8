/**
 * Finds the same configuration in a run with a different heartbeat interval. The default detectors scale
 * their time parameters with the interval, so their parameters differ between such runs.
 */
import { isDeepStrictEqual } from 'node:util';
import type { ComparisonSideRow } from './result.ts';

/**
 * The relative error that is accepted when a parameter is scaled to another heartbeat interval. The time
 * parameters of the default detectors are rounded to three digits, so they do not scale exactly.
 */
const ROUNDING_TOLERANCE = 0.01;

/**
 * Finds the row of the same detector whose parameters are each either equal or multiplied by `factor`. If
 * several rows fit, the row with the fewest changes wins: at twice the interval, `threshold=8` matches 8, not
 * 16.
 */
export function findRowScaledToInterval(
  row: ComparisonSideRow,
  others: readonly ComparisonSideRow[],
  factor: number,
): ComparisonSideRow | undefined {
  const isScaled = (value: unknown, other: unknown): boolean =>
    typeof value === 'number' &&
    typeof other === 'number' &&
    Math.abs(other / value / factor - 1) <= ROUNDING_TOLERANCE;
  const fitting = others.filter(
    (other) =>
      other.detector === row.detector &&
      findChangedParamNames(row, other).every((name) => isScaled(row.params[name], other.params[name])),
  );
  return fitting.toSorted(
    (x, y) => findChangedParamNames(row, x).length - findChangedParamNames(row, y).length,
  )[0];
}

export function findChangedParamNames(a: ComparisonSideRow, b: ComparisonSideRow): string[] {
  const names = Object.keys({ ...a.params, ...b.params });
  return names.filter((name) => !isDeepStrictEqual(a.params[name], b.params[name]));
}
