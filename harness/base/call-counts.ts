/** How often the functions of a program ran before and after its reconnects, and what counts as a change. */

import type { PlannedPhase, TrialPlan } from './model/trial-plan.ts';
import type { StackFrame } from './util/stack-frames.ts';

// The following numbers are judgement calls.
/** A function needs this many calls in the first window to count as running regularly. */
const MIN_CALLS = 5;
/**
 * Calls have multiplied if they grow by this factor. It is below 2, because a window need not hold a whole
 * number of periods, so a doubled rate can give less than twice the count.
 */
const MIN_GROWTH_FACTOR = 1.8;
const MAX_CONTROL_DEVIATION = 0.25;

export interface CountedCalls {
  /** Whether the server sent messages that a listener of the application can get. */
  readonly hasMessages: boolean;
  /** The functions that changed, and were steady in a control without faults. The user's own come first. */
  readonly changed: readonly ChangedFunction[];
}

export interface ChangedFunction {
  /** Empty for an anonymous function. */
  readonly name: string;
  readonly frame: StackFrame;
  /** One count for each window. */
  readonly calls: readonly number[];
}

/** Returns the phases in which calls are counted, or none. */
export function listCallWindows({ scenario, phases }: TrialPlan): PlannedPhase[] {
  if (!scenario.adapt?.includes('counted-calls')) return [];
  const windows = phases.filter(({ name }) =>
    scenario.phases.some((phase) => phase.name === name && phase.score),
  );
  return windows.length > 1 ? windows : [];
}

export function classifyCallCountChange([first = 0, ...later]: readonly number[]):
  | 'stopped'
  | 'multiplied'
  | undefined {
  if (first < MIN_CALLS) return undefined;
  if (later.every((count) => count === 0)) return 'stopped';
  return later.every((count) => count >= MIN_GROWTH_FACTOR * first) ? 'multiplied' : undefined;
}

export function isSteadyInControl([first = 0]: readonly number[], control: readonly number[] = [0]): boolean {
  return control.every((count) => Math.abs(count - first) <= MAX_CONTROL_DEVIATION * first);
}

type NamedCalls = Pick<ChangedFunction, 'name' | 'calls'>;

/**
 * Whether `other` took over the calls of `stopped`. Their names may differ: V8 names a function that is
 * assigned to a property like `decoder.onReply`, or leaves it anonymous.
 */
export function isReplacement(other: NamedCalls, stopped: NamedCalls): boolean {
  const name = stopped.name.split('.').at(-1);
  const otherName = other.name.split('.').at(-1);
  const [first, ...later] = other.calls;
  return (otherName === name || otherName === '') && first === 0 && isSteadyInControl(stopped.calls, later);
}
