/** Counts the pending timers of a machine by the line that set them, so that one line cannot hide another's leak. */
import { LONG_TIMER_MS } from '../../../base/event-log.ts';
import type { TrialPlan } from '../../../base/model.ts';
import { isInSchedulerPackage } from '../../../base/scheduler-frames.ts';
import { captureProgramCallSite } from '../event-log/call-stack.ts';
import type { VirtualHost } from './network/host.ts';
import { getCurrentProcess, runAsHarness } from './runtime/current.ts';
import { internalTimers } from './runtime/internals.ts';
import type { ListedTimer } from './runtime/timers.ts';

// Looking up a line costs far more than setting a timer. The following limits are judgement calls.
const MIN_FAULTS = 20;
const MAX_LOOKUPS = 20_000;
const MAX_LINES = 100;

const REPEAT = Symbol('repeat');
const counters = new WeakMap<VirtualHost, PendingByLine>();
let isHookInstalled = false;

/** Whether a trial has enough faults to be a test for leaks. */
export function isWorthCountingByLine({ faultEvents }: TrialPlan): boolean {
  return faultEvents.length >= MIN_FAULTS;
}

export class PendingByLine {
  readonly #indexByLine = new Map<string, number>();
  readonly #indexByTimer = new WeakMap<object, number>();
  #lookups = 0;

  constructor(host: VirtualHost) {
    if (!isHookInstalled) installCreationHook();
    counters.set(host, this);
  }

  get #isOverLimit(): boolean {
    return this.#lookups > MAX_LOOKUPS || this.#indexByLine.size > MAX_LINES;
  }

  /** Must be called while the program sets the timer. */
  addTimer(timer: object): void {
    if (this.#isOverLimit) return;
    this.#lookups++;
    const frames = runAsHarness(captureProgramCallSite)?.frames ?? [];
    const frame = frames.find((candidate) => !isInSchedulerPackage(candidate)) ?? frames[0];
    const line = frame ? `${frame.file}:${frame.line}:${frame.column}` : 'unknown';
    const index = this.#indexByLine.get(line) ?? this.#indexByLine.size;
    this.#indexByLine.set(line, index);
    this.#indexByTimer.set(timer, index);
  }

  /** Lines are in the order of their first timer. Returns undefined if not all were looked up. */
  count(pending: readonly ListedTimer[]): number[] | undefined {
    if (this.#isOverLimit) return undefined;
    const counts = new Array<number>(this.#indexByLine.size).fill(0);
    for (const { timer, delay, repeats } of pending) {
      const index = this.#indexByTimer.get(timer);
      if (index !== undefined && (repeats || delay <= LONG_TIMER_MS)) counts[index]!++;
    }
    return counts;
  }
}

/** The constructor of Node's class `Timeout` assigns `_repeat`, whichever function has set the timer. */
function installCreationHook(): void {
  isHookInstalled = true;
  Object.defineProperty(internalTimers.Timeout.prototype, '_repeat', {
    get(this: { [REPEAT]?: unknown }) {
      return this[REPEAT];
    },
    set(this: { [REPEAT]?: unknown }, period: unknown) {
      const owner = getCurrentProcess();
      if (owner && this[REPEAT] === undefined) counters.get(owner.host)?.addTimer(this);
      this[REPEAT] = period;
    },
  });
}
