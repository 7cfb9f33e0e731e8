/**
 * Keeps what the diagnoses of a cluster rest on: the changes of its nodes and faults, and its traffic as
 * periods. These stay complete when the rest of the log is thinned, so that they can prove an absence.
 */

import type { TrafficPeriod, TrialEvent } from '../../../base/event-log.ts';
import type { Ms, NodeId } from '../../../base/model/cluster.ts';
import { NamedLeaders } from '../../../trace/programs/event-log/named-leaders.ts';

/** About 2 MB in a file. A judgement call. */
const MAX_CLUSTER_EVENTS = 20_000;

const CHANGE_KINDS: ReadonlySet<TrialEvent['kind']> = new Set([
  'fault-began',
  'fault-ended',
  'started',
  'exited',
  'suspects',
  'trusts',
  'leads',
  'steps-down',
]);

type TimedPeriod = TrafficPeriod & { readonly at: Ms };

export function isClusterChange({ kind }: TrialEvent): boolean {
  return CHANGE_KINDS.has(kind);
}

export class ClusterRecord {
  readonly #events: TrialEvent[] = [];
  /** By kind, node and peer. */
  readonly #openPeriods = new Map<string, TimedPeriod>();

  readonly #namedLeaders = new NamedLeaders();

  /** The node that has opened each connection, until it closes its end. */
  readonly #openers = new Map<number | undefined, NodeId>();

  /** False once there were too many events. The record then takes no more. */
  get isComplete(): boolean {
    return this.#events.length + this.#openPeriods.size < MAX_CLUSTER_EVENTS;
  }

  add(event: TrialEvent): void {
    if (!this.isComplete) return;
    if (event.kind === 'connect') this.#openers.set(event.connection, event.node);
    if (event.kind === 'closed' && this.#openers.get(event.connection) === event.node)
      this.#openers.delete(event.connection);
    if (event.kind === 'sent' || event.kind === 'connect')
      this.#addSent(event.node, event.peer, event.at, this.#openers.get(event.connection) === event.node);
    else if (event.kind === 'delivered') this.addTraffic('receiving', event.node, event.peer, event.at, 1);
    else if (isClusterChange(event)) this.#addChange(event);
  }

  addTraffic(kind: TrafficPeriod['kind'], node: NodeId, peer: NodeId, at: Ms, messages: number): void {
    if (node === peer || !this.isComplete) return;
    const key = toPeriodKey(kind, node, peer);
    const open = this.#openPeriods.get(key) ?? { at, kind, node, peer, messages: 0 };
    this.#openPeriods.set(key, { ...open, until: at, messages: open.messages + messages });
  }

  list(): TrialEvent[] {
    return [...this.#events, ...this.#openPeriods.values()];
  }

  #addSent(node: NodeId, peer: NodeId, at: Ms, isInitiated: boolean): void {
    this.addTraffic('sending', node, peer, at, 1);
    const key = toPeriodKey('sending', node, peer);
    const open = this.#openPeriods.get(key);
    if (open && isInitiated) this.#openPeriods.set(key, { ...open, initiated: (open.initiated ?? 0) + 1 });
  }

  #addChange(event: TrialEvent): void {
    if (!this.#namedLeaders.add(event)) return;
    const nodes = listAffectedNodes(event);
    this.#closePeriods(({ node, peer }) => nodes.every((changed) => changed === node || changed === peer));
    this.#events.push(event);
  }

  #closePeriods(isAffected: (period: TrafficPeriod) => boolean): void {
    for (const [key, period] of this.#openPeriods) {
      if (!isAffected(period)) continue;
      this.#events.push(period);
      this.#openPeriods.delete(key);
    }
  }
}

function toPeriodKey(kind: TrafficPeriod['kind'], node: NodeId, peer: NodeId): string {
  return `${kind} ${node} ${peer}`;
}

/** A change ends the periods that have all these nodes. Without any, as for a fault or a new leader, it ends all. */
function listAffectedNodes(change: TrialEvent): NodeId[] {
  const isNewRole =
    change.kind === 'steps-down' || (change.kind === 'leads' && change.leader === change.node);
  if (isNewRole || !('node' in change)) return [];
  return change.kind === 'suspects' || change.kind === 'trusts' ? [change.node, change.peer] : [change.node];
}
