/**
 * The contract of heartbeat patterns: who sends what to whom, and what follows from it. A pattern is a state machine without I/O, so it cannot
 * tell whether its cluster is real.
 */
import type { Ms, OpinionState } from '../../base/model.ts';
import { type ParamFields, type ParamSchema, type ParamValues, paramSchema } from '../../base/util/params.ts';

/** Nodes are numbered from 0. */
export type NodeNumber = number;

/** One node of the cluster, as its pattern sees it. A node that restarts remembers nothing. */
export interface PatternNode {
  readonly self: NodeNumber;
  /** The number of nodes, this one included. */
  readonly size: number;
  /** Time between heartbeats, from the scenario. */
  readonly interval: Ms;
  /** How often this node has restarted. */
  readonly incarnation: number;
  now(): Ms;
  /** Uniform from 0 to 1, from the seed of the trial. */
  random(): number;
  /** Calls back once. Returns a function that cancels it. */
  after(delay: Ms, call: () => void): () => void;
  /** A timer that is set again and again: cheaper than `after`, which makes a new one each time. */
  timer(call: () => void): PatternTimer;
  /**
   * Calls back every interval, for the first time after a random part of it. Delays do not add up. The first such timer with the heartbeat
   * interval keeps the schedule of the trial, so that crashes fall evenly between its calls.
   */
  every(interval: Ms, call: () => void): void;
  /**
   * Sends a message without waiting for it. It may be late or lost.
   * @param payload plain data, which must not be changed afterwards
   * @param bytes of the payload (default: 0), in addition to `heartbeat.bytes` of the scenario
   */
  send(to: NodeNumber, kind: string, payload?: unknown, bytes?: number): void;
  /**
   * Evidence that a peer is alive: detectors take it as a heartbeat. Call it while you handle a message, from that peer or from a node that
   * passes on something new about it.
   * @param beat which heartbeat of the peer it was (default: the next one)
   */
  heard(peer: NodeNumber, beat?: Beat): void;
  /** What this node thinks of a peer from now on. At the start it trusts all of them. */
  think(peer: NodeNumber, state: OpinionState): void;
}

/** Calls back once each time that it is set. */
export interface PatternTimer {
  /** Also moves it, if it is set already. */
  set(delay: Ms): void;
  stop(): void;
}

/** Numbers the heartbeats of a node. `seq` starts again with each incarnation. */
export interface Beat {
  readonly incarnation: number;
  readonly seq: number;
}

/** What a node does with messages, by their kind. */
export type Handlers = Readonly<Record<string, (from: NodeNumber, payload: never) => void>>;

/** The largest cluster that makes sense, and why. */
interface Limit {
  readonly nodes: number;
  readonly why: string;
}

export interface Pattern {
  readonly name: string;
  readonly description: string;
  readonly cite: string;
  readonly params: ParamSchema;
  readonly counts: 'suspect' | 'dead' | undefined;
  readonly most: Limit;
  watches(node: NodeNumber, peer: NodeNumber, size: number, params: Params): boolean;
  allowance?(params: Params, cluster: PatternCluster): Ms;
  create(params: Params, node: PatternNode): Handlers;
}

type Params = Readonly<Record<string, unknown>>;

export type PatternCluster = Pick<PatternNode, 'size' | 'interval'>;

interface Description<S extends ParamFields> {
  /** (default: the name of its file) */
  readonly name?: string;
  /** What it does, in a sentence. */
  readonly description?: string;
  readonly cite?: string;
  readonly params?: S;
  /**
   * For a pattern that calls `think`: the opinion that counts as a detection after a crash, and as a false positive about a live peer.
   * (default: the pattern has no opinions, and detectors judge what nodes hear)
   */
  readonly counts?: 'suspect' | 'dead';
  /** Whether a node should notice the crash of a peer. (default: every node should) */
  watches?(node: NodeNumber, peer: NodeNumber, size: number, params: ParamValues<S>): boolean;
  /**
   * The longest time, in milliseconds, that a node needs to trust a peer again, or to hear from it, once the peer is up and reachable.
   * A suspicion that lasts longer is a false positive. (default: estimated from its periodic timers)
   */
  allowance?(params: ParamValues<S>, cluster: PatternCluster): Ms;
  /** (default: 100,000 nodes; 200 if detectors judge what each node hears of every other) */
  readonly most?: Limit;
  /** Starts a node. Returns what it does with messages. */
  create(params: ParamValues<S>, node: PatternNode): Handlers;
}

/** The kind of application messages. They exist anyway, so they are no cost of the pattern. */
export const APPLICATION = 'application';

export const MOST_MEMBERS = { nodes: 100_000, why: 'more need too much memory' };
export const MOST_PAIRS = {
  nodes: 200,
  why: 'each node hears of every other, and detectors judge each pair',
};

/** Time for a message or a rumour to reach every node. */
export function defaultAllowance({ size, interval }: PatternCluster): Ms {
  return 10 * Math.max(1, Math.log10(size)) * interval;
}

/** Defines a pattern: the default export of every pattern file. */
export function definePattern<const S extends ParamFields>(description: Description<S>): Pattern {
  const { name = '', description: text = '', cite = '', params = {}, counts } = description;
  const defaults = { most: counts ? MOST_MEMBERS : MOST_PAIRS, watches: () => true };
  return {
    ...defaults,
    ...description,
    name,
    description: text,
    cite,
    counts,
    params: paramSchema(params),
  } as Pattern;
}

/** Whether a module's default export comes from `definePattern()`. */
export function isPattern(value: Partial<Pattern> | undefined): value is Pattern {
  return typeof value?.create === 'function' && typeof value.watches === 'function';
}
