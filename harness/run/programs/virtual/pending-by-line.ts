/**
 * Counts the pending timers of a machine by the line that set them, so that one line cannot hide another's
 * leak. The line may be that of a helper, so its timers are also counted by their callers.
 */
import { LONG_TIMER_MS } from '../../../base/event-log.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import type { TrialPlan } from '../../../base/model/trial-plan.ts';
import { listTimerLines } from '../../../base/programs/scheduler-frames.ts';
import { captureProgramCallSite } from '../event-log/call-stack.ts';
import type { VirtualHost } from './network/host.ts';
import { getCurrentProcess, runAsHarness } from './runtime/current.ts';
import { internalTimers } from './runtime/internals.ts';
import type { ListedTimer } from './runtime/timers.ts';

// Looking up a line costs far more than setting a timer. The following limits are judgement calls.
const MIN_FAULTS = 20;
const MAX_LOOKUPS = 20_000;
const MAX_LINES = 100;
const MAX_CALLERS = 200;

const REPEAT = Symbol('repeat');
const counters = new WeakMap<VirtualHost, PendingByLine>();
let isHookInstalled = false;

/** Whether a trial has enough faults to be a test for leaks. */
export function isWorthCountingByLine({ faultEvents }: TrialPlan): boolean {
  return faultEvents.length >= MIN_FAULTS;
}

export class PendingByLine {
  readonly #lines = new Set<string>();
  readonly #groupByCallers = new Map<string, string>();
  readonly #indexByGroup = new Map<string, number>();
  readonly #indexesByTimer = new WeakMap<object, readonly number[]>();
  #lookups = 0;

  constructor(host: VirtualHost) {
    if (!isHookInstalled) installCreationHook();
    counters.set(host, this);
  }

  get #isOverLimit(): boolean {
    return this.#lookups > MAX_LOOKUPS || this.#lines.size > MAX_LINES;
  }

  /** Must be called while the program sets the timer. */
  addTimer(timer: object, delay: Ms): void {
    if (this.#isOverLimit) return;
    this.#lookups++;
    const lines = listTimerLines(runAsHarness(captureProgramCallSite)?.frames ?? []);
    const [line = 'unknown'] = lines;
    const callers = lines.join(' ');
    this.#lines.add(line);
    // Callers of a line count together if their first timers have the same delay, because one caller may take
    // over the other's timers.
    if (!this.#groupByCallers.has(callers) && this.#groupByCallers.size < MAX_CALLERS)
      this.#groupByCallers.set(callers, `${line} ${delay}`);
    const groups = [line, this.#groupByCallers.get(callers)].filter((group) => group !== undefined);
    this.#indexesByTimer.set(
      timer,
      groups.map((group) => this.#getIndex(group)),
    );
  }

  #getIndex(group: string): number {
    const index = this.#indexByGroup.getOrInsert(group, this.#indexByGroup.size);
    return index;
  }

  /**
   * Counts the pending timers of each group, in the order in which the groups first set a timer. Returns
   * undefined if there were too many timers or lines to look up.
   */
  count(pending: readonly ListedTimer[]): number[] | undefined {
    if (this.#isOverLimit) return undefined;
    const counts = new Array<number>(this.#indexByGroup.size).fill(0);
    for (const { timer, delay, repeats } of pending) {
      if (!repeats && delay > LONG_TIMER_MS) continue;
      for (const index of this.#indexesByTimer.get(timer) ?? []) counts[index]!++;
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
    set(this: { [REPEAT]?: unknown; readonly _idleTimeout: Ms }, period: unknown) {
      const owner = getCurrentProcess();
      if (owner && this[REPEAT] === undefined) counters.get(owner.host)?.addTimer(this, this._idleTimeout);
      this[REPEAT] = period;
    },
  });
}
