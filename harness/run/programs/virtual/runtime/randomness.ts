/**
 * Draws the random numbers of programs from the seed. Each replacement first calls the original, which checks
 * the arguments, and then overwrites its result.
 */
import type { Rng } from '../../../../base/stats/random.ts';
import { getCurrentProcess, ProcessLocal } from './current.ts';
import { type AnyFunction, requireInternal } from './internals.ts';
import { queueThreadPoolCallback } from './loop-phases.ts';

type Bytes = ArrayBuffer | NodeJS.TypedArray | DataView;

const mathStreams = new ProcessLocal(({ rng }) => rng.fork('Math.random'));
const cryptoStreams = new ProcessLocal(({ rng }) => rng.fork('crypto'));

/** As in `randomFillSync`, `offset` and `count` are in elements of the array. */
function fillBytes(rng: Rng, target: Bytes, offset = 0, count?: number): Bytes {
  const all = ArrayBuffer.isView(target)
    ? new Uint8Array(target.buffer, target.byteOffset, target.byteLength)
    : new Uint8Array(target);
  const width = 'BYTES_PER_ELEMENT' in target ? target.BYTES_PER_ELEMENT : 1;
  const end = count === undefined ? all.length : (offset + count) * width;
  for (let i = offset * width; i < end; i++) all[i] = rng.below(256);
  return target;
}

function drawUuid(rng: Rng): string {
  return 'xxxxxxxx-xxxx-4xxx-yxxx-xxxxxxxxxxxx'.replace(/[xy]/g, (place) =>
    (place === 'x' ? rng.below(16) : 8 + rng.below(4)).toString(16),
  );
}

type Redraw = (rng: Rng, result: unknown, args: unknown[]) => unknown;

const redrawBytes: Redraw = (rng, result) => fillBytes(rng, result as Bytes);
const redrawRange: Redraw = (rng, _, args) => fillBytes(rng, ...(args as [Bytes, number?, number?]));
const redrawInteger: Redraw = (rng, _, args) => {
  const [min, max] = (args[1] === undefined ? [0, args[0]] : args) as [number, number];
  return min + rng.below(max - min);
};

/** @param synchronous the original without a callback, if that is another function */
function seedFunction(target: object, name: string, redraw: Redraw, synchronous?: AnyFunction): void {
  const original = Reflect.get(target, name) as AnyFunction;
  function seeded(this: unknown, ...args: unknown[]): unknown {
    const owner = getCurrentProcess();
    if (!owner) return original.apply(this, args);
    const callback = typeof args.at(-1) === 'function' ? (args.pop() as AnyFunction) : undefined;
    const result = redraw(cryptoStreams.get(owner), (synchronous ?? original).apply(this, args), args);
    if (!callback) return result;
    queueThreadPoolCallback(() => callback(null, result));
    return undefined;
  }
  Object.defineProperty(target, name, { value: seeded, configurable: true, writable: true });
}

export function installRandomness(): void {
  const drawReally = Math.random;
  Math.random = () => {
    const owner = getCurrentProcess();
    return owner ? mathStreams.get(owner).float() : drawReally();
  };

  const crypto = requireInternal<Record<string, AnyFunction>>('node:crypto');
  seedFunction(crypto, 'randomFill', redrawRange, crypto['randomFillSync']);
  seedFunction(crypto, 'randomFillSync', redrawRange);
  seedFunction(crypto, 'randomBytes', redrawBytes);
  seedFunction(crypto, 'pseudoRandomBytes', redrawBytes);
  seedFunction(crypto, 'randomInt', redrawInteger);
  seedFunction(crypto, 'randomUUID', drawUuid);
  const webCrypto = Object.getPrototypeOf(globalThis.crypto) as object;
  seedFunction(webCrypto, 'getRandomValues', redrawBytes);
  seedFunction(webCrypto, 'randomUUID', drawUuid);
}
