/** The interface through which faults act on a cluster. */

import type { Link, Ms, NodeId } from '../../base/model/cluster.ts';
import type { ApplicationTraffic, Callee, LinkImpairment, PageFault } from '../../base/model/fault.ts';

/**
 * Injects faults into nodes and links. Each method resolves once the fault has taken effect, with a function
 * that reverts the fault. A cluster leaves out the methods whose faults `capabilities.ts` refuses for it.
 */
export interface Cluster {
  /**
   * Kills a node. The returned `UndoFault` restarts the node as a new incarnation.
   * @param silent Whether to hide the closing of the node's sockets from its peers, as in a host failure.
   * @param grace Time for a graceful shutdown before the node is killed. By default, the node is killed at
   * once.
   * @param losesState Whether to empty the node's directory before the restart, if it has one.
   */
  kill(node: NodeId, silent: boolean, grace?: Ms, losesState?: boolean): Promise<UndoFault>;
  /**
   * Calls the function that shuts a node's role down, and kills the node if it still runs after `grace`. Only
   * connection systems support this.
   */
  callClose?(node: NodeId, grace: Ms): Promise<UndoFault>;
  /**
   * Kills one named process of a node. The returned `UndoFault` restarts the process only if flatline started
   * it.
   */
  killProcess?(node: NodeId, process: string): Promise<UndoFault>;
  /** Freezes the node's whole process until the returned `UndoFault` is called. */
  pause(node: NodeId): Promise<UndoFault>;
  /**
   * Blocks a node's event loop for `length`. The stall ends by itself, so the returned `UndoFault` only waits
   * for its end.
   */
  stall?(node: NodeId, length: Ms): Promise<UndoFault>;
  /** Puts CPU load on the given number of the host's cores. */
  busy?(cores: number): Promise<UndoFault>;
  /** Adds a network impairment, such as latency or loss, to the given links. */
  impairment(links: readonly Link[], impairment: LinkImpairment): Promise<UndoFault>;
  /**
   * Adds a random processing delay to each message and timer of a node.
   * @param law The probability distribution of the delay, in the syntax of `parseDistribution`.
   */
  slow?(node: NodeId, law: string): Promise<UndoFault>;
  /**
   * Starts the clock fault, such as skew or drift, that the trial plan specifies for a node. See
   * `buildNodeClock`.
   */
  clock?(node: NodeId): Promise<UndoFault>;
  /**
   * Moves a node's wall clock by `by` milliseconds, and leaves its timers alone. The returned `UndoFault`
   * moves the clock back. Only the user's programs and their models support this.
   */
  stepWallClock?(node: NodeId, by: Ms): Promise<UndoFault>;
  /**
   * Suspends a node's machine: its processes, its monotonic clock and its network. Only programs in virtual
   * time and their models support this.
   */
  sleep?(node: NodeId): Promise<UndoFault>;
  /** Makes a node send application messages. Only connection systems support this. */
  traffic?(node: NodeId, options: ApplicationTraffic): Promise<UndoFault>;
  /** Calls a function of a client, and does not wait for its result. Only connection systems support this. */
  call?(node: NodeId, callee: Callee): Promise<UndoFault>;
  /** Ends a server's event streams in the middle of an event. Only connection systems support this. */
  endStreamsMidEvent?(node: NodeId): Promise<UndoFault>;
  /** Hides or freezes the page of a client, or tells it that it is offline. Only pages support this. */
  page?(node: NodeId, fault: PageFault): Promise<UndoFault>;
  /** Returns the current leader, if one is known. Only real systems have leaders. */
  leader?(): NodeId | undefined;
}

/** A cluster that has all methods but some, so that the compiler asks it about each new method. */
export type ClusterWithout<Lacking extends keyof Cluster> = Required<Omit<Cluster, Lacking>>;

/** Reverts an injected fault, and resolves once its effect has ended. */
export type UndoFault = () => Promise<void>;

/**
 * Maximum number of heartbeats in flight on one link with the `oneshot` transport. Beyond this limit, the
 * oldest heartbeat is dropped. The value is a judgement call: each heartbeat in flight holds a socket open.
 */
export const MAX_IN_FLIGHT_HEARTBEATS = 2048;
