/** Reads the text of a scenario as docs/reference/scenario-keys.md defines it. */
import type { Link, Ms, NodeId, Transport } from '../../base/model/cluster.ts';
import { type DelayLaw, parseDelayLaw } from './delay-laws.ts';
import { parseWrittenDuration, type RelativeUnits } from './quantities.ts';

type Selector = string | readonly string[];

/** An entry of `faults` or `background`. In a module, `fault` can be a definition instead of its name. */
export interface FaultEntryText {
  readonly fault: string | { readonly name: string };
  readonly node?: Selector;
  readonly from?: Selector;
  readonly to?: Selector;
  readonly ways?: string;
  readonly at?: unknown;
  readonly for?: unknown;
  readonly every?: unknown;
  readonly times?: number;
  readonly [param: string]: unknown;
}

/** The keys of a scenario file that decide what happens to its heartbeats. */
export interface ScenarioText {
  readonly heartbeat?: {
    readonly interval?: unknown;
    readonly transport?: Transport;
    readonly bytes?: number;
  };
  readonly simulated?: { readonly delay?: string; readonly lag?: string };
  readonly groups?: Readonly<Record<string, readonly string[]>>;
  readonly warmup?: unknown;
  readonly background?: readonly FaultEntryText[];
  readonly duration?: unknown;
  readonly faults?: readonly FaultEntryText[];
  readonly phases?: readonly { readonly for: unknown; readonly faults?: readonly FaultEntryText[] }[];
  readonly [key: string]: unknown;
}

export interface WrittenSpan {
  readonly from: Ms;
  readonly until: Ms;
}

export interface WrittenFault {
  readonly name: string;
  readonly text: FaultEntryText;
  /** The phase of the fault, or the whole trial for a background fault. */
  readonly phase: WrittenSpan;
  /** Parses one of the fault's durations, which can be relative to the subject's settings. */
  parseDuration(written: unknown): Ms;
  targetsNode(node: NodeId): boolean;
  targetsLink(link: Link): boolean;
}

export interface WrittenScenario {
  readonly interval: Ms;
  readonly transport: Transport;
  readonly bytes: number;
  readonly simulatedDelay: DelayLaw;
  readonly simulatedLag: DelayLaw;
  readonly end: Ms;
  readonly faults: readonly WrittenFault[];
}

const PARTITIONS = ['partition', 'flapping'];

/** @param system the settings of a connection system, which replace the scenario's interval */
export function readWrittenScenario(
  text: ScenarioText,
  nodes: readonly NodeId[],
  system?: RelativeUnits,
): WrittenScenario {
  const { heartbeat = {}, simulated = {}, groups = {} } = text;
  const interval = system?.interval ?? parseWrittenDuration(heartbeat.interval ?? '100ms');
  const parseDuration = (written: unknown): Ms => parseWrittenDuration(written, system);
  const selects = (selector: Selector, node: NodeId): boolean =>
    [selector].flat().some((name) => (groups[name] ?? resolveBuiltInName(name, nodes)).includes(node));

  const readFault = (fault: FaultEntryText, phase: WrittenSpan): WrittenFault => {
    const name = typeof fault.fault === 'string' ? fault.fault : fault.fault.name;
    const { node = [], from = 'all', to = 'all', ways = PARTITIONS.includes(name) ? 'both' : 'one' } = fault;
    const joins = (sender: NodeId, receiver: NodeId): boolean =>
      selects(from, sender) && selects(to, receiver);
    return {
      name,
      text: fault,
      phase,
      parseDuration,
      targetsNode: (candidate) => selects(node, candidate),
      targetsLink: (link) => joins(link.from, link.to) || (ways === 'both' && joins(link.to, link.from)),
    };
  };

  let end = parseDuration(text.warmup ?? 50 * interval);
  const phaseFaults = (text.phases ?? [{ for: text.duration, faults: text.faults }]).flatMap((phase) => {
    const span = { from: end, until: end + parseDuration(phase.for) };
    end = span.until;
    return (phase.faults ?? []).map((fault) => readFault(fault, span));
  });
  const background = (text.background ?? []).map((fault) => readFault(fault, { from: 0, until: end }));
  return {
    interval,
    transport: heartbeat.transport ?? 'oneshot',
    bytes: heartbeat.bytes ?? 64,
    simulatedDelay: parseDelayLaw(simulated.delay ?? 'exponential:mean=150us,shift=250us'),
    simulatedLag: parseDelayLaw(simulated.lag ?? 'uniform:min=0.2ms,max=1.5ms'),
    end,
    faults: [...background, ...phaseFaults],
  };
}

function resolveBuiltInName(name: string, nodes: readonly NodeId[]): readonly NodeId[] {
  const senders = nodes.filter((node) => node !== 'observer');
  const clients = nodes.filter((node) => node.startsWith('client'));
  switch (name) {
    case 'all':
      return nodes;
    case 'senders':
      return senders;
    case 'observers':
      return nodes.includes('observer') ? ['observer'] : nodes;
    case 'leader':
      return senders.slice(0, 1);
    case 'client':
      return clients;
    case 'client1':
      return clients.slice(0, 1);
    default:
      if (!nodes.includes(name)) throw new Error(`the judge does not know the node or group ${name}`);
      return [name];
  }
}
