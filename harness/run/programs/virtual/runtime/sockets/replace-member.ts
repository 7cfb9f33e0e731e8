/** Replaces a function or class among Node's internals. */

/** A method of a binding or of a native class, with the parameters that the replacement reads. */
export type NativeMethod<This, Args extends unknown[], Result = unknown> = (
  this: This,
  ...args: Args
) => Result;

/** @throws if this version of Node.js lacks the member, so that a patch never misses its target silently */
export function replaceMember<Member>(
  owner: object,
  name: string,
  replace: (original: Member) => unknown,
): void {
  const original: unknown = Reflect.get(owner, name);
  if (typeof original !== 'function') throw new Error(`Node.js has no internal function ${name}`);
  const isReplaced = Reflect.defineProperty(owner, name, {
    value: replace(original as Member),
    writable: true,
  });
  if (!isReplaced) throw new Error(`the internal function ${name} of Node.js cannot be replaced`);
}
