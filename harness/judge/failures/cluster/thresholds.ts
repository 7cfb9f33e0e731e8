/** Finds where in a trial a threshold on `leader_overlap` or `needless_elections` was exceeded. */
import type { Ms } from '../../../base/model/cluster.ts';
import type { Symptom } from '../../../base/result/failure.ts';
import { formatList } from '../../../base/util/text.ts';
import { intersectSpans } from '../../../trace/timeline.ts';
import type { LeadershipLog, RecordedTrial } from '../../../trace/trace.ts';
import { listLeaderChanges } from '../../scoring/programs/leadership/elections.ts';
import { addKeyToSymptom, splitByKey } from '../../scoring/programs/leadership/keys.ts';
import { findRunningTerms } from '../../scoring/programs/leadership/owners.ts';
import { getStores } from '../../scoring/programs/leadership/store-access.ts';
import { findOverlaps, findOwnTerms, listAnnouncedLeaders } from '../../scoring/programs/leadership/terms.ts';
import { formatLength, formatTrialTime } from '../../scoring/programs/trial-wording.ts';
import { getActualScoredSpans } from '../../scoring/trial/truth.ts';

/** Returns the first overlap that reaches a limit. */
export function findLongOverlap(trial: RecordedTrial, limit: Ms): Symptom | undefined {
  return findFirstOfAnyKey(trial, (log) => findLongOverlapOfKey(trial, log, limit));
}

function findLongOverlapOfKey(trial: RecordedTrial, log: LeadershipLog, limit: Ms): Symptom | undefined {
  if (log.stepDowns !== 'logged') return undefined;
  const terms = getStores(trial).length > 0 ? findRunningTerms(trial, log) : findOwnTerms(trial, log);
  const overlap = intersectSpans(findOverlaps(terms), getActualScoredSpans(trial)).find(
    ({ from, until }) => until - from >= limit,
  );
  if (!overlap) return undefined;
  const { from: since, until } = overlap;
  const leaders = terms.filter((term) => term.from <= since && since < term.until).map(({ node }) => node);
  const [node, peer] = leaders;
  if (node === undefined || peer === undefined) return undefined;
  const verb = getStores(trial).length > 0 ? 'owned the lease' : 'led';
  const description = `${formatList(leaders)} ${verb} at once for ${formatLength(until - since)}, from ${formatTrialTime(since, trial.plan.scenario)}`;
  return { kind: 'defect', defect: 'several-leaders', description, node, peer, since, at: since + limit };
}

/** Returns the first needless election. Its `peer` is the previous leader, which can be the same node. */
export function findNeedlessElection(trial: RecordedTrial): Symptom | undefined {
  return findFirstOfAnyKey(trial, (log) => findNeedlessElectionOfKey(trial, log));
}

function findNeedlessElectionOfKey(trial: RecordedTrial, log: LeadershipLog): Symptom | undefined {
  const scored = getActualScoredSpans(trial);
  const election = listLeaderChanges(trial, log).find(
    ({ at, isNeedless }) =>
      isNeedless && at > 0 && scored.some(({ from, until }) => from <= at && at < until),
  );
  if (!election) return undefined;
  const { leader: node, at } = election;
  const earlier = log.events.filter((event) => event.at < at);
  const peer = listAnnouncedLeaders(earlier, at).at(-1) ?? node;
  const description = `${node} was elected at ${formatTrialTime(at, trial.plan.scenario)}, although no fault had struck the leader ${peer}`;
  return { kind: 'defect', defect: 'needless-election', description, node, peer, since: at, at };
}

function findFirstOfAnyKey(
  { product }: RecordedTrial,
  find: (log: LeadershipLog) => Symptom | undefined,
): Symptom | undefined {
  if (!product?.leadership) return undefined;
  const symptoms = splitByKey(product.leadership).flatMap((log) => {
    const symptom = find(log);
    return symptom ? addKeyToSymptom(symptom, log.key) : [];
  });
  return symptoms.sort((a, b) => a.at - b.at)[0];
}
