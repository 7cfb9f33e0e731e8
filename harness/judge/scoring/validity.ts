/** Finds out whether a run is invalid: whether scoring is broken, or the machine was too slow. */
import type { Detector } from '../../base/detector.ts';
import type { Scenario } from '../../base/model.ts';
import { formatDurationAbbreviated } from '../../base/util/format-time.ts';
import { formatPercent } from '../../base/util/units.ts';
import { difference, union } from '../../trace/timeline.ts';
import type { RecordedTrial } from '../../trace/trace.ts';
import { suspicionsOf } from '../candidates/fresh.ts';
import { changesOf, opinionTimeline } from '../candidates/opinions.ts';
import { type PairScore, type PairView, scoreObservation } from './observation.ts';
import type { Lateness } from './overhead/lateness.ts';
import type { TrialScope } from './scope.ts';

const NEVER: Detector = { heartbeat: () => Number.POSITIVE_INFINITY };
const ALWAYS: Detector = { heartbeat: (at) => at };

/**
 * Scores two controls: one detector that never suspects, and one that always does. If either gets any other result, scoring itself is
 * broken. The first trial has them on every link, and each later one on the next link.
 */
export function controlProblem(
  trial: RecordedTrial,
  { views }: Pick<TrialScope, 'views'>,
  never = NEVER,
  always = ALWAYS,
): string | undefined {
  const { trialIndex } = trial.plan;
  for (const [i, view] of views.entries()) {
    if (trialIndex > 0 && i !== trialIndex % views.length) continue;
    const { link, until } = trial.observations[i]!;
    const end = Math.min(trial.end.end, until);
    const score = (detector: Detector): PairScore => {
      const changes = changesOf(
        suspicionsOf(link, view.fresh, () => detector, end),
        view.fresh,
        end,
      );
      return scoreObservation(view, opinionTimeline(changes, end));
    };
    const wrong = wrongWithNever(score(never), view) ?? wrongWithAlways(score(always));
    if (wrong)
      return `self-check failed in trial ${trial.plan.trialIndex + 1}, ${link.from} → ${link.to}: ${wrong}`;
  }
  return undefined;
}

/** Every detector suspects a peer until its first heartbeat, so that time does not count. */
function wrongWithNever(score: PairScore, { fresh }: PairView): string | undefined {
  const heard = fresh.at[0];
  if (heard === undefined) return undefined;
  const suspects = score.suspected.some(({ until }) => until > heard);
  if (suspects || score.falsePositives.some(({ at }) => at >= heard))
    return 'a detector that never suspects got a false positive';
  const detected = score.crashes.some(({ kind }) => kind === 'detected');
  return detected ? 'a detector that never suspects detected a crash' : undefined;
}

function wrongWithAlways({
  falsePositives,
  suspected,
  allowed,
  observedTime,
  crashes,
}: PairScore): string | undefined {
  const trusted = difference(observedTime, union([...suspected, ...allowed]));
  if (trusted.length > 0 || falsePositives.some(({ persisted }) => !persisted)) {
    return 'a detector that always suspects trusted a peer';
  }
  const late = crashes.some(({ kind, time }) => kind !== 'detected' || time > 0);
  return late ? 'a detector that always suspects detected a crash late' : undefined;
}

/** With fewer suspicions, a single late one would decide. */
const FEWEST_SUSPICIONS = 10;

/** This share of suspicions may be late: some always are while other processes start, and medians do not change by them. */
const MAY_BE_LATE = 0.25;

/** @param lateness of all suspicions in scored time */
export function timerProblems(lateness: Lateness, { heartbeat, lateness: limit }: Scenario): string[] {
  const late = lateness.at(1 - MAY_BE_LATE).value;
  if (late === null || lateness.count < FEWEST_SUSPICIONS || late <= limit * heartbeat.interval) return [];
  return [
    `late timers: 25% of suspicions were at least ${formatDurationAbbreviated(late)} late (over ${formatPercent(limit)} of the heartbeat interval). Use --jobs 1, an idle host or a longer interval`,
  ];
}
