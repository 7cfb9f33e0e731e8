/** Narrows values that come from users' code. */

/** True for arrays too, but not for functions or null. */
export function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null;
}
