/** Recognises the libraries that put many frames between a timer and the code that asked for it. */
import type { StackFrame } from './event-log.ts';

/** A call site keeps this many of its innermost frames, and the first one outside of those libraries. */
export const MAX_INNER_FRAMES = 10;

const SCHEDULER_PACKAGE = /(?:^|[\\/])node_modules[\\/](?:rxjs|zone\.js)[\\/]/;

export function isInSchedulerPackage({ file }: StackFrame): boolean {
  return SCHEDULER_PACKAGE.test(file);
}
