/** The interface through which faults act on a cluster, and the faults that each kind of cluster supports. */
import type {
  ApplicationTraffic,
  ClusterCapability,
  ClusterKind,
  FaultEffect,
  Link,
  LinkImpairment,
  Ms,
  NodeId,
  Transport,
} from '../../base/model.ts';
import { HOUR } from '../../base/util/units.ts';

/**
 * Injects faults into nodes and links. Each method resolves once the fault has taken effect, with a function
 * that reverts the fault.
 */
export interface Cluster {
  /**
   * Kills a node. The returned `UndoFault` restarts the node as a new incarnation.
   * @param silent Whether to hide the closing of the node's sockets from its peers, as in a host failure.
   * @param grace Time for a graceful shutdown before the node is killed. By default, the node is killed at
   * once.
   */
  kill(node: NodeId, silent: boolean, grace?: Ms): Promise<UndoFault>;
  /**
   * Kills one named process of a node. The returned `UndoFault` restarts the process only if flatline started
   * it.
   */
  killProcess(node: NodeId, process: string): Promise<UndoFault>;
  /** Freezes the node's whole process until the returned `UndoFault` is called. */
  pause(node: NodeId): Promise<UndoFault>;
  /**
   * Blocks a node's event loop for `length`. The stall ends by itself, so the returned `UndoFault` only waits
   * for its end.
   */
  stall(node: NodeId, length: Ms): Promise<UndoFault>;
  /** Puts CPU load on the given number of the host's cores. */
  busy(cores: number): Promise<UndoFault>;
  /** Adds a network impairment, such as latency or loss, to the given links. */
  impairment(links: readonly Link[], impairment: LinkImpairment): Promise<UndoFault>;
  /**
   * Adds a random processing delay to each message and timer of a node.
   * @param law The probability distribution of the delay, in the syntax of `parseDistribution`.
   */
  slow(node: NodeId, law: string): Promise<UndoFault>;
  /**
   * Starts the clock fault, such as skew or drift, that the trial plan specifies for a node. See
   * `buildNodeClock`.
   */
  clock(node: NodeId): Promise<UndoFault>;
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
  /** Returns the current leader, if one is known. Only real systems have leaders. */
  leader?(): NodeId | undefined;
}

/** Reverts an injected fault, and resolves once its effect has ended. */
export type UndoFault = () => Promise<void>;

/**
 * Maximum number of heartbeats in flight on one link with the `oneshot` transport. Beyond this limit, the
 * oldest heartbeat is dropped. The value is a judgement call: each heartbeat in flight holds a socket open.
 */
export const MAX_IN_FLIGHT_HEARTBEATS = 2048;

/** The faults that a kind of cluster supports, and its limits on the size of a scenario. */
export interface ClusterCapabilities {
  readonly cluster: ClusterKind;
  /** Set if the cluster runs the programs of a real system in virtual time. */
  readonly virtualTime?: true;
  /**
   * Returns the reason why the cluster does not support a capability on this transport, or undefined if the
   * capability is supported.
   */
  refuses(capability: ClusterCapability, transport: Transport): string | undefined;
  readonly maxNodes: number;
  /** Maximum total duration of all trials of a scenario. */
  readonly maxDuration: Ms;
}

/**
 * Returns the reason why a cluster does not support a capability, or undefined if the capability is
 * supported.
 */
export type UnsupportedCapabilityCheck = (capability: ClusterCapability) => string | undefined;

const SINGLE_PROCESS_REASON =
  'flatline’s own nodes have only one process; use the crash fault, or start a real system with --system';

const CONNECTION_SYSTEM_FIX = 'use --system with a file that exports `server` and `client`';

/** The capabilities that only the user's own programs have, with the reason why other clusters lack them. */
const PROGRAMS_ONLY: { readonly [capability in ClusterCapability]?: string } = {
  traffic: `flatline cannot make these nodes send application messages; ${CONNECTION_SYSTEM_FIX}`,
  'wall-clock': `flatline cannot step the wall clock of these nodes apart from their timers; ${CONNECTION_SYSTEM_FIX}`,
  sleep: 'only a simulated machine can sleep; leave out `host`, or use --simulate with a --system in Node.js',
};

export const LIVE_CAPABILITIES: ClusterCapabilities = {
  cluster: 'live',
  refuses(capability, transport) {
    if (capability === 'process') return SINGLE_PROCESS_REASON;
    const reason = SIMULATED_ONLY[capability];
    if (reason) return `${reason}; use --simulate`;
    if (capability === 'pause' && process.platform === 'win32') {
      return 'Windows cannot pause a process; use the stall fault, or --simulate';
    }
    return PROGRAMS_ONLY[capability] ?? findTcpLimitation(capability, transport);
  },
  maxNodes: 201,
  maxDuration: 24 * HOUR,
};

export const SIMULATED_CAPABILITIES: ClusterCapabilities = {
  cluster: 'simulated',
  refuses(capability, transport) {
    if (capability === 'process') return SINGLE_PROCESS_REASON;
    return PROGRAMS_ONLY[capability] ?? findTcpLimitation(capability, transport);
  },
  maxNodes: 100_000,
  maxDuration: 8_760_000 * HOUR,
};

/**
 * Capabilities of a cluster that runs a real system. Traffic between its nodes is relayed packet by packet,
 * so it supports every link fault that the simulator does.
 */
export const REAL_SYSTEM_CAPABILITIES: ClusterCapabilities = {
  cluster: 'real',
  refuses: (capability) => UNSUPPORTED_BY_REAL_SYSTEMS[capability] ?? PROGRAMS_ONLY[capability],
  maxNodes: 250,
  maxDuration: 24 * HOUR,
};

const UNSUPPORTED_BY_REAL_SYSTEMS: { readonly [capability in ClusterCapability]?: string } = {
  stall:
    'flatline cannot block a thread in a real system; use the pause fault, which stops the whole process',
  slow: 'flatline cannot add random processing delays to a real system; use the pause or busy fault',
  clock: 'all nodes share this machine’s clock',
};

export const CAPABILITIES_BY_CLUSTER: Readonly<Record<ClusterKind, ClusterCapabilities>> = {
  live: LIVE_CAPABILITIES,
  simulated: SIMULATED_CAPABILITIES,
  real: REAL_SYSTEM_CAPABILITIES,
};

/** Returns the capabilities that a cluster needs in order to inject a fault effect. */
export function listRequiredCapabilities(effect: FaultEffect): ClusterCapability[] {
  switch (effect.kind) {
    case 'down':
      return ['kill'];
    case 'paused':
      return [effect.asleep ? 'sleep' : 'pause'];
    case 'stalled':
      return ['stall'];
    case 'impairment':
      return listImpairmentCapabilities(effect.impairment);
    case 'process':
    case 'busy':
    case 'slow':
    case 'clock':
    case 'wall-clock':
    case 'traffic':
      return [effect.kind];
  }
}

function listImpairmentCapabilities({
  delay,
  jitter,
  loss,
  cut,
  rate,
  reset,
  draws = [],
  ...others
}: LinkImpairment): ClusterCapability[] {
  others satisfies Record<string, never>;
  return [
    ...(delay || jitter ? (['delay'] as const) : []),
    // Total loss works on a single TCP connection, but partial loss must be decided per heartbeat.
    ...(loss ? [loss === 1 ? ('drop' as const) : ('loss' as const)] : []),
    ...(cut ? [cut] : []),
    ...(rate ? (['bandwidth'] as const) : []),
    ...(rate && !Number.isInteger(rate) ? (['fine-bandwidth'] as const) : []),
    ...(reset ? (['reset'] as const) : []),
    ...draws.map(({ adds, share }) =>
      adds === 'copy' ? 'duplicate' : share < 1 ? ('reorder' as const) : ('delay-law' as const),
    ),
  ];
}

const SIMULATED_ONLY: { readonly [capability in ClusterCapability]?: string } = {
  'delay-law':
    'Toxiproxy cannot draw delays from a distribution, and supports only whole milliseconds with uniform jitter',
  'fine-bandwidth': 'Toxiproxy limits bandwidth to whole kB/s, so `rate` must be a whole number',
  duplicate: 'Toxiproxy cannot duplicate heartbeats, because TCP delivers each byte once',
  reorder: 'Toxiproxy cannot delay individual heartbeats, only all heartbeats on a link',
  slow: 'flatline cannot add random processing delays to a live process (the busy and stall faults do work live)',
  clock: 'a live process cannot have its own clock, because all processes share the host’s clock',
};

/**
 * Returns the reason why TCP makes a capability impossible on this transport, or undefined if it is possible.
 * Simulated links follow the same rules.
 */
function findTcpLimitation(capability: ClusterCapability, transport: Transport): string | undefined {
  if (capability === 'loss' && transport === 'stream') {
    return 'the stream transport cannot lose individual heartbeats, because TCP retransmits them; use transport oneshot, or burst-loss with lossGood 0% and lossBad 100%';
  }
  if (capability === 'bandwidth' && transport === 'oneshot') {
    return 'the oneshot transport cannot share bandwidth, because each heartbeat has its own connection; use transport stream';
  }
  if ((capability === 'duplicate' || capability === 'reorder') && transport === 'stream') {
    return `the stream transport cannot ${capability} heartbeats, because TCP delivers each byte once and in order; use transport oneshot`;
  }
  return undefined;
}
