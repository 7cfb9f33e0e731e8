/** The chaos rules on the quiet time after the last fault. */
import { getSendingNode, targetsLinks } from '../../../base/effects.ts';
import { type Link, linkName, type Ms } from '../../../base/model/cluster.ts';
import type { Symptom } from '../../../base/result/failure.ts';
import { findMax } from '../../../base/stats/arrays.ts';
import { getSubjectTraits, requireConnectionSystem } from '../../../base/subject.ts';
import { formatDurationSpaced } from '../../../base/util/format-time.ts';
import {
  hasOverlappingSpan,
  intersectSpans,
  mergeSpans,
  subtractSpans,
  type TimeSpan,
} from '../../../trace/timeline.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';
import { followsCall } from '../programs/calls.ts';
import { isLossExcused, listAllowedAbsences } from '../programs/excused-losses.ts';
import { lacksLoggedTrust } from '../programs/logged-trust.ts';
import { findSilencing } from '../programs/silences.ts';
import { notJudged, RULE_HELD, type RuleOutcome } from '../rules/outcome.ts';
import { findBackoffSpans } from '../trial/truth.ts';
import { formatChaosTime, type JudgedPair } from './chaos-pairs.ts';

/** Checks that every live peer is trusted from `bound` after the last fault until the trial ends. */
export function judgeChaosRecovery(
  trial: RecordedTrial,
  pairs: readonly JudgedPair[],
  bound: Ms,
): RuleOutcome {
  const calm = findEndOfFaults(trial);
  const tail = { from: calm + bound, until: trial.end.end };
  if (tail.from >= tail.until) return notJudged('ends-too-soon');

  const { reportsConnections } = getSubjectTraits(trial.plan.pattern);
  const live = pairs.filter((pair) => isHealthyDuring(pair, tail));
  for (const { observation, truth, opinion } of live) {
    // An end of a connection needs a connection, whichever end gave up the last one.
    const watched = (reportsConnections ? undefined : truth.watched) ?? [tail];
    const suspected = intersectSpans(opinion.spans('suspect', tail.from, tail.until), watched);
    const planned = listAllowedAbsences(trial, observation);
    const [wrong] = subtractSpans(suspected, planned);
    if (!wrong) continue;
    const { from: peer, to: observer } = observation.link;
    const since = opinion.flips.findLast((at) => at <= wrong.from) ?? observation.from;
    const end = wrong.until < tail.until ? formatChaosTime(trial, wrong.until) : 'the end of the trial';
    const reason = formatDropReason(trial, observation.link, since);
    const state = reportsConnections ? 'had no connection to' : 'suspected';
    const suspicion = `${observer} ${state} ${peer} from ${formatChaosTime(trial, since)}${reason} until ${end}`;
    return {
      kind: 'violated',
      violation: `the faults ended at ${formatChaosTime(trial, calm)}, but ${suspicion}`,
      symptom:
        since >= tail.from && !planned.some(({ from }) => from === since)
          ? describeLoss(trial, observation.link, since)
          : {
              kind: 'no-recovery',
              node: observer,
              peer,
              since: since >= tail.from ? since : calm,
              at: wrong.from,
            },
    };
  }
  const unheard = trial.silentPairs?.find(({ silence }) => silence > bound);
  if (unheard) return { kind: 'violated', violation: `${unheard.to} never heard from ${unheard.from}` };
  if (lacksLoggedTrust(trial)) return notJudged('no-trust-line');
  return live.length > 0 || (trial.quietPairs ?? 0) > 0 ? RULE_HELD : notJudged('no-live-peer');
}

/**
 * Checks that no connection ends that both ends accepted after the last fault.
 * @param judgesOneEnd set to ignore a loss that only follows from one that the peer has reported
 */
export function judgeChaosStability(
  trial: RecordedTrial,
  pairs: readonly JudgedPair[],
  judgesOneEnd = false,
): RuleOutcome {
  const calm = findEndOfFaults(trial);
  const { end } = trial.end;
  const fresh = pairs
    .filter((pair) => isHealthyDuring(pair, { from: calm, until: end }))
    .flatMap(({ observation: { link }, opinion }) =>
      opinion
        .spans('trust', calm, end)
        .filter(({ from }) => from > calm && wasOpenedAfter(trial, link, from, calm))
        .filter(({ until }) => hasPeerConnected(trial, link, { from: calm, until }))
        .map((span) => ({ ...span, link })),
    );
  if (fresh.length === 0) return notJudged('no-reconnect');

  const [first] = fresh
    .filter(({ link, until }) => until < end && !(judgesOneEnd && followsPeer(trial, link, until)))
    .filter(({ link, until }) => !isLossExcused(trial, link, until) && !followsCall(trial, link, until))
    .sort((a, b) => a.until - b.until);
  if (!first) return RULE_HELD;
  const { link, from, until } = first;
  const connected = `${link.to} connected at ${formatChaosTime(trial, from)}`;
  const lost = `lost the connection ${formatDurationSpaced(until - from)} later`;
  const reason = formatDropReason(trial, link, until);
  return {
    kind: 'violated',
    violation: `the faults ended at ${formatChaosTime(trial, calm)}; ${connected}, and ${lost}${reason}`,
    symptom: { kind: 'false-positive', node: link.to, peer: link.from, since: until, at: until },
  };
}

/** An end that gives up a connection which a fault has left silent was late, and not wrong. */
function describeLoss(trial: RecordedTrial, link: Link, at: Ms): Symptom {
  const place = { node: link.to, peer: link.from, at };
  const silencedAt = findSilencing(trial, link, at);
  return silencedAt === undefined
    ? { kind: 'false-positive', ...place, since: at }
    : { kind: 'missed-detection', ...place, since: silencedAt };
}

export function followsPeer({ plan, product }: RecordedTrial, { from, to }: Link, lostAt: Ms): boolean {
  const { timeout } = requireConnectionSystem(plan.pattern);
  return (product?.drops ?? []).some(
    ({ node, peer, at }) => node === from && peer === to && lostAt - timeout < at && at < lostAt,
  );
}

/**
 * Returns the time of the last change that a fault made. A fault that never ends, such as a step of the wall
 * clock, counts with its start. So does the reset of a connection system, which spares later connections.
 * Application traffic is no fault.
 */
export function findEndOfFaults(trial: RecordedTrial): Ms {
  const { plan, faultRecords } = trial;
  const backoffEnds = plan.links.flatMap((link) => findBackoffSpans(trial, link)).map(({ until }) => until);
  return faultRecords.reduce(
    (latest, { faultEvent, began, ended }) => {
      const { effect, until } = plan.faultEvents[faultEvent]!;
      if (getSendingNode(effect) !== undefined) return latest;
      const resetsOnce =
        getSubjectTraits(plan.pattern).isResetOnce && targetsLinks(effect) && effect.impairment.reset;
      return Math.max(latest, Number.isFinite(until) && !resetsOnce ? ended[1] : began[1]);
    },
    findMax([plan.scenario.warmup, ...backoffEnds.filter((until) => until < trial.end.end)]),
  );
}

/**
 * Whether both nodes of a pair run and reach each other. They do not if a fault lasts until the trial ends.
 */
export function isHealthyDuring({ truth }: JudgedPair, { until }: TimeSpan): boolean {
  const { observed, lives, senderStalls, observerStalls, blocked } = truth;
  const isUpAtEnd = (life: TimeSpan & { crashed: boolean }): boolean => !life.crashed && life.until >= until;
  if (!isUpAtEnd(observed) || !lives.some(isUpAtEnd)) return false;
  return !hasOverlappingSpan(mergeSpans([...senderStalls, ...observerStalls, ...blocked]), until, until);
}

/**
 * Whether the last attempt to connect before `connectedAt` came after `calm`, or no attempt was recorded. An
 * attempt at the very end of a fault may still have met it.
 */
function wasOpenedAfter({ opened }: RecordedTrial, link: Link, connectedAt: Ms, calm: Ms): boolean {
  const client = link.to === 'server' ? link.from : link.to;
  const attempt = opened[linkName({ from: client, to: 'server' })]?.findLast((at) => at <= connectedAt);
  return attempt === undefined || attempt > calm;
}

/**
 * Whether the other end of a link reported a new connection within a span. If it did not, the observer's
 * connection is an old one, whose handshake a fault delayed.
 */
function hasPeerConnected({ observations }: RecordedTrial, link: Link, { from, until }: TimeSpan): boolean {
  const ofPeer = observations.filter((other) => other.link.from === link.to && other.link.to === link.from);
  const changes = ofPeer.flatMap(({ opinions }) => opinions[0] ?? []);
  return (
    changes.length === 0 || changes.some(({ state, at }) => state === 'trust' && from < at && at < until)
  );
}

/** Quotes the reason with which an end of a connection gave it up at `time`, if it gave one. */
function formatDropReason({ product }: RecordedTrial, link: Link, time: Ms): string {
  const drop = product?.drops?.find(
    ({ node, peer, at }) => node === link.to && peer === link.from && Math.abs(at - time) < 1,
  );
  return drop?.reason ? ` ("${drop.reason}")` : '';
}
