/** The rules that hold in every scenario for a cluster that declares `leads`. */
import { getWallClockStep } from '../../../base/effects.ts';
import type { LeadershipRule, Ms, NodeId } from '../../../base/model.ts';
import { formatDurationSpaced } from '../../../base/util/format-time.ts';
import { formatList } from '../../../base/util/text.ts';
import { intersectSpans, mergeSpans, subtractSpans, type TimeSpan } from '../../../trace/timeline.ts';
import type { LeadershipLog, RecordedTrial } from '../../../trace/trace.ts';
import type { ChaosOutcome } from '../checks/chaos-pairs.ts';
import { formatTrialTime } from '../trial-wording.ts';
import {
  findMajoritySpans,
  listDisturbances,
  type MajoritySpan,
  omitSteadyClockOffsets,
} from './majority.ts';
import { findOwnerOverlap } from './owners.ts';
import { findStoreAccessSpans, getStores } from './store-access.ts';
import {
  findOverlaps,
  findOwnTerms,
  findPossibleTerms,
  type LeaderTerm,
  listAnnouncedLeaders,
} from './terms.ts';

/** Returns undefined if the trial did not exercise the rule. */
export function judgeLeadershipRule(
  { name, within, holdsDuringClockSteps }: LeadershipRule,
  recorded: RecordedTrial,
): ChaosOutcome | undefined {
  const trial = holdsDuringClockSteps ? omitClockSteps(recorded) : recorded;
  const log = trial.product?.leadership;
  if (!log || trial.end.how !== 'complete') return undefined;
  switch (name) {
    case 'leader-elected':
      return judgeElection(trial, log, within);
    case 'single-leader':
      return judgeSingleLeader(trial, log, within);
    case 'single-owner':
      return judgeSingleOwner(trial, log);
  }
}

function omitClockSteps(trial: RecordedTrial): RecordedTrial {
  const faultRecords = trial.faultRecords.filter(
    ({ faultEvent }) => !getWallClockStep(trial.plan.faultEvents[faultEvent]!.effect),
  );
  return { ...trial, faultRecords };
}

/** Returns the periods in which some nodes owe a leader: a connected majority, or candidates with their store. */
export function findElectorateSpans(trial: RecordedTrial): MajoritySpan[] {
  return getStores(trial).length > 0 ? findStoreAccessSpans(trial) : findMajoritySpans(trial);
}

/** Returns the parts of a majority's span in which none of its nodes can have led. */
export function findLeaderlessSpans(majority: MajoritySpan, terms: readonly LeaderTerm[]): TimeSpan[] {
  return subtractSpans([majority], mergeSpans(terms.filter(({ node }) => majority.nodes.includes(node))));
}

function judgeElection(trial: RecordedTrial, log: LeadershipLog, within: Ms): ChaosOutcome | undefined {
  const terms = findPossibleTerms(trial, log, within);
  let isExercised = false;
  for (const majority of findElectorateSpans(trial)) {
    const gaps = findLeaderlessSpans(majority, terms);
    const gap = gaps.find(({ from, until }) => until - from > within);
    if (gap) return describeMissingLeader(trial, log, { ...gap, nodes: majority.nodes }, within);
    const hasElected = gaps.some(({ until }) => until < majority.until);
    isExercised ||= hasElected || majority.until - majority.from > within;
  }
  return isExercised ? { violation: undefined } : undefined;
}

function describeMissingLeader(
  trial: RecordedTrial,
  log: LeadershipLog,
  { from, until, nodes }: MajoritySpan,
  within: Ms,
): ChaosOutcome {
  const announced = listAnnouncedLeaders(log.events, from);
  const latest = announced.at(-1);
  const rivals = announced.filter((node) => node !== latest && nodes.includes(node));
  const length = formatDurationSpaced(until - from);
  const isLost = latest !== undefined && !nodes.includes(latest);
  const period = `for ${length} ${isLost ? `after losing the leader ${latest}` : 'while connected'}`;
  let description = `${formatList(nodes)} elected no leader ${period}, from ${formatTime(trial, from)}`;
  if (getStores(trial).length > 0)
    description = `nobody owned the lease for ${length} while ${formatList(nodes)} could reach the store, from ${formatTime(trial, from)}`;
  if (log.events.every(({ kind }) => kind !== 'announced'))
    description += ': no log line matched a `leads` pattern';
  else if (log.stepDowns === 'unknown' && rivals.length > 0)
    description = `several nodes lead at once, or none: ${formatList([...rivals, latest!])} each announced leadership, and none took over ${period} (\`stepsDown\` tells which)`;
  const node = nodes[0]!;
  const peer = isLost ? latest : nodes.at(-1)!;
  return {
    violation: description,
    symptom: { kind: 'defect', defect: 'no-leader', description, node, peer, since: from, at: from + within },
  };
}

/**
 * Several leaders are a violation only within a connected majority, because Raft permits a stale leader outside
 * it. The rule holds only once the whole cluster has been connected for long enough.
 */
function judgeSingleLeader(trial: RecordedTrial, log: LeadershipLog, within: Ms): ChaosOutcome | undefined {
  if (log.stepDowns === 'unknown') return undefined;
  const isLong = ({ from, until }: TimeSpan): boolean => until - from > within;
  // A clock that stays wrong can delay an election, but does not keep two leaders from hearing each other.
  const disturbances = omitSteadyClockOffsets(listDisturbances(trial));
  const majorities = findMajoritySpans(trial, disturbances).filter(isLong);
  const allTerms = findOwnTerms(trial, log);
  const [found] = majorities.flatMap((majority) => {
    const terms = allTerms.filter(({ node }) => majority.nodes.includes(node));
    const overlap = intersectSpans(findOverlaps(terms), [majority]).find(isLong);
    return overlap ? [{ terms, overlap }] : [];
  });
  if (!found) {
    const wasCalm = majorities.some(({ nodes }) => nodes.length === trial.plan.nodes.length);
    return wasCalm ? { violation: undefined } : undefined;
  }

  const { terms, overlap } = found;
  const at = overlap.from + within;
  const leaders = terms.filter(({ from, until }) => from <= at && at < until).map(({ node }) => node);
  const length = formatDurationSpaced(overlap.until - overlap.from);
  const description = `${formatList(leaders)} led at once for ${length} while connected, from ${formatTime(trial, overlap.from)}`;
  const [node, peer] = leaders as [NodeId, NodeId];
  return {
    violation: description,
    symptom: { kind: 'defect', defect: 'several-leaders', description, node, peer, since: overlap.from, at },
  };
}

function judgeSingleOwner(trial: RecordedTrial, log: LeadershipLog): ChaosOutcome | undefined {
  if (log.stepDowns === 'unknown' || log.events.every(({ kind }) => kind !== 'announced')) return undefined;
  const overlap = findOwnerOverlap(trial, log);
  if (overlap.kind === 'none') return { violation: undefined };
  if (overlap.kind !== 'proven') return undefined;

  const { span, at, owners } = overlap;
  const length = formatDurationSpaced(span.until - span.from);
  const description = `${formatList(owners)} owned the lease at once for ${length} while running, from ${formatTime(trial, span.from)}`;
  const [node, peer] = owners as [NodeId, NodeId];
  return {
    violation: description,
    symptom: { kind: 'defect', defect: 'several-leaders', description, node, peer, since: span.from, at },
  };
}

function formatTime(trial: RecordedTrial, time: Ms): string {
  return time < trial.plan.scenario.warmup ? 'the warm-up' : formatTrialTime(time, trial.plan.scenario);
}
