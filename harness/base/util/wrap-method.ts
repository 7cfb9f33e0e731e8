export type AnyMethod = (...args: unknown[]) => unknown;

/**
 * Wraps a method, and each one that other code puts in its place later. The wrappers of earlier calls stay,
 * inside the new one.
 */
export function wrapMethodForGood(
  target: object,
  name: string,
  wrap: (method: AnyMethod) => AnyMethod,
): void {
  const earlier = Object.getOwnPropertyDescriptor(target, name);
  let current = wrap(Reflect.get(target, name));
  Object.defineProperty(target, name, {
    configurable: true,
    get: () => current,
    set(method: AnyMethod) {
      earlier?.set?.call(target, method);
      current = wrap(earlier?.get?.call(target) ?? method);
    },
  });
}
