/** Finds the short connections with which a client tries its server, before it opens the one that lasts. */
import { excusesDisconnection, getMaxAddedDelay, targetsLinks } from '../../../base/effects.ts';
import type { EventOfKind, TrialEvent } from '../../../base/event-log.ts';
import type { NodeId } from '../../../base/model/cluster.ts';
import type { FaultEffect } from '../../../base/model/fault.ts';
import { getMaxProbeLife } from '../../../base/programs/connection-setup.ts';
import type { TimeSpan } from '../../../trace/timeline.ts';
import type { PlannedClose, RecordedTrial } from '../../../trace/trace.ts';

const ACTIVITY_KINDS: readonly TrialEvent['kind'][] = ['up', 'down', 'sent', 'opening-messages'];

/** A probe, as one of its ends has reported it. */
interface Probe extends PlannedClose {
  readonly connection: number | undefined;
}

/**
 * Only a client that the calibration saw probing has probes. A short connection that follows a probe is none,
 * unless a fault other than a delay came between them, so a client that keeps closing its connections still fails.
 */
export function listProbes({ plan, product, faultRecords }: RecordedTrial): Probe[] {
  if (plan.pattern?.kind !== 'connection') return [];
  const { setup, timeout } = plan.pattern;
  if (setup?.probeLife === undefined) return [];
  const maxLife = getMaxProbeLife(setup.probeLife);
  const listFaults = ({ from, until }: TimeSpan): FaultEffect[] =>
    faultRecords
      .filter(({ began, ended }) => began[0] <= until && from <= ended[1])
      .map(({ faultEvent }) => plan.faultEvents[faultEvent]!.effect);

  const probes: Probe[] = [];
  const upTimes = new Map<string, number>();
  /** For each end of a link, the connection that it lost last, if that was a probe. */
  const latestProbes = new Map<string, Probe | undefined>();
  for (const event of product?.events ?? []) {
    if (event.kind === 'up') upTimes.set(identifyReport(event), event.at);
    if (event.kind !== 'down' || event.peer === undefined) continue;
    const { node, peer, at, connection } = event;
    const upAt = upTimes.get(identifyReport(event)) ?? -Infinity;
    const end = identifyEnd(node, peer);
    const previous = latestProbes.get(end);
    // A slow link delays the answer that a probe waits for.
    const isSlowed = listFaults({ from: upAt, until: at }).some(slowsLink);
    const isShort = at - upAt <= (isSlowed ? Math.max(maxLife, timeout) : maxLife);
    const isRepeat =
      previous !== undefined && listFaults({ from: previous.upAt, until: upAt }).every(onlyDelays);
    const probe = isShort && !isRepeat ? { node, peer, at, upAt, connection } : undefined;
    if (probe) probes.push(probe);
    latestProbes.set(end, probe);
  }
  return probes;
}

/** Leaves out what the ends have reported and sent on probes. Their sockets stay. */
export function omitProbeActivity(
  events: readonly TrialEvent[],
  trial: RecordedTrial,
): readonly TrialEvent[] {
  const connections = new Set(listProbes(trial).flatMap(({ connection }) => connection ?? []));
  if (connections.size === 0) return events;
  return events.filter(
    (event) =>
      !(ACTIVITY_KINDS.includes(event.kind) && 'connection' in event && connections.has(event.connection!)),
  );
}

function slowsLink(effect: FaultEffect): boolean {
  return targetsLinks(effect) && getMaxAddedDelay(effect.impairment) > 0;
}

function onlyDelays(effect: FaultEffect): boolean {
  return (
    targetsLinks(effect) && slowsLink(effect) && !excusesDisconnection(effect) && !effect.impairment.reset
  );
}

function identifyReport({ node, report }: EventOfKind<'up' | 'down'>): string {
  return `${node} ${report}`;
}

function identifyEnd(node: NodeId, peer: NodeId): string {
  return `${node} ${peer}`;
}
