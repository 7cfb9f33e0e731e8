/**
 * The interface that heartbeat protocols implement: which node sends what to whom, and what the receiver
 * concludes. A protocol is a state machine without I/O, so the same code runs in live and simulated clusters.
 */
import type { Ms, OpinionState } from '../../base/model/cluster.ts';
import {
  buildParamSchema,
  type ParamFields,
  type ParamSchema,
  type ParamValues,
} from '../../base/util/params.ts';

/** A node's index in the cluster, starting at 0. */
export type NodeNumber = number;

/** The interface through which a protocol controls one node. A node loses all state when it restarts. */
export interface PatternNode {
  /** This node's number. Nodes are numbered from 0. */
  readonly self: NodeNumber;
  /** The number of nodes in the cluster, including this node. */
  readonly size: number;
  /** The heartbeat interval. */
  readonly interval: Ms;
  /** The number of times that this node has restarted. */
  readonly incarnation: number;
  /** Returns the current time. */
  now(): Ms;
  /** Returns a uniform random number from 0 to 1, derived from the trial's seed. */
  random(): number;
  /** Calls `call` once after `delay`. Returns a function that cancels the timer. */
  after(delay: Ms, call: () => void): () => void;
  /**
   * Creates a reusable timer with `set(delay)` and `stop()`. It is cheaper than calling `after` repeatedly.
   */
  timer(call: () => void): PatternTimer;
  /**
   * Calls `call` periodically, without drift. The first call comes after a random fraction of `interval`. The
   * first timer that uses the heartbeat interval follows the trial's schedule, so that crashes are spread
   * evenly between its calls.
   */
  every(interval: Ms, call: () => void): void;
  /**
   * Sends a message asynchronously. The message may be delayed or lost.
   * @param payload plain data, which you must not modify afterwards
   * @param bytes the payload size, which is added to the scenario's `heartbeat.bytes` (default: 0)
   */
  send(to: NodeNumber, kind: string, payload?: unknown, bytes?: number): void;
  /**
   * Reports a heartbeat from `peer` to the detectors. Call it from a message handler, for a message from that
   * peer or for fresh news about that peer.
   * @param beat identifies the heartbeat (default: the peer's next heartbeat)
   */
  heard(peer: NodeNumber, beat?: HeartbeatId): void;
  /**
   * Sets this node's view of `peer` to `trust`, `suspect` or `dead`. A node starts by trusting every peer.
   */
  think(peer: NodeNumber, state: OpinionState): void;
}

/** A reusable one-shot timer, which fires once each time that it is set. */
export interface PatternTimer {
  /** Starts the timer, or reschedules it if it is already running. */
  set(delay: Ms): void;
  stop(): void;
}

/** Identifies one heartbeat of a node. `seq` restarts with each incarnation. */
export interface HeartbeatId {
  readonly incarnation: number;
  readonly seq: number;
}

/** A node's message handlers, by message kind. */
export type Handlers = Readonly<Record<string, (from: NodeNumber, payload: never) => void>>;

/** The largest cluster that a protocol supports, and the reason for the limit. */
interface Limit {
  readonly nodes: number;
  readonly why: string;
}

/** A protocol with all defaults filled in, as returned by `definePattern()`. */
export interface Pattern {
  /** The protocol's name in results. Empty if the file name is used. */
  readonly name: string;
  /** One sentence that describes the protocol. May be empty. */
  readonly description: string;
  /** The paper or source file that the protocol implements. May be empty. */
  readonly cite: string;
  /** The zod schema of the parameters. */
  readonly params: ParamSchema;
  /** The state that is scored as a suspicion. Undefined if detectors evaluate the heartbeats. */
  readonly counts: 'suspect' | 'dead' | undefined;
  /** The largest supported cluster, and the reason for the limit. */
  readonly most: Limit;
  /** Whether `node` is expected to detect a crash of `peer`. */
  watches(node: NodeNumber, peer: NodeNumber, size: number, params: Params): boolean;
  /** Returns the longest time that a node needs to trust or hear from a peer that is back. */
  allowance?(params: Params, cluster: ClusterSizeAndInterval): Ms;
  /** Starts a node, and returns its message handlers. */
  create(params: Params, node: PatternNode): Handlers;
}

type Params = Readonly<Record<string, unknown>>;

export type ClusterSizeAndInterval = Pick<PatternNode, 'size' | 'interval'>;

interface Description<S extends ParamFields> {
  /** The protocol's name in results (default: the file name). */
  readonly name?: string;
  /** One sentence that describes the protocol. */
  readonly description?: string;
  /** The paper or source file that the protocol implements. */
  readonly cite?: string;
  /** The protocol's parameters, each with a default value or a zod schema (default: none). */
  readonly params?: S;
  /**
   * For a protocol that calls `think`: the state that is scored as a suspicion (default: the protocol
   * suspects no peer itself, and detectors evaluate the heartbeats).
   */
  readonly counts?: 'suspect' | 'dead';
  /**
   * Whether `node` is expected to detect a crash of `peer` (default: every node monitors every other node).
   */
  watches?(node: NodeNumber, peer: NodeNumber, size: number, params: ParamValues<S>): boolean;
  /**
   * Returns the longest time, in milliseconds, that a node needs to trust or hear from a peer that is back. A
   * suspicion that lasts longer is a false positive (default: estimated from the protocol's periodic timers).
   */
  allowance?(params: ParamValues<S>, cluster: ClusterSizeAndInterval): Ms;
  /**
   * The largest supported cluster, and the reason for the limit (default: 100,000 nodes with `counts`,
   * otherwise 200).
   */
  readonly most?: Limit;
  /** Starts a node, and returns its message handlers. */
  create(params: ParamValues<S>, node: PatternNode): Handlers;
}

/**
 * The message kind of application traffic. An application sends these messages anyway, so they do not count
 * as the protocol's overhead.
 */
export const APPLICATION_MESSAGE_KIND = 'application';

/** The default maximum cluster size for a protocol that decides by itself whom to suspect, as SWIM does. */
export const MEMBERSHIP_NODE_LIMIT = { nodes: 100_000, why: 'larger clusters need too much memory' };
/**
 * The default maximum cluster size for a protocol that only delivers heartbeats to detectors, as `push` does.
 */
export const ALL_PAIRS_NODE_LIMIT = {
  nodes: 200,
  why: 'detectors run for every pair of nodes',
};

/**
 * Returns the time allowed for a message or a gossiped update to reach every node: 10 intervals, multiplied
 * by log10(size) above ten nodes. The factor of 10 is a judgement call: a smaller one would count more slow
 * recoveries as false positives.
 */
export function defaultAllowance({ size, interval }: ClusterSizeAndInterval): Ms {
  return 10 * Math.max(1, Math.log10(size)) * interval;
}

/**
 * Defines a protocol for `--pattern`. Make the result the default export of its file.
 *
 * @example
 * // A ring: each node sends heartbeats to the next one.
 * export default definePattern({
 *   watches: (observer, peer, size) => (peer + 1) % size === observer,
 *   create(_, node) {
 *     node.every(node.interval, () => node.send((node.self + 1) % node.size, 'heartbeat'));
 *     return { heartbeat: (from) => node.heard(from) };
 *   },
 * });
 */
export function definePattern<const S extends ParamFields>(description: Description<S>): Pattern {
  const { name = '', description: text = '', cite = '', params = {}, counts } = description;
  const defaults = { most: counts ? MEMBERSHIP_NODE_LIMIT : ALL_PAIRS_NODE_LIMIT, watches: () => true };
  return {
    ...defaults,
    ...description,
    name,
    description: text,
    cite,
    counts,
    params: buildParamSchema(params),
  } as Pattern;
}

/** Whether a module's default export comes from `definePattern()`. */
export function isPattern(value: Partial<Pattern> | undefined): value is Pattern {
  return typeof value?.create === 'function' && typeof value.watches === 'function';
}
