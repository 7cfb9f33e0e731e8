/** Intercepts the calls of a function of Node.js. */

type AnyFunction = (this: unknown, ...values: unknown[]) => unknown;
type Callback = (error: Error | null) => void;

export function findCallback(values: readonly unknown[]): Callback | undefined {
  return values.find((value): value is Callback => typeof value === 'function');
}

export function wrapMethod(
  owner: object,
  name: string,
  call: (values: unknown[], callOriginal: () => unknown, self: unknown) => unknown,
): void {
  const original = Reflect.get(owner, name) as AnyFunction;
  const wrapped: AnyFunction = function (...values) {
    return call(values, () => Reflect.apply(original, this, values), this);
  };
  // `util.promisify` reads a symbol of the original.
  Reflect.set(owner, name, Object.setPrototypeOf(wrapped, original));
}
