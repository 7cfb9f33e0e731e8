/** Builds the event logs of clusters from short lists of events, for the tests of their diagnoses and timelines. */
import { EVENT_LOG_SCHEMA, type EventLog, type TrialEvent } from '../../base/event-log.ts';
import type { Ms, NodeId } from '../../base/model/cluster.ts';
import type { FaultEffect } from '../../base/model/fault.ts';
import { ClusterHistory } from '../../judge/failures/cluster/history.ts';
import type { ClusterContext } from '../../judge/failures/cluster/rule.ts';
import { SourceLocator } from '../../judge/failures/locate.ts';
import { EventLogIndex } from '../../judge/failures/log-index.ts';
import { ClusterRecord } from '../../run/programs/event-log/cluster-record.ts';

const TRIAL_END_MS: Ms = 100_000;
const MESSAGE_PERIOD_MS: Ms = 1000;

export interface ClusterFault {
  readonly effect: FaultEffect;
  readonly from: Ms;
  readonly until: Ms;
  /** When a node that shuts down exits. By default, at once. */
  readonly exitAt?: Ms;
}

/** A trial of 100 s without a warm-up. Its nodes are n1 to n3, unless `size` says otherwise. */
export interface LiteralCluster {
  readonly events: readonly (TrialEvent | readonly TrialEvent[])[];
  readonly faults?: readonly ClusterFault[];
  readonly size?: number;
  readonly stores?: readonly NodeId[];
  /** A live log has no arrivals. */
  readonly mode?: EventLog['mode'];
  readonly gaps?: EventLog['gaps'];
  readonly needs?: ClusterContext['needs'];
}

/** One message a second, from half a second after `from`. */
export function sendEachSecond(node: NodeId, peer: NodeId, from: Ms, until: Ms = TRIAL_END_MS): TrialEvent[] {
  const length = Math.round((until - from) / MESSAGE_PERIOD_MS);
  return Array.from({ length }, (_, message) => {
    return { kind: 'sent', at: from + (message + 0.5) * MESSAGE_PERIOD_MS, node, peer, message, bytes: 1 };
  });
}

export function talkDuring(a: NodeId, b: NodeId, from: Ms, until: Ms = TRIAL_END_MS): TrialEvent[] {
  return [...sendEachSecond(a, b, from, until), ...sendEachSecond(b, a, from, until)];
}

export function logOpinion(at: Ms, node: NodeId, kind: 'suspects' | 'trusts', peer: NodeId): TrialEvent {
  return { at, node, kind, peer };
}

/** Without `until`, the node never steps down. */
export function leadDuring(node: NodeId, from: Ms, until?: Ms): TrialEvent[] {
  const began: TrialEvent = { kind: 'leads', at: from, node, leader: node };
  return until === undefined ? [began] : [began, { kind: 'steps-down', at: until, node }];
}

export function cutDuring(
  side: readonly NodeId[],
  others: readonly NodeId[],
  from: Ms,
  until: Ms,
): ClusterFault {
  const links = side.flatMap((a) =>
    others.flatMap((b) => [
      { from: a, to: b },
      { from: b, to: a },
    ]),
  );
  return { effect: { kind: 'impairment', links, impairment: { cut: 'drop' } }, from, until };
}

export function crashDuring(node: NodeId, from: Ms, until: Ms): ClusterFault {
  return { effect: { kind: 'down', node }, from, until };
}

export function freezeDuring(node: NodeId, from: Ms, until: Ms): ClusterFault {
  return { effect: { kind: 'paused', node }, from, until };
}

/** A message arrives at once, unless a fault cuts its link or its receiver is down. */
export function buildClusterContext(cluster: LiteralCluster): ClusterContext {
  const { events, faults = [], stores = [], mode = 'simulated', needs = {} } = cluster;
  const changes = [...faults.flatMap(listChanges), ...events.flat()];
  const withoutArrivals = buildHistory(cluster, changes);
  const arrivals = changes.flatMap((event): TrialEvent[] => {
    if (mode === 'live' || event.kind !== 'sent') return [];
    const { at, node, peer, message } = event;
    return withoutArrivals.isLost(node, peer, at)
      ? []
      : [{ kind: 'delivered', at, node: peer, peer: node, message }];
  });
  return { history: buildHistory(cluster, [...changes, ...arrivals]), stores, needs, hasGreetings: false };
}

function listChanges({ effect, from, until, exitAt = from }: ClusterFault, fault: number): TrialEvent[] {
  const changes: TrialEvent[] = [
    { kind: 'fault-began', fault, at: from },
    { kind: 'fault-ended', fault, at: until },
  ];
  if (effect.kind !== 'down') return changes;
  const { node } = effect;
  return [...changes, { kind: 'exited', node, at: exitAt }, { kind: 'started', node, at: until }];
}

function buildHistory(cluster: LiteralCluster, events: readonly TrialEvent[]): ClusterHistory {
  const { faults = [], size = 3, mode = 'simulated', gaps = [] } = cluster;
  const record = new ClusterRecord();
  for (const event of events.toSorted((a, b) => a.at - b.at)) record.add(event);
  const log: EventLog = {
    schema: EVENT_LOG_SCHEMA,
    mode,
    nodes: Array.from({ length: size }, (_, i) => `n${i + 1}`),
    warmup: 0,
    faults: faults.map(({ effect }) => ({ name: effect.kind, effect })),
    gaps,
    sites: [],
    events: [...new Set([...events, ...record.list()])].sort((a, b) => a.at - b.at),
  };
  return new ClusterHistory(new EventLogIndex(log, new SourceLocator(log)), TRIAL_END_MS);
}
