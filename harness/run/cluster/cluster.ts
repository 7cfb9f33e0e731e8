/** What faults can do to a cluster, and which cluster can do it. */
import type {
  Capability,
  ClusterKind,
  Effect,
  Impairment,
  Link,
  Ms,
  NodeId,
  Transport,
} from '../../base/model.ts';
import { HOUR } from '../../base/util/units.ts';

/** Injects faults into nodes and links. Each method resolves when its effect has begun, with a function that ends it. */
export interface Cluster {
  /**
   * Kills a node. `Undo` restarts it as a new incarnation.
   * @param silent peers must not see closed sockets
   * @param grace asks the node to end, and kills it after that time (default: at once)
   */
  kill(node: NodeId, silent: boolean, grace?: Ms): Promise<Undo>;
  /** Kills one process of a node, by its name. What flatline started itself starts again with `Undo`. */
  killProcess(node: NodeId, process: string): Promise<Undo>;
  /** Stops a whole process, and later continues it. */
  pause(node: NodeId): Promise<Undo>;
  /** Blocks a node's event loop for this long. It ends by itself, and `Undo` waits for that. */
  stall(node: NodeId, length: Ms): Promise<Undo>;
  /** Keeps cores of the host busy. */
  busy(cores: number): Promise<Undo>;
  /** Adds an impairment to links. */
  impairment(links: readonly Link[], impairment: Impairment): Promise<Undo>;
  /** Adds work to each message and timer of a node. The distribution `law` gives its length. */
  slow(node: NodeId, law: string): Promise<Undo>;
  /** Changes a node's clock as the plan says; see `clockOf`. */
  clock(node: NodeId): Promise<Undo>;
  /** Who leads now. Only real systems have leaders. */
  leader?(): NodeId | undefined;
}

/** Ends an effect; resolves when it has ended. */
export type Undo = () => Promise<void>;

/** Heartbeats of a link that can wait at once on transport oneshot. Beyond that, the oldest is dropped. */
export const MOST_WAITING = 2048;

/** What a cluster can do, and how large a scenario can be. */
export interface Capabilities {
  readonly cluster: ClusterKind;
  /** Why the cluster lacks a capability on a transport; undefined if it has it. */
  refuses(capability: Capability, transport: Transport): string | undefined;
  readonly mostNodes: number;
  /** Limit for all trials of a scenario together. */
  readonly mostTime: Ms;
}

/** Why a cluster lacks a capability; undefined if it has it. */
export type Refuses = (capability: Capability) => string | undefined;

const ONE_PROCESS =
  'flatline’s own nodes have only one process; use the crash fault, or start a real system with --system';

export const LIVE: Capabilities = {
  cluster: 'live',
  refuses(capability, transport) {
    if (capability === 'process') return ONE_PROCESS;
    const reason = SIMULATED_ONLY[capability];
    if (reason) return `${reason}; use --simulate`;
    if (capability === 'pause' && process.platform === 'win32') {
      return 'Windows cannot pause a process; use the stall fault, or --simulate';
    }
    return refusedByTcp(capability, transport);
  },
  mostNodes: 201,
  mostTime: 24 * HOUR,
};

export const SIMULATED: Capabilities = {
  cluster: 'simulated',
  refuses: (capability, transport) =>
    capability === 'process' ? ONE_PROCESS : refusedByTcp(capability, transport),
  mostNodes: 100_000,
  mostTime: 8_760_000 * HOUR,
};

/** The relay between members works on packets, so links can do whatever simulated ones can. */
export const REAL: Capabilities = {
  cluster: 'real',
  refuses: (capability) => NOT_REAL[capability],
  mostNodes: 250,
  mostTime: 24 * HOUR,
};

const NOT_REAL: { readonly [capability in Capability]?: string } = {
  stall:
    'flatline cannot block a thread in a real system; use the pause fault, which stops the whole process',
  slow: 'flatline cannot add random processing delays to a real system; use the pause or busy fault',
  clock: 'all nodes share this machine’s clock; test the model instead, with --simulate -d system:<name>',
};

export const clusters: Readonly<Record<ClusterKind, Capabilities>> = {
  live: LIVE,
  simulated: SIMULATED,
  real: REAL,
};

/** What a cluster must be able to do for an effect. */
export function capabilitiesFor(effect: Effect): Capability[] {
  switch (effect.kind) {
    case 'down':
      return ['kill'];
    case 'paused':
      return ['pause'];
    case 'stalled':
      return ['stall'];
    case 'impairment':
      return capabilitiesForImpairment(effect.impairment);
    case 'process':
    case 'busy':
    case 'slow':
    case 'clock':
      return [effect.kind];
  }
}

function capabilitiesForImpairment({
  delay,
  jitter,
  loss,
  cut,
  rate,
  reset,
  draws = [],
  ...others
}: Impairment): Capability[] {
  others satisfies Record<string, never>;
  return [
    ...(delay || jitter ? (['delay'] as const) : []),
    // losing everything works on one TCP connection; anything less is decided per heartbeat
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

const SIMULATED_ONLY: { readonly [capability in Capability]?: string } = {
  'delay-law':
    'Toxiproxy cannot draw delays from a distribution, and supports only whole milliseconds with uniform jitter',
  'fine-bandwidth': 'Toxiproxy limits bandwidth to whole kB/s, so `rate` must be a whole number',
  duplicate: 'Toxiproxy cannot duplicate heartbeats, because TCP delivers each byte once',
  reorder: 'Toxiproxy cannot delay individual heartbeats, only all heartbeats on a link',
  slow: 'flatline cannot add random processing delays to a live process (the busy and stall faults do work live)',
  clock: 'a live process cannot have its own clock, because all processes share the host’s clock',
};

/** What TCP rules out. Simulated links behave like TCP too. */
function refusedByTcp(capability: Capability, transport: Transport): string | undefined {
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
