/** The rule that, after the last fault, every node of a cluster trusts every other that it monitors. */
import type { Ms, NodeId, TrustRule } from '../../../base/model.ts';
import type { Symptom } from '../../../base/result/failure.ts';
import type { NotJudgedReason } from '../../../base/result/not-judged.ts';
import { asClusterSystem } from '../../../base/subject.ts';
import { formatDurationSpaced } from '../../../base/util/format-time.ts';
import { formatList } from '../../../base/util/text.ts';
import { isMonitoringUnknown, isQuickRestart } from '../../../trace/judged-pairs.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';
import { formatChaosTime, type JudgedPair } from '../checks/chaos-pairs.ts';
import { isHealthyDuring } from '../checks/chaos-recovery.ts';
import { lacksLoggedTrust } from '../real-systems/logged-trust.ts';
import { type CalmPeriod, findCalmPeriod } from './calm.ts';
import { mayBeUnmonitored } from './monitoring.ts';

export type TrustOutcome =
  | { readonly kind: 'held' }
  | { readonly kind: 'violated'; readonly violation: string; readonly symptom: Symptom }
  | {
      readonly kind: 'not-judged';
      readonly reason: NotJudgedReason;
      /** Says who still suspected a live peer when the trial ended, if anybody did. */
      readonly openSuspicion?: string;
    };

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

/**
 * Fails only for a suspicion that outlasts the allowance and never ends. One that ends late, or comes back, is
 * a false positive, which a threshold can limit.
 */
export function judgeTrustRule(
  { allowance, lacksTrustPattern }: TrustRule,
  trial: RecordedTrial,
  pairs: readonly JudgedPair[],
): TrustOutcome {
  if (lacksTrustPattern) return { kind: 'not-judged', reason: 'no-trust-pattern' };
  if (trial.end.how !== 'complete') return { kind: 'not-judged', reason: 'ended-early' };
  const open = pairs.flatMap((pair) => findOpenSuspicion(trial, pair) ?? []);
  const leaveOpen = (reason: NotJudgedReason): TrustOutcome => ({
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

  const isLongEnough = calm.connectedFrom + allowance < trial.end.end;
  if (certain.length > 0) return leaveOpen(isLongEnough ? 'fresh-suspicion' : 'ends-too-soon');
  if (open.length > 0) return leaveOpen('unknown-monitoring');
  const needsTrustLine = !hasOnlyQuickRestarts(trial) || isMonitoringUnknown(trial);
  if (needsTrustLine && lacksLoggedTrust(trial)) return leaveOpen('no-trust-line');
  // A node that has restarted suspects nobody, and its peers may not have missed it yet.
  return isLongEnough || hasRegainedTrust(pairs, calm) ? { kind: 'held' } : leaveOpen('ends-too-soon');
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
): TrustOutcome {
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
