/** Says which end of a connection system violated a check, when, and for which reason. */

import { getStalledNode } from '../../../base/effects.ts';
import type { Expectation } from '../../../base/model/checks.ts';
import type { Link, Ms, NodeId } from '../../../base/model/cluster.ts';
import type { ConnectionEndName } from '../../../base/model/connection.ts';
import type { PlannedScenario } from '../../../base/model/planned-scenario.ts';
import type { CheckResult, ExpectationViolation } from '../../../base/result/checks.ts';
import type { Symptom } from '../../../base/result/failure.ts';
import {
  getRecoveryLimit,
  getSubjectTraits,
  isInVirtualTime,
  requireConnectionSystem,
} from '../../../base/subject.ts';
import { formatTrialName } from '../../../base/trial-number.ts';
import { formatDurationSpaced } from '../../../base/util/format-time.ts';
import { getNodeRole } from '../../../base/watching.ts';
import type { ConnectionDrop, RecordedTrial } from '../../../trace/trace.ts';
import { isFalsePositiveCheck } from '../totals/budget.ts';
import { listCountedFalsePositives } from '../trial/counted-false-positives.ts';
import { scoreObservation } from '../trial/observation.ts';
import type { TrialPairOpinions } from '../trial/pairs.ts';
import { buildScoringScope } from '../trial/scope.ts';
import { getPhaseSpans, getPlannedScoredSpans } from '../trial/truth.ts';
import { formatTrialTime } from './trial-wording.ts';

/**
 * Adds the first wrongly dropped connection to each violated threshold on false positives.
 * @param rereadTrials called only if there is such a threshold
 */
export function addDropsToChecks(
  checks: readonly CheckResult[],
  { candidates, scenario }: Pick<PlannedScenario, 'candidates' | 'scenario'>,
  rereadTrials: () => Iterable<RecordedTrial>,
  getOpinions: (trial: RecordedTrial) => TrialPairOpinions,
): CheckResult[] {
  return checks.map((check) => {
    if (check.verdict !== 'fail' || check.kind !== 'threshold') return check;
    const index = candidates.findIndex(({ label }) => label === check.row);
    const { reportsConnections } = getSubjectTraits(candidates[index]?.pattern);
    if (!reportsConnections || !isFalsePositiveCheck(check)) return check;
    for (const trial of rereadTrials()) {
      const first = findFirstFalsePositive(trial, getOpinions(trial), index, check.phase);
      const drop = first && describeFalsePositive(trial, first);
      if (drop === undefined) continue;
      const inTrial = scenario.trials > 1 ? `in ${formatTrialName(trial.plan)}, ` : '';
      return { ...check, why: `${check.why}; ${inTrial}${drop}` };
    }
    return check;
  });
}

/** Returns undefined if no drop of a connection caused it. */
export function describeFalsePositive(trial: RecordedTrial, { node, peer, at }: Symptom): string | undefined {
  return describeLoss(trial, { from: peer, to: node }, at);
}

/**
 * Returns the first suspicion that counts as a false positive in a phase, or in any if `phase` is null.
 * @param end restricts the search to this end of a connection system
 */
export function findFirstFalsePositive(
  trial: RecordedTrial,
  { pairs, opinionOf }: TrialPairOpinions,
  candidateIndex: number,
  phase: string | null,
  end?: ConnectionEndName,
): Symptom | undefined {
  const { views } = buildScoringScope(trial, pairs, getPlannedScoredSpans(trial));
  const symptoms = pairs.flatMap((pair, i): Symptom | [] => {
    const opinion = opinionOf(candidateIndex, pair);
    if (!opinion || (end !== undefined && getNodeRole(pair.observation.link.to) !== end)) return [];
    const first = listCountedFalsePositives(scoreObservation(views[i]!, opinion)).find(
      ({ at }) =>
        phase === null || getPhaseSpans(trial, phase).some(({ from, until }) => from <= at && at < until),
    );
    if (!first) return [];
    const { to: node, from: peer } = pair.observation.link;
    // A suspicion that was right at first becomes a false positive when it outlasts the recovery of the peer.
    const isNew = opinion.flips.some((flip) => Math.abs(flip - first.at) < 1);
    const lostAt = opinion.flips.findLast((flip) => flip <= first.at) ?? 0;
    const recoveredAt = Math.max(lostAt, findLatestFaultEnd(trial, first.at));
    return {
      kind: isNew ? 'false-positive' : 'no-recovery',
      node,
      peer,
      since: isNew ? first.at : recoveredAt,
      at: first.at,
    };
  });
  return symptoms.sort((a, b) => a.at - b.at)[0];
}

function findLatestFaultEnd({ faultRecords }: RecordedTrial, time: Ms): Ms {
  return Math.max(0, ...faultRecords.map(({ ended }) => ended[0]).filter((end) => end <= time));
}

/**
 * Describes the drop because of which an observer has no connection at a time. An end that is not a watcher is
 * never scored, so if it gave the same connection up just before, its drop is named too.
 */
function describeLoss(trial: RecordedTrial, link: Link, time: Ms): string | undefined {
  const own = listDrops(trial, link).findLast(({ at }) => at <= time);
  if (!own) return undefined;
  const { watchers, timeout } = requireConnectionSystem(trial.plan.pattern);
  const earliest = Math.max(own.at - timeout, own.upAt ?? -Infinity);
  const ofPeer = listDrops(trial, { from: link.to, to: link.from }).findLast(
    ({ at, upAt = Infinity }) =>
      earliest < at && at < own.at && upAt >= findPreviousDropTime(trial, link, own),
  );
  if (!ofPeer || watchers.includes(getNodeRole(link.from))) return describeDrop(own, trial);
  return `${describeDrop(ofPeer, trial)}, and ${nameEnd(own.node)} ${formatDropTime(own, trial)}`;
}

function findPreviousDropTime(trial: RecordedTrial, link: Link, drop: ConnectionDrop): Ms {
  return listDrops(trial, link).findLast(({ at }) => at < drop.at)?.at ?? -Infinity;
}

/** A violation of an expectation in words, with its cause if that is known. */
export interface DescribedViolation extends Pick<ExpectationViolation, 'cause'> {
  readonly description: string;
}

/**
 * Describes how the observer of a link violated an expectation.
 * @param violatedAt the first time at which the observer had the wrong opinion
 */
export function describeConnectionViolation(
  { opinion, phase, from: deadline, until }: Pick<Expectation, 'opinion' | 'phase' | 'from' | 'until'>,
  trial: RecordedTrial,
  link: Link,
  violatedAt: Ms,
): DescribedViolation {
  const start = trial.plan.phases.find(({ name }) => name === phase)!.from;
  const observer = nameEnd(link.to);
  const elapsed = formatDurationSpaced(violatedAt - start);
  if (opinion === 'trust') {
    const loss = describeLoss(trial, link, violatedAt);
    const cause = loss ? `; ${loss}` : '';
    const advice = violatedAt <= deadline ? explainLiveDeadline(trial, violatedAt - start) : '';
    // A loss after the deadline is a moment that the headline names too. Before it, the wait matters.
    const when =
      violatedAt > deadline
        ? `at ${formatTrialTime(violatedAt, trial.plan.scenario)}, in`
        : `${elapsed} into`;
    return {
      description: `${observer} had no connection ${when} the phase "${phase}"${cause}${advice}`,
    };
  }
  const missed = `${observer} did not detect a dead peer within ${elapsed}`;
  const drop = listDrops(trial, link).find(({ at }) => start <= at && at < until);
  if (!drop) {
    const calls = trial.product?.unmatchedDowns ?? [];
    const call = calls.find(({ node, at }) => node === link.to && start <= at && at < until);
    if (!call) return { description: `${missed}${explainHiddenKeepalive(trial, link)}` };
    const calledAfter = formatDurationSpaced(call.at - start);
    return {
      description: `${missed}; after ${calledAfter}, it called down() with a value that it never passed to up()`,
      cause: 'unmatched-down',
    };
  }
  const dropped = `dropped the connection after ${formatDurationSpaced(drop.at - start)}${formatReason(drop)}`;
  if (drop.at > violatedAt)
    return { description: `${missed}; it ${dropped}${explainHiddenKeepalive(trial, link)}` };
  return { description: `${observer} ${dropped}, but had a connection again after ${elapsed}` };
}

/**
 * Returns advice for a client that may only be slow to reconnect. A live trial ends before the default
 * recovery limit, so such a client can fail live and pass in a simulation.
 */
function explainLiveDeadline({ plan }: RecordedTrial, waited: Ms): string {
  const system = requireConnectionSystem(plan.pattern);
  const limit = getRecoveryLimit(system);
  const keepsOwnDeadline =
    plan.scenario.adapt?.includes('recovery-limit') &&
    !isInVirtualTime(system) &&
    system.recoveryLimit === undefined;
  if (!keepsOwnDeadline || waited >= limit) return '';
  return `; a live run waits no longer, so if the client is only slow, export \`recoveryLimit\`, or use --simulate, which allows ${formatDurationSpaced(limit)}`;
}

function explainHiddenKeepalive(trial: RecordedTrial, link: Link): string {
  if (!trial.end.keepaliveNodes?.includes(link.to)) return '';
  if (trial.plan.faultEvents.some(({ effect }) => getStalledNode(effect) === link.from))
    return '; it uses TCP keepalive, which the kernel of a frozen peer still answers';
  return '; it has TCP keepalive on, which the proxy hides by acknowledging every probe; if it relies on that, use --kernel-network or --simulate, and a partition of the kind drop';
}

function listDrops({ product }: RecordedTrial, link: Link): ConnectionDrop[] {
  return (product?.drops ?? []).filter(({ node, peer }) => node === link.to && peer === link.from);
}

function describeDrop(drop: ConnectionDrop, trial: RecordedTrial): string {
  const { node, peer } = drop;
  const connection = /\d$/.test(peer) ? `the connection to ${peer}` : 'the connection';
  return `${nameEnd(node)} dropped ${connection} ${formatDropTime(drop, trial)}${formatReason(drop)}`;
}

/** Has the same origin and unit as the times of headlines and timelines. */
function formatDropTime({ at }: ConnectionDrop, { plan }: RecordedTrial): string {
  return at < plan.scenario.warmup ? 'during the warm-up' : `at ${formatTrialTime(at, plan.scenario)}`;
}

function formatReason({ reason }: ConnectionDrop): string {
  return reason === '' ? '' : ` ("${reason}")`;
}

/** Returns `the server` or `the client`, or a name such as `client2` if there are several clients. */
function nameEnd(node: NodeId): string {
  return /\d$/.test(node) ? node : `the ${node}`;
}
