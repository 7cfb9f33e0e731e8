/**
 * Records what one process of the user's program does, and in which callback. It runs inside that process.
 */
import type { LoggedCallSite, ObservedAction } from '../../../base/event-log.ts';
import type { Ms } from '../../../base/model/cluster.ts';

/** The ports of a socket, by which the recorder finds its connection. */
export type SocketPorts = readonly number[];

export type ObservedTrigger =
  | { readonly kind: 'timer'; readonly timer: number }
  | { readonly kind: 'input'; readonly ports: SocketPorts };

/** A failed attempt to connect that only the program can see, because nothing listened. */
interface RefusedAttempt {
  readonly kind: 'refused';
  readonly code: string;
}

/** The kernel has given an open connection up, which no packet shows. */
interface TimedOutConnection {
  readonly kind: 'timed-out';
}

/** The moment at which a program has begun to connect. A busy link may hear of the attempt much later. */
interface BegunAttempt {
  readonly kind: 'connecting';
}

export interface ProgramObservation {
  readonly at: Ms;
  readonly action: ObservedAction | RefusedAttempt | TimedOutConnection | BegunAttempt;
  readonly ports?: SocketPorts | undefined;
  readonly site?: LoggedCallSite | undefined;
  readonly trigger?: ObservedTrigger | undefined;
}

export interface ObservedCall {
  readonly action: ObservedAction;
  readonly trigger: ObservedTrigger | undefined;
}

/** What differs between a real process and one in virtual time. */
interface ProbeHost {
  /** The time on the clock that all processes of the trial share. */
  now(): Ms;
  /** How long the event loop has waited for events so far. Absent in virtual time, where callbacks take none. */
  readIdleTime?(): Ms;
  /** Returns `unknown` if looking would slow the program down too much. */
  captureCallSite(call?: ObservedCall): LoggedCallSite | 'unknown' | undefined;
  emit(observation: ProgramObservation): void;
}

/**
 * The probe cannot see the start of every callback, such as that of a file operation. So a trigger counts
 * only for this long, which is more than a callback and its promises usually take. A judgement call. It counts
 * for longer while the event loop has not waited, because a busy host can stop a process in a callback.
 */
const MAX_TRIGGER_AGE_MS: Ms = 25;

export class ProgramProbe {
  /** The timers of the program that are waiting to fire. */
  pendingTimers = 0;
  /** How many of them repeat. */
  pendingIntervals = 0;
  readonly #host: ProbeHost;
  #timerCount = 0;
  #trigger: ObservedTrigger | undefined;
  #triggeredAt: Ms = 0;
  #idleTimeAtTrigger: Ms | undefined;
  #hasReadWallClock = false;

  constructor(host: ProbeHost) {
    this.#host = host;
  }

  /** The callback that is running. */
  get trigger(): ObservedTrigger | undefined {
    if (this.#host.now() - this.#triggeredAt <= MAX_TRIGGER_AGE_MS) return this.#trigger;
    const idleTime = this.#host.readIdleTime?.();
    return idleTime !== undefined && idleTime === this.#idleTimeAtTrigger ? this.#trigger : undefined;
  }

  beginCallback(trigger: ObservedTrigger | undefined): void {
    if (trigger !== this.#trigger) this.#hasReadWallClock = false;
    this.#trigger = trigger;
    this.#triggeredAt = this.#host.now();
    this.#idleTimeAtTrigger = this.#host.readIdleTime?.();
  }

  /** Records an action whose call site does not matter. */
  record(action: ProgramObservation['action'], ports?: SocketPorts, site?: LoggedCallSite): void {
    this.#host.emit({ at: this.#host.now(), action, ports, site, trigger: this.trigger });
  }

  /** Records an action with the line that called it. */
  recordCall(action: ObservedAction, ports?: SocketPorts): void {
    const site = this.#host.captureCallSite({ action, trigger: this.trigger });
    this.record(action, ports, site === 'unknown' ? undefined : site);
  }

  /** Returns the number of the timer, or undefined if Node.js or flatline has set it for its own use. */
  recordNewTimer(
    timer: Omit<Extract<ObservedAction, { kind: 'timer-set' }>, 'kind' | 'timer'>,
  ): number | undefined {
    const site = this.#host.captureCallSite();
    if (!site) return undefined;
    const action = { kind: 'timer-set', timer: ++this.#timerCount, ...timer } as const;
    this.record(action, undefined, site === 'unknown' ? undefined : site);
    return action.timer;
  }

  recordWallClockRead(): void {
    if (this.#hasReadWallClock || !this.trigger) return;
    const site = this.#host.captureCallSite();
    if (!site) return;
    this.#hasReadWallClock = true;
    this.record({ kind: 'wall-clock-read' }, undefined, site === 'unknown' ? undefined : site);
  }
}
