/** The rule that, after the last fault, every node of a cluster trusts every other that it monitors. */
import type { Ms, NodeId } from '../../../../base/model/cluster.ts';
import type { TrustRule } from '../../../../base/model/rules.ts';
import { getReasonText, type NotJudgedReason } from '../../../../base/result/not-judged.ts';
import type { ResultWarning } from '../../../../base/result.ts';
import { asClusterSystem } from '../../../../base/subject.ts';
import { formatDurationSpaced } from '../../../../base/util/format-time.ts';
import { formatList } from '../../../../base/util/text.ts';
import { isMonitoringUnknown, isQuickRestart } from '../../../../trace/programs/judged-pairs.ts';
import type { RecordedTrial } from '../../../../trace/trace.ts';
import { formatChaosTime, type JudgedPair } from '../../checks/chaos-pairs.ts';
import { isHealthyDuring } from '../../checks/chaos-recovery.ts';
import type {
  RuleDefinition,
  RuleInput,
  RulePlan,
  RuleSubject,
  RuleWarningContext,
} from '../../rules/definition.ts';
import { notJudged, RULE_HELD, type RuleOutcome } from '../../rules/outcome.ts';
import { describeOutcomeReason } from '../../rules/reasons.ts';
import { lacksLoggedTrust } from '../logged-trust.ts';
import { type CalmPeriod, findCalmPeriod } from './calm.ts';
import { judgeForgottenPeers } from './forgotten-peers.ts';
import { mayBeUnmonitored } from './monitoring.ts';
import { failsForLastingSuspicion } from './repeated.ts';
import { listTrustSettings } from './settings.ts';

/** A suspicion of a running, reachable and monitored peer that lasts until the trial ends. */
interface OpenSuspicion {
  readonly node: NodeId;
  readonly peer: NodeId;
  readonly from: Ms;
  /** The start of the time in which `node` has monitored `peer` without a break. */
  readonly monitoredFrom: Ms;
}

/** The number of groups of observers that a description names. */
const MAX_NAMED_GROUPS = 3;

export const SUSPICION_ENDS_RULE: RuleDefinition<TrustRule> = {
  family: 'trust',
  level: 'fail',
  scenario: 'long-isolation',
  shown: 'if-violated',
  plan: planSuspicionEnds,
  judge: judgeSuspicions,
  isCoveredBy: failsForLastingSuspicion,
  warn: warnOfOpenSuspicion,
};

/** The rule applies to each cluster that logs suspicions. In a chaos search, `recovery` takes its place. */
function planSuspicionEnds({
  scenario,
  systems,
  candidate,
  earlierRules,
}: RuleSubject): RulePlan<TrustRule> | undefined {
  const cluster = listTrustSettings(scenario, systems).find(({ label }) => label === candidate.label);
  if (!cluster || earlierRules.some(({ name }) => name === 'recovery')) return undefined;
  const { settings } = cluster;
  const limit = formatDurationSpaced(settings.allowance);
  return { demand: `after the last fault, the nodes trust each other within ${limit}`, settings };
}

/**
 * Fails for a forgotten peer, and for a suspicion that outlasts the allowance and never ends. One that ends late,
 * or comes back, is a false positive, which a threshold can limit.
 */
function judgeSuspicions(
  { allowance, lacksTrustPattern }: TrustRule,
  { trial, pairs, until }: RuleInput,
): RuleOutcome {
  if (trial.end.end < until) return notJudged('not-recorded');
  if (lacksTrustPattern) return notJudged('no-trust-pattern');
  if (trial.end.how !== 'complete') return notJudged('ended-early');
  const open = pairs.flatMap((pair) => findOpenSuspicion(trial, pair) ?? []);
  const leaveOpen = (reason: NotJudgedReason): RuleOutcome => ({
    kind: 'not-judged',
    reason,
    ...(open.length > 0 && { openSuspicion: describeSuspicions(open) }),
  });
  const calm = findCalmPeriod(trial);
  if (!calm) return leaveOpen('endless-fault');

  const findDeadline = ({ from, monitoredFrom }: OpenSuspicion): Ms =>
    Math.max(calm.connectedFrom, from, monitoredFrom) + allowance;
  const certain = open.filter(({ peer }) => !mayBeUnmonitored(trial, pairs, peer));
  const overdue = certain
    .filter((suspicion) => findDeadline(suspicion) < trial.end.end)
    .sort((a, b) => a.from - b.from);
  if (overdue.length > 0) return describeViolation(trial, calm, overdue, findDeadline(overdue[0]!));
  const forgotten = judgeForgottenPeers({ trial, pairs, until }, calm.connectedFrom + allowance);
  if (forgotten) return forgotten;

  const isLongEnough = calm.connectedFrom + allowance < trial.end.end;
  if (certain.length > 0) return leaveOpen(isLongEnough ? 'fresh-suspicion' : 'ends-too-soon');
  if (open.length > 0) return leaveOpen('unknown-monitoring');
  const needsTrustLine = !hasOnlyQuickRestarts(trial) || isMonitoringUnknown(trial);
  if (needsTrustLine && lacksLoggedTrust(trial)) return leaveOpen('no-trust-line');
  // A node that has restarted suspects nobody, and its peers may not have missed it yet.
  return isLongEnough || hasRegainedTrust(pairs, calm) ? RULE_HELD : leaveOpen('ends-too-soon');
}

function warnOfOpenSuspicion(
  { name, allowance }: TrustRule,
  { row, totals }: RuleWarningContext,
): ResultWarning | undefined {
  if (!totals.firstOpenSuspicion) return undefined;
  const { openSuspicion, trial, reason } = totals.firstOpenSuspicion;
  return {
    id: 'open-suspicion',
    message: `in ${row}, ${openSuspicion} when trial ${trial} ended, which is not judged because ${describeOutcomeReason(reason)}`,
    advice:
      reason === 'unknown-monitoring'
        ? `${name} ${getReasonText(reason).remedy}`
        : `to see whether it ends, leave more than ${formatDurationSpaced(allowance)} after the last fault, plus the length of a partition, as long-isolation does`,
    candidate: row,
  };
}

/** Nobody has to notice a quick restart, so no line about trust is due after it. */
function hasOnlyQuickRestarts({ plan }: RecordedTrial): boolean {
  return plan.faultEvents.length > 0 && plan.faultEvents.every((event) => isQuickRestart(event, plan));
}

function findOpenSuspicion(trial: RecordedTrial, pair: JudgedPair): OpenSuspicion | undefined {
  const { end } = trial.end;
  const { observation, truth, opinion } = pair;
  const { from: peer, to: node } = observation.link;
  const suspicion = opinion.spans('suspect', observation.from, end).at(-1);
  if (!suspicion || suspicion.until < end || !isHealthyDuring(pair, suspicion)) return undefined;
  const monitoredFrom = truth.watched ? truth.watched.find(({ until }) => until >= end)?.from : 0;
  if (monitoredFrom === undefined || hasAbdicated(trial, peer)) return undefined;
  return { node, peer, from: suspicion.from, monitoredFrom };
}

/** Followers are right to give up a leader that has stepped down. `leader-elected` judges what follows. */
function hasAbdicated({ plan, product }: RecordedTrial, peer: NodeId): boolean {
  if (!asClusterSystem(plan.pattern)?.roles.includes('leader')) return false;
  const latest = product?.leadership?.events.findLast(({ node }) => node === peer);
  return product?.leaders?.at(-1)?.node === peer && latest?.kind === 'stepped-down';
}

/** The trust with which a node starts is not regained. */
function hasRegainedTrust(pairs: readonly JudgedPair[], calm: CalmPeriod): boolean {
  return pairs.some(({ observation, opinion }) =>
    opinion.flips.some((at) => at > observation.from && at >= calm.from && opinion.at(at) === 'trust'),
  );
}

function describeViolation(
  trial: RecordedTrial,
  calm: CalmPeriod,
  overdue: readonly OpenSuspicion[],
  deadline: Ms,
): RuleOutcome {
  const { node, peer, from } = overdue[0]!;
  const since = Math.max(calm.from, from);
  const followsFault = from <= calm.from && calm.from > trial.plan.scenario.warmup;
  const start = followsFault ? 'the last fault ended at' : 'the suspicion began at';
  const period = `${formatDurationSpaced(trial.end.end - since)} after ${start} ${formatChaosTime(trial, since)}`;
  const doubt = lacksLoggedTrust(trial) ? ', and no log line matched a `trust` pattern' : '';
  return {
    kind: 'violated',
    violation: `${describeSuspicions(overdue)} when the trial ended, ${period}${doubt}`,
    symptom: { kind: 'no-recovery', node, peer, since, at: deadline },
  };
}

/** Names the observers that suspect the same peers together, as in `n1 and n2 still suspected n3`. */
function describeSuspicions(suspicions: readonly OpenSuspicion[]): string {
  const observers = [...Map.groupBy(suspicions, ({ node }) => node)].map(([node, own]) => ({
    node,
    peers: formatList(own.map(({ peer }) => peer).sort()),
  }));
  const clauses = [...Map.groupBy(observers, ({ peers }) => peers)].map(
    ([peers, group]) => `${formatList(group.map(({ node }) => node).sort())} still suspected ${peers}`,
  );
  const rest = clauses.length > MAX_NAMED_GROUPS ? ', among others,' : '';
  return `${clauses.slice(0, MAX_NAMED_GROUPS).join(', and ')}${rest}`;
}
