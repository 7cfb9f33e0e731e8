/** Identifies a timer by its stack, in which helpers and libraries can precede the code that asked for it. */
import type { StackFrame } from '../util/stack-frames.ts';
import { formatFrame } from '../util/stack-frames.ts';

/** A call site keeps this many of its innermost frames, and the first one outside of RxJS and zone.js. */
export const MAX_INNER_FRAMES = 10;

/**
 * The most stack frames that a timer helper may add. Wrapping a timer in a promise or a subclass adds two,
 * and the third is a margin.
 */
export const MAX_HELPER_FRAMES = 3;

const SCHEDULER_PACKAGE = /(?:^|[\\/])node_modules[\\/](?:rxjs|zone\.js)[\\/]/;

export function isInSchedulerPackage({ file }: StackFrame): boolean {
  return SCHEDULER_PACKAGE.test(file);
}

/** Returns the line that has set a timer, followed by enough of its callers to reach past a helper. */
export function listTimerLines(frames: readonly StackFrame[]): string[] {
  const own = frames.filter((frame) => !isInSchedulerPackage(frame));
  return (own.length > 0 ? own.slice(0, MAX_HELPER_FRAMES + 1) : frames.slice(0, 1)).map(formatFrame);
}
