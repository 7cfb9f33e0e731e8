/** Bounds the time that a replay spends on call sites. Capturing one takes about 0.1 ms. */
import type { LoggedCallSite } from '../../../base/event-log.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import type { ObservedCall } from '../event-log/program-probe.ts';

// The following numbers are judgement calls.
const MAX_CAPTURES_PER_INSTANT = 1000;
/** A prime, so that the samples do not keep step with a loop of the program. */
const SAMPLING_PERIOD = 53;
/** A healthy heartbeat needs minutes to make so many calls. */
const MAX_CAPTURES_WITHOUT_REUSE = 2000;
const MAX_ROUTINES = 10_000;

/** Serves one process. It only samples a flood of calls at one instant, and reuses the sites of routines. */
export class CallSiteSampler {
  readonly #capture: () => LoggedCallSite | undefined;
  readonly #sitesByRoutine = new Map<string, LoggedCallSite>();
  #captures = 0;
  #instant: Ms | undefined;
  #callsAtInstant = 0;

  constructor(capture: () => LoggedCallSite | undefined) {
    this.#capture = capture;
  }

  findSite(now: Ms, call?: ObservedCall): LoggedCallSite | 'unknown' | undefined {
    const routine = call && this.#captures > MAX_CAPTURES_WITHOUT_REUSE ? nameRoutine(call) : undefined;
    const known = routine === undefined ? undefined : this.#sitesByRoutine.get(routine);
    if (known) return known;

    this.#callsAtInstant = now === this.#instant ? this.#callsAtInstant + 1 : 1;
    this.#instant = now;
    const isFlood = this.#callsAtInstant > MAX_CAPTURES_PER_INSTANT;
    if (isFlood && this.#callsAtInstant % SAMPLING_PERIOD !== 0) return 'unknown';

    this.#captures++;
    const site = this.#capture();
    if (this.#sitesByRoutine.size >= MAX_ROUTINES) this.#sitesByRoutine.clear();
    if (routine !== undefined && site) this.#sitesByRoutine.set(routine, site);
    return site;
  }
}

/** A routine is a write of one size, or a refresh of one timer, that the same timer or input repeats. */
function nameRoutine({ action, trigger }: ObservedCall): string | undefined {
  if (!trigger) return undefined;
  const cause = trigger.kind === 'timer' ? `timer ${trigger.timer}` : `input ${trigger.ports}`;
  if (action.kind === 'write') return `${cause} writes ${action.bytes}`;
  return action.kind === 'timer-refreshed' ? `${cause} refreshes ${action.timer}` : undefined;
}
