/** The ground truth of a trial: when peers were up, paused or partitioned. */

import {
  causesRetransmissions,
  getCrashedNode,
  getCrashKind,
  getNodeWithKilledProcess,
  getPartitionedLinks,
  targetsLinks,
} from '../../../base/effects.ts';
import { type Link, type Ms, type NodeId, reverseLink } from '../../../base/model/cluster.ts';
import { listLegs } from '../../../base/model/exchange.ts';
import type { FaultEffect } from '../../../base/model/fault.ts';
import { getSubjectTraits } from '../../../base/subject.ts';
import { MAX_TCP_BACKOFF_MS } from '../../../base/tcp-stream.ts';
import { findIncarnation, getTrialLookups } from '../../../trace/lookups.ts';
import { intersectSpans, mergeSpans, type TimeSpan } from '../../../trace/timeline.ts';
import type { NodeIncarnation, Observation, RecordedTrial } from '../../../trace/trace.ts';
import { findMonitoredSpans } from '../programs/watchers.ts';
import { type Allowance, resolveAllowance } from './allowance.ts';

/**
 * The ground truth for one observer and one sender: everything that determines whether an opinion was
 * correct.
 */
export interface PairGroundTruth {
  readonly sender: NodeId;
  /** The sender's uptime periods, one for each incarnation. */
  readonly lives: readonly NodeIncarnation[];
  /** The observer's uptime period to which this observation belongs. */
  readonly observed: NodeIncarnation;
  /** The spans in which the sender was paused or stalled. */
  readonly senderStalls: readonly TimeSpan[];
  readonly observerStalls: readonly TimeSpan[];
  /**
   * The spans in which one of the sender's processes was missing. Neither suspecting nor trusting the sender
   * is wrong then. Absent means never.
   */
  readonly lacking?: readonly TimeSpan[];
  /**
   * The spans in which the link was partitioned, from the request to start the partition until the request to
   * heal it.
   */
  readonly blocked: readonly TimeSpan[];
  /**
   * The spans in which the observer monitored the sender. Time outside these spans is not scored. Absent
   * means always.
   */
  readonly watched?: readonly TimeSpan[];
  /**
   * The periods, besides partitions of this link, in which the two nodes of a protocol or real system cannot
   * communicate. An example is the TCP backoff after an outage. The allowance starts only after these
   * periods.
   */
  readonly reconnecting?: readonly TimeSpan[];
  /** For a connection system: the times at which the observer got a connection. */
  readonly connects?: readonly Ms[];
  /** How long the sender may stay suspected once it is up and reachable again. Absent means no limit. */
  readonly allowance?: Allowance | undefined;
}

export function buildPairGroundTruth(trial: RecordedTrial, observation: Observation): PairGroundTruth {
  const { from, to } = observation.link;
  const { node } = getTrialLookups(trial);
  const sender = node(from);
  const observer = node(to);
  const watched = findMonitoredSpans(trial, observation);
  return {
    sender: from,
    lives: sender.lives,
    observed: findIncarnation(observer, observation.life),
    senderStalls: mergeSpans(sender.stalls),
    observerStalls: mergeSpans(observer.stalls),
    blocked: findBlockedSpans(trial, observation),
    ...(watched && { watched }),
    ...(getSubjectTraits(trial.plan.pattern).reportsConnections && {
      connects: observation.opinions[0]!.filter(({ state }) => state === 'trust').map(({ at }) => at),
    }),
    allowance: resolveAllowance(trial.plan),
    ...(trial.product && { lacking: findMissingProcessSpans(trial, from) }),
    ...(trial.plan.pattern && { reconnecting: findReconnectingSpans(trial, observation.link) }),
  };
}

function findMissingProcessSpans({ plan, faultRecords }: RecordedTrial, node: NodeId): TimeSpan[] {
  return faultRecords
    .filter(({ faultEvent }) => getNodeWithKilledProcess(plan.faultEvents[faultEvent]!.effect) === node)
    .map(({ began, ended }) => ({ from: began[0], until: ended[1] }));
}

function findBlockedSpans(trial: RecordedTrial, { link }: Observation): TimeSpan[] {
  // Pingers and the nodes of a real system need replies, so a one-way partition blocks the pair in both
  // directions. Either end may then suspect the other.
  const { pattern, scenario } = trial.plan;
  const needsReplies = getSubjectTraits(pattern).needsReplies || scenario.heartbeat.roundTrip;
  const reversePartitions = needsReplies ? findPartitionSpans(trial, reverseLink(link)) : [];
  return mergeSpans([...findPartitionSpans(trial, link), ...reversePartitions]);
}

function findPartitionSpans(trial: RecordedTrial, link: Link): TimeSpan[] {
  const { faultEvents, pattern } = trial.plan;
  // After a reset, a connection system can connect again at once.
  const blocks = (effect: FaultEffect): boolean =>
    getPartitionedLinks(effect).length > 0 &&
    !(getSubjectTraits(pattern).isResetOnce && targetsLinks(effect) && effect.impairment.reset);
  return getTrialLookups(trial)
    .impairment(link)
    .filter(({ faultEvent }) => blocks(faultEvents[faultEvent]!.effect))
    .map(({ began, ended }) => ({ from: began[0], until: ended[0] }));
}

/**
 * Returns the periods in which two nodes cannot communicate although the link from the peer may work. A
 * protocol may need the opposite direction too. A real system also needs time to start, and its TCP
 * connections back off after an outage.
 */
function findReconnectingSpans(trial: RecordedTrial, link: Link): TimeSpan[] {
  const reversePartitions = findPartitionSpans(trial, reverseLink(link));
  if (!trial.product)
    return [
      ...reversePartitions,
      ...findBackoffSpans(trial, link),
      ...findBackoffSpans(trial, reverseLink(link)),
    ];
  const { onNode } = getTrialLookups(trial);
  const restarts = [...onNode(link.from), ...onNode(link.to)].flatMap(
    ({ faultEvent, began, ended }): TimeSpan[] => {
      const way = getCrashKind(trial.plan.faultEvents[faultEvent]!.effect);
      if (way === undefined) return [];
      const untilReady = { from: began[0], until: ended[1] };
      return [way === 'silent' ? withTcpBackoff(untilReady) : untilReady];
    },
  );
  return [
    ...mergeSpans([...findPartitionSpans(trial, link), ...reversePartitions]).map(withTcpBackoff),
    ...restarts,
  ];
}

/**
 * Returns the time after each partition in which TCP's backoff can keep a link silent, and then deliver old
 * heartbeats. This applies only to flatline's own nodes.
 */
export function findBackoffSpans(trial: RecordedTrial, link: Link): TimeSpan[] {
  const { faultEvents, scenario } = trial.plan;
  if (scenario.topology.shape === 'members') return [];
  const isRetransmitted = (effect: FaultEffect): boolean =>
    targetsLinks(effect) &&
    getPartitionedLinks(effect).length > 0 &&
    causesRetransmissions(effect.impairment, scenario.heartbeat.transport);
  const outages = listLegs(scenario.heartbeat, link)
    .flatMap(getTrialLookups(trial).impairment)
    .filter(({ faultEvent }) => isRetransmitted(faultEvents[faultEvent]!.effect))
    .map(({ began, ended }) => ({ from: began[0], until: ended[0] }));
  return mergeSpans(outages).map((outage) => ({ from: outage.until, until: withTcpBackoff(outage).until }));
}

/**
 * Extends an outage by the worst-case TCP backoff: the next retransmission can take as long again as the
 * outage lasted.
 */
function withTcpBackoff({ from, until }: TimeSpan): TimeSpan {
  return { from, until: until + Math.min(until - from, MAX_TCP_BACKOFF_MS) };
}

/**
 * Returns the spans from the restart of a real system's node until that node was ready. A fault on another
 * node during such a span hits an incomplete cluster.
 */
export function findNodeRestartSpans({ plan, faultRecords, product }: RecordedTrial): TimeSpan[] {
  if (!product) return [];
  return faultRecords
    .filter(({ faultEvent }) => getCrashedNode(plan.faultEvents[faultEvent]!.effect) !== undefined)
    .map(({ ended: [from, until] }) => ({ from, until }));
}

/** Returns the planned scored time of a trial, even if the trial ended early. */
export function getPlannedScoredSpans({ plan }: RecordedTrial): TimeSpan[] {
  return mergeSpans(plan.phases.filter(({ score }) => score).map(({ from, until }) => ({ from, until })));
}

/** Returns the scored time of a trial, up to the time at which the trial actually ended. */
export function getActualScoredSpans(trial: RecordedTrial): TimeSpan[] {
  return intersectSpans(getPlannedScoredSpans(trial), [{ from: 0, until: trial.end.end }]);
}

export function getPhaseSpans({ plan }: RecordedTrial, phase: string): TimeSpan[] {
  const { from, until } = plan.phases.find(({ name }) => name === phase)!;
  return [{ from, until }];
}

/**
 * Returns the rewarm period: the time after a restart in which new false positives are not counted. The
 * default of 20 heartbeat intervals is a judgement call. A connection system gets none by default, because it
 * calls `up()` when it is ready.
 */
export function getRewarmDuration({ plan }: Pick<RecordedTrial, 'plan'>): Ms {
  const { rewarm, heartbeat } = plan.scenario;
  return rewarm ?? (getSubjectTraits(plan.pattern).needsRewarm ? 20 * heartbeat.interval : 0);
}
