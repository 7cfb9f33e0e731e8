/** Compares computed values with reference values that have six significant digits. */
import { expect } from 'vitest';

const RELATIVE_TOLERANCE = 1e-5;

/**
 * Returns a copy of `expected` for `toEqual` or `toMatchObject`, in which each non-zero number matches to
 * about six digits.
 */
export function closeToSixDigits<T>(expected: T): T {
  if (typeof expected === 'number' && expected !== 0) {
    // `expect.closeTo` allows a difference of half of 10^-decimals.
    const decimals = -Math.log10(2 * RELATIVE_TOLERANCE * Math.abs(expected));
    return expect.closeTo(expected, decimals) as T;
  }
  if (Array.isArray(expected)) return expected.map(closeToSixDigits) as T;
  if ((expected as object | null | undefined)?.constructor !== Object) return expected;
  const entries = Object.entries(expected as object).map(([key, value]) => [key, closeToSixDigits(value)]);
  return Object.fromEntries(entries) as T;
}
