/** Finds by when a paused sender must resume, which can be before its detector's deadline. */
import { getWrappedDetector } from '../../../../detectors/wrappers/built-in.ts';
import type { Candidate } from '../../../base/model/candidate.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import { type DelayQuantiles, delayAt } from '../../../base/stats/delays.ts';
import { replaySuspicionSpans } from '../../../candidates/replay/fresh.ts';
import { LinkDeadlines, SampledDeadlines } from '../../../candidates/replay/link-deadlines.ts';
import { createLinkDetectorFactory } from '../../../candidates/replay/opinions.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';
import type { ObserverPeerPair } from './pairs.ts';
import { limitPauseDeadline } from './tolerated-pause.ts';

/**
 * Returns the earliest deadlines that a pause could meet after some heartbeats.
 * @param drawn the deadlines that the candidate's detector had after these `rows`
 */
export function findPauseDeadlines(
  candidate: Candidate,
  trial: RecordedTrial,
  pair: ObserverPeerPair,
  rows: readonly number[],
  drawn: readonly Ms[],
): readonly Ms[] {
  const { params, probe } = candidate;
  const { interval, roundTrip } = trial.plan.scenario.heartbeat;
  const { at, sentAt } = pair.fresh;
  return findEarliestDeadlines(candidate, trial, pair, rows, drawn).map((deadline, i) => {
    const reply = { at: at[rows[i]!]!, sentAt: sentAt[rows[i]!]! };
    // The rest of the timeout is for a refutation, which no timer guarantees.
    if (probe) return Math.min(deadline, reply.sentAt + interval + probe.timeout);
    return limitPauseDeadline({ params, interval, roundTrip }, reply, deadline);
  });
}

/**
 * Gives the model of a system the deadlines that its description guarantees. A run meets only a few phases of a
 * periodic check, so its deadlines alone would promise more.
 */
function findEarliestDeadlines(
  candidate: Candidate,
  trial: RecordedTrial,
  { observation, fresh }: ObserverPeerPair,
  rows: readonly number[],
  drawn: readonly Ms[],
): readonly Ms[] {
  const { modelledSystem, holder } = candidate;
  if (modelledSystem === undefined) return drawn;
  // A paused holder loses its lease only to the observer, unless it cannot renew an expired one.
  const { detector, params } = holder?.isFinal ? holder : candidate;
  const { check, randomDelay, keptDelay, ...others } = params;
  if (params === candidate.params && !check && !randomDelay && !keptDelay) return drawn;

  const { link, until } = observation;
  const create = createLinkDetectorFactory(trial, link, getWrappedDetector(detector), others);
  const sampled = new SampledDeadlines(rows);
  const end = Math.min(trial.end.end, until);
  replaySuspicionSpans(link, fresh, create, end, undefined, new LinkDeadlines([sampled]));
  const shortestDelay = randomDelay ? delayAt(randomDelay as DelayQuantiles, 0) : 0;
  return drawn.map((deadline, i) => Math.min(deadline, sampled.values[i]! + shortestDelay));
}
