/** Plans what one node does in the trial of an observer. A role is plain data, so that a live node can receive it. */
import type { ObserverConfiguration } from '../../base/model/candidate.ts';
import { linkName, type Ms, type NodeId } from '../../base/model/cluster.ts';
import type { TrialPlan } from '../../base/model/trial-plan.ts';
import { derivePeriodicCheckPhase } from '../../candidates/replay/drawn-context.ts';
import { deriveIntervalJitter, type IntervalJitter } from './push.ts';

/** When flatline sends the heartbeats of a node, or the pings that its peer answers with heartbeats. */
export interface SendSchedule {
  readonly kind: 'heartbeat' | 'poll';
  readonly to: readonly NodeId[];
  readonly offset: Ms;
  readonly jitter: IntervalJitter | undefined;
}

export interface ObserverRole {
  /** The nodes that this node watches. Only a node with peers runs the user's code. */
  readonly peers: readonly NodeId[];
  readonly schedules: readonly SendSchedule[];
  /** When its first life starts the observer. */
  readonly startsAt: Ms;
}

export function planObserverRoles(
  plan: TrialPlan,
  { traits }: ObserverConfiguration,
): Map<NodeId, ObserverRole> {
  const { nodes, links, scenario } = plan;
  const incoming = Map.groupBy(links, ({ to }) => to);
  const outgoing = Map.groupBy(links, ({ from }) => from);
  const offsets = new Map(nodes.map(({ id, offset }) => [id, offset]));
  const listSchedules = (id: NodeId): SendSchedule[] => {
    if (!traits.takesHeartbeats) return [];
    if (scenario.heartbeat.roundTrip)
      return (incoming.get(id) ?? []).map((link) => ({
        kind: 'poll',
        to: [link.from],
        // The plan spreads a peer's crashes over the interval that starts at the peer's offset.
        offset: offsets.get(link.from)!,
        jitter: deriveIntervalJitter(plan, linkName(link)),
      }));
    const to = outgoing.get(id)?.map((link) => link.to);
    return to
      ? [{ kind: 'heartbeat', to, offset: offsets.get(id)!, jitter: deriveIntervalJitter(plan, id) }]
      : [];
  };
  // Sweeps that began at time 0 would meet the script's faults at the same point in every trial.
  const latestStart = Math.min(traits.period, scenario.warmup / 2);
  return new Map(
    nodes.map(({ id }) => {
      const peers = incoming.get(id)?.map(({ from }) => from) ?? [];
      const phase = peers.length > 0 ? derivePeriodicCheckPhase(plan, { from: id, to: id }) : 0;
      return [id, { peers, schedules: listSchedules(id), startsAt: phase * latestStart }];
    }),
  );
}
