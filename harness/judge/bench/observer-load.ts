/**
 * Runs a monitor or an observer with many peers in virtual time, with as little work and memory of flatline as
 * possible. Its constructor and methods must be called within `hostTurns`.
 */
import type { Ms, NodeId } from '../../base/model/cluster.ts';
import type { ObserverContext } from '../../base/observer.ts';
import type { ObserverSubject } from '../../candidates/observers/host.ts';
import { CALM_DELAY_MS, listRehearsedPeers } from '../../candidates/observers/rehearsal.ts';
import { ObserverStore } from '../../candidates/observers/store.ts';
import { VirtualObserver } from '../../candidates/observers/virtual-observer.ts';

/** One heartbeat in this many is lost. */
const LOSS_PERIOD = 100;
/** The host allows timers in proportion to its own peers, which stand for no real ones. */
const HOST_PEERS = listRehearsedPeers(200);
/** A real clock shows fractions, which V8 stores on the heap. Whole numbers would cost nothing. */
const START_MS: Ms = 0.125;

const ignore = (): void => undefined;

/** Calls one turn of the observer, as a stopwatch may. */
export type TurnRunner = (turn: () => void) => void;

export class ObserverLoad {
  /** The heartbeats and replies that the detector has got. */
  messages = 0;
  readonly #host: VirtualObserver;
  readonly #peers: readonly NodeId[];
  readonly #interval: Ms;
  #hear: ((peer: number, seq: number) => unknown) | undefined;
  #replies: (() => void)[] = [];
  /** What the next turn of the host does. */
  #deliver: () => void = ignore;
  #seq = 0;
  #failure: { readonly error: unknown } | undefined;

  constructor(subject: ObserverSubject, peers: readonly NodeId[]) {
    this.#peers = peers;
    this.#interval = subject.interval;
    const observer = () => {
      this.#start(subject);
      return { heartbeat: () => this.#deliver() };
    };
    const fail = (error: unknown): void => {
      this.#failure = { error };
    };
    this.#host = new VirtualObserver(
      { ...subject, definition: { observer } },
      { peers: HOST_PEERS, store: new ObserverStore(), timeOfDay: 0 },
      { think: ignore, sendPing: ignore, random: () => 0.5, fail },
    );
    this.#host.start(START_MS);
  }

  /** The longest delay among the pending timers, such as the period of a sweep. */
  findLongestDelay(): Ms {
    return this.#host.timers.collectPending().reduce((longest, { delay }) => Math.max(longest, delay), 0);
  }

  /** @param runTurn if given, each message has a turn of its own, and does not share one with all others */
  advance(intervals: number, runTurn?: TurnRunner): void {
    const host = this.#host;
    for (let done = 0; done < intervals; done++) {
      const seq = this.#seq++;
      const end = START_MS + (seq + 1) * this.#interval;
      if (this.#hear) this.#send(this.#peers.length, (peer) => this.#beat(peer, seq), runTurn);
      while (host.timers.now < end && !this.#failure) {
        const replies = this.#replies;
        const now = Math.min(
          end,
          host.nextExpiry,
          replies.length > 0 ? host.timers.now + CALM_DELAY_MS : end,
        );
        if (replies.length > 0) this.#replies = [];
        if (runTurn) runTurn(() => host.fireDue(now));
        else host.fireDue(now);
        this.messages += replies.length;
        if (replies.length > 0) this.#send(replies.length, (index) => replies[index]!(), runTurn);
      }
      if (this.#failure) throw this.#failure.error;
    }
  }

  #beat(peer: number, seq: number): void {
    if ((seq + peer) % LOSS_PERIOD === LOSS_PERIOD - 1) return;
    this.messages++;
    this.#hear!(peer, seq);
  }

  #send(count: number, deliver: (index: number) => void, runTurn: TurnRunner | undefined): void {
    const host = this.#host;
    const turn = (from: number, until: number): void => {
      this.#deliver = () => {
        for (let index = from; index < until; index++) deliver(index);
      };
      host.heartbeat(host.timers.now, HOST_PEERS[0]!, { seq: 0, incarnation: 0, delay: 0 });
    };
    if (!runTurn) turn(0, count);
    else for (let index = 0; index < count; index++) runTurn(() => turn(index, index + 1));
  }

  #start({ definition, params, interval }: ObserverSubject): void {
    const peers = this.#peers;
    const reports = { interval, suspect: ignore, trust: ignore };
    if (!definition.observer) {
      const monitors = peers.map(() => definition.monitor!(params, reports));
      this.#hear = (peer, seq) => {
        const at = START_MS + seq * interval;
        monitors[peer]!.heartbeat(at, seq, at);
      };
      return;
    }
    const ping: ObserverContext['ping'] = () => new Promise((resolve) => this.#replies.push(resolve));
    const observer = definition.observer(params, { ...reports, peers, ping, store: new ObserverStore() });
    if (observer?.heartbeat) this.#hear = (peer) => observer.heartbeat!(peers[peer]!);
  }
}
