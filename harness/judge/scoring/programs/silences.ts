/** Tells when data really stopped reaching an end of a connection system. A fault alone does not prove that. */
import { silencesOpenConnections, targetsLinks } from '../../../base/effects.ts';
import type { Link, Ms } from '../../../base/model/cluster.ts';
import { getPromise, requireConnectionSystem } from '../../../base/subject.ts';
import type { TimeSpan } from '../../../trace/timeline.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';

/** If a trace does not record quiet periods, all of its trial counts as one. */
function listQuietPeriods({ product }: RecordedTrial, link: Link): TimeSpan[] {
  const periods = (product?.events ?? []).filter((event) => event.kind === 'quiet');
  if (periods.length === 0) return [{ from: -Infinity, until: Infinity }];
  return periods
    .filter(({ node, peer }) => node === link.to && peer === link.from)
    .map(({ at, until = Infinity }) => ({ from: at, until }));
}

/**
 * Returns the time from which a fault kept data from a link's receiver, or undefined if data kept arriving.
 * What was under way when the fault struck may still arrive.
 */
export function findStartOfSilence(trial: RecordedTrial, link: Link, fault: TimeSpan): Ms | undefined {
  const latestStart = fault.until + getPromise(requireConnectionSystem(trial.plan.pattern));
  const quiet = listQuietPeriods(trial, link).find(
    ({ from, until }) => from <= latestStart && until > fault.from,
  );
  return quiet && Math.max(fault.from, quiet.from);
}

export function hasHeardBetween(trial: RecordedTrial, link: Link, from: Ms, until: Ms): boolean {
  return !listQuietPeriods(trial, link).some((quiet) => quiet.from <= from && until <= quiet.until);
}

/** Returns the time since which a fault has left a link silent, or undefined if it is not silent at `time`. */
export function findSilencing(trial: RecordedTrial, link: Link, time: Ms): Ms | undefined {
  if (!trial.product?.events?.some(({ kind }) => kind === 'quiet')) return undefined;
  for (const { faultEvent, began, ended } of trial.faultRecords) {
    const { effect } = trial.plan.faultEvents[faultEvent]!;
    if (!silencesOpenConnections(effect) || !targetsLinks(effect) || began[0] > time) continue;
    if (!effect.links.some(({ from, to }) => [from, to].includes(link.from) && [from, to].includes(link.to)))
      continue;
    const since = findStartOfSilence(trial, link, { from: began[0], until: ended[1] });
    if (since !== undefined && since < time && !hasHeardBetween(trial, link, since, time)) return since;
  }
  return undefined;
}
