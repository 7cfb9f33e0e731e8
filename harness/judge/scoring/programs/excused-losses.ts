/**
 * Finds the losses of a connection that no check counts: those that an end has planned, and those in the time
 * that the recovery limit adds to a scenario, which tests only whether a client comes back and stays.
 */
import { endsStreamsMidEvent } from '../../../base/effects.ts';
import { type Link, linkName, type Ms, type NodeId } from '../../../base/model/cluster.ts';
import type { ResultWarning } from '../../../base/result.ts';
import { lowerBound } from '../../../base/stats/arrays.ts';
import { memoizeWeak } from '../../../base/stats/memoize.ts';
import { getPromise, getRecoveryLimit, requireConnectionSystem } from '../../../base/subject.ts';
import { mergeSpans, type TimeSpan } from '../../../trace/timeline.ts';
import type { Observation, PlannedClose, RecordedTrial } from '../../../trace/trace.ts';
import { listDeclaredGiveUps } from './give-ups.ts';
import { findHiddenSpans, listHiddenCloses } from './hidden-closes.ts';
import { listProbes } from './probes.ts';
import { formatLength, formatTrialTime, nameNode } from './trial-wording.ts';

/** A client that is away for this many times the interval plus the timeout may never return. A judgement call. */
const LONG_ABSENCE_PROMISES = 5;
/** An opinion can be recorded this much later than its call of `down()`. */
const SAME_TIME_MS: Ms = 1;

/** The times of the drops that were planned, by the name of the link on which each end received. */
const getPlannedDrops = memoizeWeak((trial: RecordedTrial): Map<string, Ms[]> => {
  const { plan, product } = trial;
  const closes = [
    ...(product?.plannedCloses ?? []),
    ...listHiddenCloses(trial),
    ...listProbes(trial),
    ...listEndedStreams(trial),
  ].sort((a, b) => a.at - b.at);
  if (closes.length === 0) return new Map();
  const system = requireConnectionSystem(plan.pattern);
  const { timeout, setup } = system;
  const promise = getPromise(system);
  const times = closes.map(({ at }) => at);
  // The end that says so may report before or after the other one, as after a graceful close.
  const planned = (product!.drops ?? []).filter(({ node, peer, at, upAt = -Infinity }) => {
    const isOfConnection = (close: PlannedClose): boolean =>
      [node, peer].includes(close.node) &&
      [node, peer].includes(close.peer) &&
      close.upAt <= at + SAME_TIME_MS &&
      Math.abs(close.upAt - upAt) <= timeout;
    const first = lowerBound(times, Math.max(upAt, at - promise));
    // A built-in peer reports before it closes, so its close does not excuse an end that had already given up.
    const canBeCause = (close: PlannedClose): boolean =>
      close.node !== setup?.builtInPeer || close.at <= at + SAME_TIME_MS;
    return closes
      .slice(first, lowerBound(times, at + promise + SAME_TIME_MS))
      .filter(canBeCause)
      .some(isOfConnection);
  });
  const byLink = Map.groupBy(planned, ({ node, peer }) => linkName({ from: peer, to: node }));
  return new Map([...byLink].map(([name, drops]) => [name, drops.map(({ at }) => at)]));
});

/** The fault `cut-event` plans the end of each stream that is open when it strikes. */
function listEndedStreams({ plan, product, faultRecords }: RecordedTrial): PlannedClose[] {
  return faultRecords
    .filter(({ faultEvent }) => endsStreamsMidEvent(plan.faultEvents[faultEvent]!.effect))
    .flatMap(({ began: [struckAt] }) =>
      (product?.drops ?? []).flatMap(({ node, peer, at, upAt }) =>
        upAt !== undefined && upAt <= struckAt && struckAt <= at ? { node, peer, at: struckAt, upAt } : [],
      ),
    );
}

/** Whether a link's connection was lost at `lostAt` because one of its ends closed it by plan. */
export function isPlannedDisconnect(trial: RecordedTrial, link: Link, lostAt: Ms): boolean {
  const times = getPlannedDrops(trial).get(linkName(link)) ?? [];
  return (times[lowerBound(times, lostAt - SAME_TIME_MS)] ?? Infinity) <= lostAt;
}

export function isLossExcused(trial: RecordedTrial, link: Link, lostAt: Ms): boolean {
  const { addedForRecovery = [] } = trial.plan.scenario;
  return (
    addedForRecovery.some(({ from, until }) => from <= lostAt && lostAt < until) ||
    isPlannedDisconnect(trial, link, lostAt)
  );
}

/**
 * Each span lasts from an excused loss until the next connection, but at most for the recovery limit. For a
 * hidden page, that limit counts from when it is shown.
 * @param maxLength a shorter limit of the check
 */
export function listExcusedAbsences(
  trial: RecordedTrial,
  { link, opinions }: Observation,
  maxLength = Infinity,
): TimeSpan[] {
  if (getPlannedDrops(trial).size === 0 && !trial.plan.scenario.addedForRecovery) return [];
  const limit = Math.min(maxLength, getRecoveryLimit(requireConnectionSystem(trial.plan.pattern)));
  const hidden = findHiddenSpans(trial, getClient(link));
  const [changes = []] = opinions;
  return changes.flatMap(({ state, at }, i) => {
    if (state === 'trust' || !isLossExcused(trial, link, at)) return [];
    const dueFrom = hidden.find(({ from, until }) => from <= at && at < until)?.until ?? at;
    return { from: at, until: Math.min(changes[i + 1]?.at ?? Infinity, dueFrom + limit) };
  });
}

/**
 * Returns the spans in which no check demands a connection: the excused absences, and those after a declared
 * give-up. The loss that led to a give-up can still be a false positive.
 */
export function listAllowedAbsences(
  trial: RecordedTrial,
  observation: Observation,
  maxLength?: Ms,
): TimeSpan[] {
  const excused = listExcusedAbsences(trial, observation, maxLength);
  const giveUps = listDeclaredGiveUps(trial, getClient(observation.link));
  return giveUps.length === 0 ? excused : mergeSpans([...excused, ...giveUps]);
}

export function getClient({ from, to }: Link): NodeId {
  return to === 'server' ? from : to;
}

/** Warns if a trial without faults at its end was too short to judge whether a client comes back. */
export function warnOfUnjudgedReturn(trial: RecordedTrial): ResultWarning | undefined {
  const { plan, product, observations, faultRecords, end } = trial;
  if (!product?.plannedCloses) return undefined;
  const latest = end.end - LONG_ABSENCE_PROMISES * getPromise(requireConnectionSystem(plan.pattern));
  for (const observation of observations) {
    const absence = listExcusedAbsences(trial, observation).at(-1);
    if (!absence || absence.until < end.end || absence.from > latest) continue;
    if (
      !isPlannedDisconnect(trial, observation.link, absence.from) ||
      faultRecords.some(({ ended }) => ended[1] > absence.from)
    )
      continue;
    return {
      id: 'unjudged-return',
      message: `the return after the planned close at ${formatTrialTime(absence.from, plan.scenario)} was not judged: ${nameNode(observation.link.to)} still had no connection when the trial ended, ${formatLength(end.end - absence.from)} later`,
      advice: 'run a longer scenario such as day, or export a shorter recoveryLimit',
    };
  }
  return undefined;
}
