/** What lies between a user's observer and its node. Live trials, simulations and rehearsals share it. */
import type { DetectorDefinition } from '../../base/detector.ts';
import type { Ms, NodeId } from '../../base/model/cluster.ts';
import type { ObserverStore } from './store.ts';

export type Opinion = 'trust' | 'suspect';

/** One configuration of an `observer`, or of a `monitor` that runs as one. */
export interface ObserverSubject {
  readonly definition: Pick<DetectorDefinition, 'observer' | 'monitor'>;
  readonly params: Record<string, unknown>;
  readonly interval: Ms;
  /** Set if each heartbeat is the reply to a ping of flatline. */
  readonly roundTrip?: true | undefined;
}

/** How an observer acts on its trial. */
export interface ObserverOutput {
  think(peer: NodeId, opinion: Opinion): void;
  sendPing(peer: NodeId, id: number): void;
}

export interface ArrivedHeartbeat {
  readonly seq: number;
  readonly incarnation: number;
  /** The arrival by the observer's clock, less the send time by the sender's. */
  readonly delay: Ms;
}

/** One life of an observer, as its node sees it. */
export interface RunningObserver {
  heartbeat(peer: NodeId, heartbeat: ArrivedHeartbeat): void;
  reply(peer: NodeId, id: number): void;
}

/** The timers and promises of one instance of a monitor. */
export interface InstanceScope {
  /** Gives the scope all that the current turn starts from now on. */
  enter(): void;
  /** Whether the code that is running belongs to another scope. */
  readonly isForeign: boolean;
  close(): void;
}

/** Runs the code of one life of an observer, with real or virtual timers. */
export interface ObserverProcess {
  /** Whether the observer may act at this moment. */
  admits(): boolean;
  fail(error: unknown): void;
  /** @param poll reads an opinion that the instance's timers may have changed */
  openScope(poll: () => void): InstanceScope;
}

export interface ObserverHost extends ObserverOutput {
  readonly peers: readonly NodeId[];
  readonly store: ObserverStore;
  readonly process: ObserverProcess;
}

/** Polling delays an opinion by 1% of an interval on average. */
const POLLS_PER_INTERVAL = 50;
const MIN_POLL_PERIOD_MS: Ms = 2;

export function getPollPeriod(interval: Ms): Ms {
  return Math.max(MIN_POLL_PERIOD_MS, interval / POLLS_PER_INTERVAL);
}

export function readPolledOpinion(answer: unknown): Opinion {
  if (answer instanceof Promise)
    throw new TypeError('isSuspected() must not be async: call suspect() and trust() instead');
  return answer ? 'suspect' : 'trust';
}
