/** Narrows values that come from users' code. */

/** True for arrays too, but not for functions or null. */
export function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null;
}

/**
 * Unlike `instanceof`, also true for a pattern from another realm, such as a test that Jest runs. Web pages import
 * the models that call this, so it cannot be `util.types.isRegExp`.
 */
export function isRegExp(value: unknown): value is RegExp {
  return Object.prototype.toString.call(value) === '[object RegExp]';
}
