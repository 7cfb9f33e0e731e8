/**
 * Browser stand-ins for the worker that checks exercises. The site build substitutes this file for Node's
 * modules, and for the flatline modules that read files, measure memory and locate errors.
 */
import fixed from '../../../detectors/fixed.ts';
import { detectorWrappers } from '../../../detectors/wrappers/index.ts';
import { type DetectorDefinition, withWrapperParams } from '../../../harness/base/detector.ts';
import { getErrorMessage } from '../../../harness/base/util/errors.ts';
import { Replay } from '../../../harness/candidates/replay/replay.ts';

let readerDetector: { readonly file: string; definition?: DetectorDefinition } | undefined;

/** Loads the reader's detector, which `loadDetector` then returns instead of the fixed timeout. */
export function registerReaderDetector(file: string, load: () => DetectorDefinition): void {
  readerDetector = { file };
  readerDetector.definition = load();
}

/** A stand-in that always reports 0 bytes, because no exercise checks a detector's memory. */
export const measureDetectorStateBytes = async (): Promise<number> => 0;

/** No exercise draws trade-off curves. */
export const MarginCurveMeasurer = { create: async (): Promise<undefined> => undefined };

// A browser gives no access to its heap.
export const assertHeapAvailable = (): undefined => undefined;

/** A page has no project whose package manager it could look up. */
export const findPackageRunner = (): string => 'npx';

export const loadDetector = async (): Promise<DetectorDefinition> =>
  withWrapperParams(readerDetector?.definition ?? (fixed as DetectorDefinition), detectorWrappers);
export const importReplayClassCopy = async (): Promise<typeof Replay> => Replay;

/**
 * Returns an error's message, with its position if it was thrown in the reader's code. That code is at the
 * top of the worker's script, so the line numbers match the editor's.
 */
export function messageWithSourceLocation(thrown: unknown): string {
  const stack = thrown instanceof Error ? (thrown.stack ?? '') : '';
  const [, line, column] = /blob:\S*:(\d+):(\d+)/.exec(stack) ?? [];
  const isInReaderCode =
    readerDetector && Number(line) <= (globalThis as { readerLines?: number }).readerLines!;
  return isInReaderCode
    ? `${getErrorMessage(thrown)} (${readerDetector!.file}:${line}:${column})`
    : getErrorMessage(thrown);
}

/** Formats the line of the reader's code that led to a call. */
export function formatCallLocation(stack: string): string {
  const { readerLines = 0 } = globalThis as { readerLines?: number };
  const frame = [...stack.matchAll(/blob:\S*:(\d+):(\d+)/g)].find(([, line]) => Number(line) <= readerLines);
  return frame && readerDetector ? ` at ${readerDetector.file}:${frame[1]}:${frame[2]}` : '';
}

/**
 * A stand-in for the function in `node:util`. Comparing JSON is enough, because the worker only compares
 * plain data that the same code built.
 */
export const isDeepStrictEqual = (a: unknown, b: unknown): boolean => JSON.stringify(a) === JSON.stringify(b);

/**
 * A stand-in for the function in `node:crypto`, whose digest is always empty. The hash only identifies a
 * scenario for `compare`, and no page shows it.
 */
export function createHash(): object {
  const hash = { update: () => hash, digest: () => '' };
  return hash;
}

/** A stand-in for Node's `process`. The site build injects this export by name. */
export const workerProcess = {
  env: {},
  argv: [],
  // The detector contract forbids reading these clocks. They must exist, so that the contract check can
  // intercept calls to them.
  hrtime: Object.assign(() => [0, 0], { bigint: () => 0n }),
  uptime: (): number => 0,
  // Always report no CPU time, because a browser's clock is too coarse to show that a detector slows down.
  // The page's time limit stops a slow detector instead.
  cpuUsage: (): NodeJS.CpuUsage => ({ user: 0, system: 0 }),
};

/**
 * Installs what the detector contract check needs in a browser: a `setImmediate` that it can replace, and an
 * `Atomics.wait` that works without shared memory.
 */
export function installContractPolyfills(): void {
  Object.assign(globalThis, { setImmediate: (run: () => void) => setTimeout(run) });
  Object.assign(Atomics, {
    wait(_array: unknown, _index: number, _value: number, ms: number): void {
      for (const end = performance.now() + ms; performance.now() < end;);
    },
  });
}

/** The answer to an exercise is always a detector. */
export function isConnectionFile(): boolean {
  return false;
}

/** An exercise has no scenario of the package. */
export function shortenBuiltInLocation(where: string): string {
  return where;
}
