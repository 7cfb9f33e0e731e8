/**
 * A *rehearsal* runs an observer on a scripted network, without the faults and records of a trial. It takes the
 * place of the probes that read a detector's deadlines. Its methods must be called within `hostTurns`.
 */
import type { Ms, NodeId } from '../../base/model/cluster.ts';
import { Rng } from '../../base/stats/random.ts';
import type { ObserverSubject, Opinion } from './host.ts';
import { ObserverStore } from './store.ts';
import { VirtualObserver, type VirtualObserverOptions } from './virtual-observer.ts';

/** The time that a heartbeat, or a ping with its reply, takes on a perfect network. */
export const CALM_DELAY_MS: Ms = 0.5;

/** Returns the time that a heartbeat or a round trip takes if it starts at `now`, or undefined if it is lost. */
export type ScriptedNetwork = (peer: NodeId, now: Ms) => Ms | undefined;

export interface RehearsalOptions extends Partial<Omit<VirtualObserverOptions, 'peers' | 'store'>> {
  readonly peers: readonly NodeId[];
  /** Decides the phase of the heartbeats. */
  readonly seed: number;
  /** Decides the observer's own random numbers (default: `seed`). */
  readonly randomSeed?: number;
  /** The uptime at which the observer starts (default: 0). */
  readonly startAt?: Ms;
}

export interface OpinionRecord {
  readonly at: Ms;
  readonly peer: NodeId;
  readonly opinion: Opinion;
}

interface Message {
  readonly at: Ms;
  readonly peer: NodeId;
  readonly delay: Ms;
  readonly kind: 'heartbeat' | 'reply';
  /** The sequence number of a heartbeat, or the ID of a ping. */
  readonly number: number;
}

export function listRehearsedPeers(count: number): NodeId[] {
  return Array.from({ length: count }, (_, i) => `n${i + 1}`);
}

export class Rehearsal {
  readonly observer: VirtualObserver;
  readonly peers: readonly NodeId[];
  readonly interval: Ms;
  now: Ms;
  network: ScriptedNetwork = () => CALM_DELAY_MS;
  /** Set once the observer has failed. Nothing happens after that. */
  failure: { readonly error: unknown } | undefined;
  readonly changes: OpinionRecord[] = [];
  /** The arrival of each peer's latest heartbeat or reply. */
  readonly heardAt = new Map<NodeId, Ms>();
  pingCount = 0;
  readonly #firstHeartbeatAt: Ms;
  /** The peers take turns, at equal distances. */
  #sentHeartbeats = 0;
  /** In the order of arrival. */
  readonly #inFlight: Message[] = [];

  constructor(subject: ObserverSubject, options: RehearsalOptions) {
    const { peers, seed, randomSeed = seed, startAt = 0, timeOfDay = 0 } = options;
    const random = new Rng(randomSeed, 'rehearsal', 'observer');
    this.peers = peers;
    this.interval = subject.interval;
    this.now = startAt;
    this.#firstHeartbeatAt = startAt + (new Rng(seed, 'rehearsal').float() * subject.interval) / peers.length;
    this.observer = new VirtualObserver(
      subject,
      { ...options, timeOfDay, store: new ObserverStore() },
      {
        random: () => random.float(),
        think: (peer, opinion) => void this.changes.push({ at: this.now, peer, opinion }),
        sendPing: (peer, id) => {
          this.pingCount++;
          this.#send(peer, 'reply', id);
        },
        fail: (error) => {
          this.failure = { error };
        },
      },
    );
    this.observer.start(startAt);
  }

  isTrusted(peer: NodeId): boolean {
    return this.observer.opinions.get(peer) === 'trust';
  }

  /** Cuts off some peers, and lets all others be heard at once. */
  silence(...peers: readonly NodeId[]): void {
    this.network = (peer) => (peers.includes(peer) ? undefined : CALM_DELAY_MS);
  }

  /** Runs for `time`, or until `isDone`. Returns whether it is done. */
  run(time: Ms, isDone: () => boolean = () => false): boolean {
    const { observer, peers } = this;
    const end = this.now + time;
    const spacing = observer.takesHeartbeats ? this.interval / peers.length : Number.POSITIVE_INFINITY;
    while (!this.failure) {
      if (isDone()) return true;
      const sendAt = this.#firstHeartbeatAt + (this.#sentHeartbeats + 1) * spacing;
      const arrival = this.#inFlight.length > 0 ? this.#inFlight[0]!.at : Number.POSITIVE_INFINITY;
      const next = Math.min(sendAt, arrival, observer.nextExpiry);
      this.now = Math.max(this.now, Math.min(next, end));
      if (next > end) break;
      if (next === arrival) this.#deliver(this.#inFlight.shift()!);
      else if (next === sendAt) this.#sendHeartbeat();
      else observer.fireDue(this.now);
    }
    return false;
  }

  /** Runs until no message is on its way, so that a trial can take over the observer. */
  drain(): void {
    this.run(this.interval, () => this.#inFlight.length === 0);
  }

  #sendHeartbeat(): void {
    const { peers } = this;
    const turn = this.#sentHeartbeats++;
    this.#send(peers[turn % peers.length]!, 'heartbeat', Math.floor(turn / peers.length));
  }

  #send(peer: NodeId, kind: Message['kind'], number: number): void {
    const delay = this.network(peer, this.now);
    if (delay === undefined) return;
    const inFlight = this.#inFlight;
    const message = { at: this.now + delay, peer, delay, kind, number };
    let index = inFlight.length;
    for (; index > 0 && inFlight[index - 1]!.at > message.at; index--) inFlight[index] = inFlight[index - 1]!;
    inFlight[index] = message;
  }

  #deliver({ peer, delay, kind, number }: Message): void {
    this.heardAt.set(peer, this.now);
    if (kind === 'reply') this.observer.reply(this.now, peer, number);
    else this.observer.heartbeat(this.now, peer, { seq: number, incarnation: 0, delay });
  }
}
