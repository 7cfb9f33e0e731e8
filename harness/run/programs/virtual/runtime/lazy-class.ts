/** Stands in for a class that is expensive to load, because libraries often look for one and never use it. */

export type Constructor = new (...args: unknown[]) => object;

/** Every operation on an object but a call, which a class refuses anyway. */
const PROPERTY_OPERATIONS = [
  'get',
  'set',
  'has',
  'ownKeys',
  'defineProperty',
  'deleteProperty',
  'getOwnPropertyDescriptor',
  'getPrototypeOf',
  'setPrototypeOf',
  'preventExtensions',
] as const;

/** Loads the class at the first use of the result other than `typeof` or a comparison. */
export function createLazyClass(
  load: () => Constructor,
  onConstruct: (args: readonly unknown[]) => void,
): Constructor {
  // A bound class has no `prototype` of its own, so it can take that of the loaded class.
  const standIn: Constructor = class {}.bind(undefined);
  let loaded: Constructor | undefined;
  const loadOnce = (): Constructor => {
    if (loaded) return loaded;
    loaded = load();
    Object.defineProperties(standIn, Object.getOwnPropertyDescriptors(loaded));
    Object.setPrototypeOf(standIn, Object.getPrototypeOf(loaded));
    return loaded;
  };
  const handler: ProxyHandler<Constructor> = {
    construct(_, args, newTarget) {
      onConstruct(args);
      return Reflect.construct(loadOnce(), args, newTarget);
    },
  };
  for (const operation of PROPERTY_OPERATIONS)
    handler[operation] = (...args: unknown[]) => {
      loadOnce();
      return Reflect.apply(Reflect[operation], undefined, args);
    };
  return new Proxy(standIn, handler);
}
