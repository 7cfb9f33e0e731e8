/** Diagnoses a wrong opinion of a peer: a suspicion that lasts, one that is missing, and one without a reason. */
import { getStalledNode } from '../../../base/effects.ts';
import type { EventOfKind } from '../../../base/event-log.ts';
import type { Ms, NodeId } from '../../../base/model.ts';
import type { Symptom } from '../../../base/result/failure.ts';
import type { TimeSpan } from '../../../trace/timeline.ts';
import { formatLength } from '../../scoring/trial-wording.ts';
import type { FaultSpan } from '../log-index.ts';
import { cutsLink, spanUntil, stopsNode } from './history.ts';
import {
  type ClusterContext,
  type ClusterFinding,
  describeBarrier,
  formatClusterTime,
  formatTraffic,
  MIN_CONTACT_MESSAGES,
} from './rule.ts';
import { describeSilence, findSilence, markSilence } from './silence.ts';

/** A suspicion this soon after a freeze comes from an overdue timer. A judgement call. */
const MAX_WAKE_UP_MS: Ms = 250;

interface LastingSuspicion {
  readonly suspicion: EventOfKind<'suspects' | 'trusts'>;
  /** The time in which the suspicion lasted, although both nodes and their link had no fault. */
  readonly calm: TimeSpan;
  /** The latest fault of the two nodes or their link. */
  readonly fault: FaultSpan | undefined;
}

export function diagnoseLastingSuspicion(
  context: ClusterContext,
  symptom: Symptom,
): ClusterFinding | undefined {
  const { history } = context;
  const { node, peer, at } = symptom;
  const suspicion = history.findOpinion(node, peer, at);
  if (suspicion?.kind !== 'suspects') return undefined;
  const withoutFaults = history.findCalm([node, peer], at);
  if (!withoutFaults) return { events: [suspicion] };
  const calm = {
    from: Math.max(withoutFaults.from, suspicion.at),
    until: Math.min(withoutFaults.until, history.findNextOpinion(node, peer, at)?.at ?? Infinity),
  };
  const fault = history.listFaultsAmong([node, peer]).findLast(({ from }) => from < at);
  const lasting = { suspicion, calm, fault };
  return (
    explainLostContact(context, lasting) ?? explainIgnoredPeer(context, lasting) ?? { events: [suspicion] }
  );
}

function explainLostContact(
  context: ClusterContext,
  { suspicion, calm, fault }: LastingSuspicion,
): ClusterFinding | undefined {
  const { history } = context;
  const { node, peer } = suspicion;
  // A peer that was only slow, or that the node knows only through others, has not given up.
  if (history.findNextOpinion(node, peer, calm.from)?.at === calm.until) return undefined;
  const onset = Math.min(fault?.from ?? Infinity, suspicion.at);
  const ofPeer = findSilence(context, peer, [node], calm, onset);
  if (ofPeer?.since === undefined) return undefined;
  const ofNode = findSilence(context, node, [peer], calm, onset);
  const silences = ofNode ? [ofPeer, ofNode] : [ofPeer];
  const start = history.findStart(peer, calm.until);
  const isRestarted = start !== undefined && start.at > ofPeer.since;
  const restart = isRestarted ? ` ${peer} restarted at ${formatClusterTime(context, start.at)}.` : '';
  return {
    diagnosis: {
      rule: 'no-further-contact',
      cause: 'A node never contacts its peers again.',
      evidence: `${silences.map((silence) => describeSilence(context, silence)).join(', and ')}, although both ran and their link had no fault for ${formatLength(calm.until - calm.from)} from ${formatClusterTime(context, calm.from)}.${restart}`,
      fix: 'Keep trying the peers that are down: go on sending them heartbeats, or reconnect or join the known addresses again from time to time, and after a restart.',
    },
    events: [suspicion, fault?.ended],
    marks: silences.flatMap(markSilence),
  };
}

function explainIgnoredPeer(
  context: ClusterContext,
  { suspicion, calm, fault }: LastingSuspicion,
): ClusterFinding | undefined {
  const { history } = context;
  const { node, peer } = suspicion;
  const heard = history.findArrived([peer], [node], calm);
  const middle = (calm.from + calm.until) / 2;
  if (!heard || heard.messages < MIN_CONTACT_MESSAGES || heard.first > middle || heard.last < middle)
    return undefined;
  const start = history.findStart(peer, calm.until);
  const isRestarted = start !== undefined && fault !== undefined && start.at > fault.from;
  const fix = isRestarted
    ? 'Accept a restarted peer, whose sequence numbers, counters or ID begin anew: give each start an incarnation number.'
    : 'Trust a peer again when it is heard, or let it refute the suspicion.';
  const hasLoggedTrust = history.index.list('trusts').length > 0;
  return {
    diagnosis: {
      rule: 'peer-ignored',
      cause: 'A node hears its peer again, but keeps suspecting it.',
      evidence: `${isRestarted ? `${peer} restarted at ${formatClusterTime(context, start.at)}. ` : ''}${formatTraffic(context, heard)} of ${peer} reached ${node} from ${formatClusterTime(context, heard.first)} to ${formatClusterTime(context, heard.last)}, and ${node} logged no trust in that time.`,
      fix: hasLoggedTrust ? fix : `${fix} If it does, check that a \`trust\` pattern matches its line.`,
    },
    events: [suspicion, fault?.ended],
    marks: [{ at: heard.first, node, text: `hears ${peer} again` }],
  };
}

export function diagnoseMissingSuspicion(
  context: ClusterContext,
  { node, peer, since, at }: Symptom,
): ClusterFinding | undefined {
  const { history } = context;
  const fault = history
    .listActiveFaults(Math.max(since, at - history.index.sameMoment))
    .find((active) => stopsNode(active, peer) || cutsLink(active, peer, node));
  if (!fault || history.findOpinion(node, peer, at)?.kind === 'suspects') return undefined;
  const wasStopped = history.index.faults.some(
    (other) => stopsNode(other, node) && other.from < at && other.until > fault.from,
  );
  if (wasStopped || canBeVouchedFor(context, peer, node, fault.from)) return undefined;
  const heard = history.findArrived([peer], [node], spanUntil(at));
  if (heard && heard.last > (fault.from + at) / 2) return undefined;
  const later = history.findNextOpinion(node, peer, at);
  const isLate = later?.kind === 'suspects' && later.at <= fault.until;
  const silentSince = Math.max(heard?.last ?? -Infinity, fault.from);
  const outcome = isLate
    ? `${node} suspected it only after ${formatLength(later.at - silentSince)}`
    : `${node} logged no suspicion in ${formatLength(Math.min(fault.until, history.end) - silentSince)}`;
  return {
    diagnosis: {
      rule: 'silent-peer-trusted',
      cause: 'A node goes on trusting a silent peer.',
      evidence: `${describeBarrier(context, fault, peer, node)}. Nothing of it reached ${node}, and ${outcome}.`,
      fix: isLate
        ? 'Shorten the timeout, and restart it only when a message of that peer arrives. If the delay is intended, allow more time.'
        : 'Give each peer a timeout that only its own messages restart. A successful send, an open socket or an old rumour is no sign of life.',
    },
    events: [fault.began, isLate ? later : undefined],
  };
}

/** Whether a third node still heard the peer, and could pass that on. */
function canBeVouchedFor({ history }: ClusterContext, peer: NodeId, node: NodeId, at: Ms): boolean {
  if (history.listActiveFaults(at).some((fault) => stopsNode(fault, peer))) return false;
  return history.index.log.nodes.some(
    (other) =>
      other !== node &&
      other !== peer &&
      !history.isLost(peer, other, at) &&
      !history.isLost(other, node, at),
  );
}

/** Without a cause, returns the suspicion and the timer that led to it. */
export function diagnoseFalseSuspicion(
  context: ClusterContext,
  { node, peer, at }: Symptom,
): ClusterFinding | undefined {
  const { history } = context;
  const { index } = history;
  const opinion = history.findOpinion(node, peer, at);
  if (opinion?.kind !== 'suspects') return undefined;
  const line = index.list('log', node, { after: opinion.at - index.sameMoment, until: opinion.at }).at(-1);
  const timer = line && index.getTriggeringTimer(line);
  const fired = timer?.changes.findLast((change) => change.kind === 'timer-fired' && change.at <= opinion.at);
  const acted = { events: [fired, opinion], call: { site: timer?.set.site } };
  const freeze = index.faults.find(
    ({ effect, until }) =>
      getStalledNode(effect) === node && until <= opinion.at && opinion.at - until <= MAX_WAKE_UP_MS,
  );
  if (!freeze || !history.isComplete) return acted;
  const hadOtherFault = history
    .listFaultsAmong([node, peer])
    .some((fault) => fault !== freeze && fault.from < opinion.at && fault.until > freeze.from);
  if (hadOtherFault) return acted;
  return {
    ...acted,
    diagnosis: {
      rule: 'own-pause-blamed',
      cause: 'A node takes its own pause for the silence of its peer.',
      evidence: `${describeBarrier(context, freeze, node, peer)}, and suspected ${peer} as it woke. ${peer} and the link had no fault meanwhile.`,
      fix: 'When a check runs much later than planned, read the waiting messages or probe again before you suspect anyone.',
    },
    events: [freeze.ended, ...acted.events],
  };
}
