/**
 * Completes the detection time of a crash that ended before the detector's deadline. A detection time assumes
 * that the peer stays down, and the deadline says when it would then be suspected.
 */

import type { Candidate } from '../../../base/model/candidate.ts';
import type { Link, Ms } from '../../../base/model/cluster.ts';
import { findLastStartedSpanIndex } from '../../../base/stats/arrays.ts';
import type { CrashOutcome } from '../../../base/stats/survival.ts';
import type { LinkDeadlines } from '../../../candidates/replay/link-deadlines.ts';
import { findObserverPauses } from '../../../candidates/replay/opinions.ts';
import { countsAsDetection, getDetectionCeiling } from '../../../candidates/traits/timeout.ts';
import type { TimeSpan } from '../../../trace/timeline.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';
import type { PairScore, PairScoringContext } from './observation.ts';

export function completeShortCrashes(
  score: PairScore,
  trial: RecordedTrial,
  link: Link,
  { time, fresh, interval }: PairScoringContext,
  deadlines: LinkDeadlines,
  candidate: Candidate,
): PairScore {
  if (score.crashes.every(({ kind }) => kind === 'detected')) return score;
  const pauses = findObserverPauses(trial, link);
  const ceiling = getDetectionCeiling(interval, candidate);
  const crashes = score.crashes.map((outcome, i): CrashOutcome => {
    if (outcome.kind === 'detected' || outcome.observerEnded) return outcome;
    const crashTime = time!.crashed[i]!.until;
    const deadline = deadlines.findDeadlineAfter(crashTime, fresh.stalls);
    if (deadline === undefined) return outcome;
    const detectionTime = findResumeTime(deadline, pauses) - crashTime;
    // A late timer cannot explain why a live detector let so early a deadline pass.
    if (detectionTime < outcome.time - interval) return outcome;
    const observed = { kind: outcome.kind, time: outcome.time };
    // Censoring at the end of a short crash would credit it with the completed times of the other crashes.
    if (!countsAsDetection(detectionTime, candidate, interval))
      return { ...outcome, time: Math.max(ceiling, outcome.time), observed };
    return { ...outcome, kind: 'detected', time: Math.max(detectionTime, outcome.time), observed };
  });
  return { ...score, crashes };
}

/** A paused observer raises a suspicion only when it resumes. */
export function findResumeTime(deadline: Ms, pauses: readonly TimeSpan[]): Ms {
  return Math.max(deadline, pauses[findLastStartedSpanIndex(pauses, deadline)]?.until ?? deadline);
}
