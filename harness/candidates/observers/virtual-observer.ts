/**
 * Runs one life of an observer in virtual time. A *turn* is one heartbeat, reply or timer, with all the ticks and
 * promises that follow from it. A turn is synchronous, so no other code can see its clocks.
 */

import { setImmediate } from 'node:timers';
import { detectorClock, type WallClock } from '../../base/detector-clock.ts';
import type { Ms, NodeId } from '../../base/model/cluster.ts';
import type { TrialPlan } from '../../base/model/trial-plan.ts';
import { runUserCode } from '../../base/side-effects/contain.ts';
import { findCodeOwner } from '../../base/side-effects/owner.ts';
import type { RecordedTrial } from '../../trace/trace.ts';
import { installDeferredWorkStandIns, setTurn, type Turn } from '../clock/deferred-work.ts';
import { keepStandIns } from '../clock/lease.ts';
import { activateTimers, enterTrialTime, leaveTrialTime } from '../clock/stand-ins.ts';
import { createTimerLeakError, TimerQueue, type VirtualTimer } from '../clock/timers.ts';
import { MAX_PENDING_TIMERS_PER_PEER } from '../monitors/instance.ts';
import { DetectorRefusal, refuseSharedState } from '../monitors/refusal.ts';
import type {
  ArrivedHeartbeat,
  InstanceScope,
  ObserverOutput,
  ObserverProcess,
  ObserverSubject,
  Opinion,
} from './host.ts';
import { type StartedObserver, startObserver } from './start.ts';
import type { ObserverStore } from './store.ts';

/** What Node.js runs after each timer. It does nothing within a microtask, which is why `hostTurns` exists. */
const runTicksAndPromises = Reflect.get(process, '_tickCallback') as () => void;

/** Half a gigabyte of timers. */
const MAX_PENDING_TIMERS = 2_000_000;
/**
 * Too many timers for each peer are a leak only if they stay this long. A prober that catches up on missed rounds
 * sets thousands of timeouts at once, and they expire. A judgement call.
 */
const MAX_TIMER_BURST_INTERVALS = 1000;

let running: VirtualObserver | undefined;

/** Calls `run`, which may call the methods of any `VirtualObserver`. */
export function hostTurns<T>(run: () => T): Promise<T> {
  const outerOwner = findCodeOwner();
  const onFatal = (error: unknown): void => (running ? running.fail(error) : outerOwner?.onFatal(error));
  return new Promise((resolve) => {
    setImmediate(() => {
      installDeferredWorkStandIns();
      resolve(Promise.try(() => runUserCode(onFatal, () => keepStandIns(run))));
    });
  });
}

/** What differs between the rehearsals and trials that one observer can take part in. */
export interface VirtualSurroundings extends ObserverOutput {
  readonly wall?: WallClock | undefined;
  random(): number;
  /** Called once, for an error that would have ended a real process. */
  fail(error: unknown): void;
}

export interface VirtualObserverOptions {
  readonly peers: readonly NodeId[];
  readonly store: ObserverStore;
  /** What `Date` shows at time 0, since midnight UTC. */
  readonly timeOfDay: Ms;
  readonly earlyTimers?: boolean | undefined;
  /** Leaves ticks and promises waiting, as a replay does (default: false). */
  readonly skipsDeferredWork?: boolean | undefined;
}

/** Simulates a trial in which each of these nodes starts with an observer that has a past. */
export type OldTrialSimulator = (
  plan: TrialPlan,
  observers: ReadonlyMap<NodeId, VirtualObserver>,
) => Promise<RecordedTrial>;

interface Scope {
  readonly poll: () => void;
  isClosed: boolean;
}

export class VirtualObserver implements Turn, ObserverProcess {
  surroundings: VirtualSurroundings;
  readonly timers: TimerQueue;
  /** The latest opinion of each peer that has one. */
  readonly opinions = new Map<NodeId, Opinion>();
  readonly #subject: ObserverSubject;
  readonly #options: VirtualObserverOptions;
  #started: StartedObserver | undefined;
  #hasFailed = false;
  /** Since when the timers have been over the limit for each peer. */
  #excessSince: Ms | undefined;

  constructor(subject: ObserverSubject, options: VirtualObserverOptions, surroundings: VirtualSurroundings) {
    this.timers = new TimerQueue(0, { maxPending: MAX_PENDING_TIMERS, firesEarly: options.earlyTimers });
    this.surroundings = surroundings;
    this.#subject = subject;
    this.#options = options;
  }

  get takesHeartbeats(): boolean {
    return this.#started?.takesHeartbeats ?? false;
  }

  /** When `fireDue` must be called next. */
  get nextExpiry(): Ms {
    return this.#hasFailed ? Number.POSITIVE_INFINITY : this.timers.nextExpiry;
  }

  start(now: Ms): void {
    this.#runTurn(now, this.#start, undefined, undefined);
  }

  heartbeat(now: Ms, peer: NodeId, heartbeat: ArrivedHeartbeat): void {
    this.#runTurn(now, this.#hear, peer, heartbeat);
  }

  reply(now: Ms, peer: NodeId, id: number): void {
    this.#runTurn(now, this.#hearReply, peer, id);
  }

  /** Fires the timers that are due, each in a turn of its own. */
  fireDue(now: Ms): void {
    const { timers } = this;
    timers.now = Math.max(timers.now, now);
    for (let timer = timers.takeDue(); timer && !this.#hasFailed; timer = timers.takeDue())
      if (!(timer.owner as Scope | undefined)?.isClosed) this.#runTurn(now, this.#fire, timer, undefined);
  }

  /** Runs the ticks and promises that `skipsDeferredWork` has left waiting, while they can do no harm. */
  discard(): void {
    this.#hasFailed = true;
    this.#enter();
    runTicksAndPromises();
    this.#leave();
  }

  admits(): boolean {
    if (running === this) return !this.#hasFailed;
    if (running) running.fail(refuseSharedState());
    else this.refuseRealWork('something outside the simulation');
    return false;
  }

  openScope(poll: () => void): InstanceScope {
    const { timers } = this;
    const scope: Scope = { poll, isClosed: false };
    return {
      enter() {
        timers.owner = scope;
      },
      get isForeign() {
        return timers.owner !== scope;
      },
      close() {
        scope.isClosed = true;
      },
    };
  }

  random(): number {
    return this.surroundings.random();
  }

  refuseRealWork(kind: string): void {
    this.fail(
      new DetectorRefusal(
        `the detector waits for ${kind}, which cannot run in virtual time`,
        'give the class `store` in place of its database and `ping` in place of its requests, or test it as a program with --system (docs/clusters.md)',
      ),
    );
  }

  fail(error: unknown): void {
    if (this.#hasFailed) return;
    this.#hasFailed = true;
    this.surroundings.fail(error);
  }

  #start(): void {
    const { peers, store } = this.#options;
    this.#started = startObserver(this.#subject, {
      peers,
      store,
      process: this,
      think: (peer, opinion) => {
        this.opinions.set(peer, opinion);
        this.surroundings.think(peer, opinion);
      },
      sendPing: (peer, id) => this.surroundings.sendPing(peer, id),
    });
  }

  #hear(peer: NodeId, heartbeat: ArrivedHeartbeat): void {
    this.#started?.heartbeat(peer, heartbeat);
  }

  #hearReply(peer: NodeId, id: number): void {
    this.#started?.reply(peer, id);
  }

  #fire(timer: VirtualTimer): void {
    this.timers.owner = timer.owner;
    this.timers.fire(timer);
  }

  /** Takes a method with its arguments, because a closure for each turn would be a tenth of its cost. */
  #runTurn<A, B>(now: Ms, call: (this: VirtualObserver, a: A, b: B) => void, a: A, b: B): void {
    if (this.#hasFailed) return;
    const { timers } = this;
    timers.now = Math.max(timers.now, now);
    this.#enter();
    try {
      call.call(this, a, b);
    } catch (error) {
      this.fail(error);
    }
    try {
      if (!this.#options.skipsDeferredWork) runTicksAndPromises();
      if (!this.#hasFailed) (timers.owner as Scope | undefined)?.poll();
    } catch (error) {
      this.fail(error);
    }
    this.#leave();
    this.#failIfTimersLeak();
  }

  #failIfTimersLeak(): void {
    const { size, now } = this.timers;
    const limit = MAX_PENDING_TIMERS_PER_PEER * this.#options.peers.length;
    this.#excessSince = size > limit ? (this.#excessSince ?? now) : undefined;
    if (now - (this.#excessSince ?? now) > MAX_TIMER_BURST_INTERVALS * this.#subject.interval)
      this.fail(createTimerLeakError(limit));
  }

  #enter(): void {
    enterTrialTime(this.timers.now, this.#options.timeOfDay);
    activateTimers(this.timers);
    detectorClock.wall = this.surroundings.wall;
    running = this;
    setTurn(this);
  }

  #leave(): void {
    setTurn(undefined);
    running = undefined;
    detectorClock.wall = undefined;
    this.timers.owner = undefined;
    leaveTrialTime(false);
  }
}
