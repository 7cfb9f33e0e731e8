/** Detects conditions that make a run invalid: broken scoring, or a machine that was too slow. */

import type { Detector } from '../../../base/detector.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import type { Scenario } from '../../../base/model/scenario.ts';
import type { CheckResult } from '../../../base/result/checks.ts';
import type { Row } from '../../../base/result/row.ts';
import { formatTrialName } from '../../../base/trial-number.ts';
import { formatDurationSpaced } from '../../../base/util/format-time.ts';
import { formatPercent } from '../../../base/util/units.ts';
import { replaySuspicionSpans } from '../../../candidates/replay/fresh.ts';
import { buildOpinionTimeline, suspicionsToOpinionChanges } from '../../../candidates/replay/opinions.ts';
import { mergeSpans, subtractSpans } from '../../../trace/timeline.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';
import type { LatenessTally } from '../overhead/lateness.ts';
import { type PairScore, type PairScoringContext, scoreObservation } from './observation.ts';
import type { TrialScoringScope } from './scope.ts';

const NEVER_SUSPECTS: Detector = { heartbeat: () => Number.POSITIVE_INFINITY };
const ALWAYS_SUSPECTS: Detector = { heartbeat: (at) => at };

/**
 * Checks the scoring code with two control detectors, one that never suspects and one that always suspects.
 * Returns a description of the problem if either gets an unexpected score. The first trial checks every link,
 * and each later trial checks one link in turn.
 */
export function findScoringSelfCheckProblem(
  trial: RecordedTrial,
  { views }: Pick<TrialScoringScope, 'views'>,
  never = NEVER_SUSPECTS,
  always = ALWAYS_SUSPECTS,
): string | undefined {
  const { trialIndex } = trial.plan;
  for (const [i, view] of views.entries()) {
    if (trialIndex > 0 && i !== trialIndex % views.length) continue;
    const { link, until } = trial.observations[i]!;
    const end = Math.min(trial.end.end, until);
    const score = (detector: Detector): PairScore => {
      const changes = suspicionsToOpinionChanges(
        replaySuspicionSpans(link, view.fresh, () => detector, end),
        view.fresh,
        end,
      );
      return scoreObservation(view, buildOpinionTimeline(changes, end));
    };
    const problem = checkNeverSuspectsScore(score(never), view) ?? checkAlwaysSuspectsScore(score(always));
    if (problem)
      return `self-check failed in ${formatTrialName(trial.plan)}, ${link.from} → ${link.to}: ${problem}`;
  }
  return undefined;
}

/**
 * Checks the score of the control detector that never suspects. Time before the first heartbeat is ignored,
 * because every detector suspects a peer until then.
 */
function checkNeverSuspectsScore(score: PairScore, { fresh }: PairScoringContext): string | undefined {
  const heard = fresh.at[0];
  if (heard === undefined) return undefined;
  const suspects = score.suspected.some(({ until }) => until > heard);
  if (suspects || score.falsePositives.some(({ at }) => at >= heard))
    return 'a detector that never suspects got a false positive';
  const detected = score.crashes.some(({ kind }) => kind === 'detected');
  return detected ? 'a detector that never suspects detected a crash' : undefined;
}

function checkAlwaysSuspectsScore({
  falsePositives,
  suspected,
  allowed,
  observedTime,
  crashes,
}: PairScore): string | undefined {
  const trusted = subtractSpans(observedTime, mergeSpans([...suspected, ...allowed]));
  if (trusted.length > 0 || falsePositives.some(({ persisted }) => !persisted)) {
    return 'a detector that always suspects trusted a peer';
  }
  const late = crashes.some(({ kind, time }) => kind !== 'detected' || time > 0);
  return late ? 'a detector that always suspects detected a crash late' : undefined;
}

/**
 * Late timers can invalidate a run only if it has at least this many suspicions. With fewer, a single late
 * suspicion could decide. The limit is a judgement call.
 */
const MIN_SUSPICIONS = 10;

/**
 * In a valid run, at most this fraction of suspicions may be raised well after their deadline. A judgement
 * call: some timers always fire late while other processes start, and so few do not change the medians.
 */
const MAX_LATE_FRACTION = 0.25;

/** Results store why a scenario is invalid as `cause: details`, so this cause must never be reworded. */
export const LATE_TIMERS_CAUSE = 'late timers';

/**
 * Returns a reason to invalidate the run if too many suspicions were raised late, or else an empty list.
 * @param lateness the lateness of all suspicions in the scored time
 * @param interval the shortest heartbeat interval of the scenario's trials
 */
export function findLateTimerProblems(
  lateness: LatenessTally,
  { heartbeat, lateness: limit }: Scenario,
  interval: Ms = heartbeat.interval,
): string[] {
  const late = lateness.at(1 - MAX_LATE_FRACTION).value;
  if (late === null || lateness.count < MIN_SUSPICIONS || late <= limit * interval) return [];
  return [
    `${LATE_TIMERS_CAUSE}: 25% of suspicions were at least ${formatDurationSpaced(late)} late (over ${formatPercent(limit)} of the heartbeat interval). Use --jobs 1, an idle host or a longer interval`,
  ];
}

/**
 * Returns a reason to make the whole scenario invalid, if every configuration (apart from models) has an
 * invalid check and no check has failed. In any other case, that would discard a valid verdict.
 */
export function findReasonIfAllRowsInvalid(checks: readonly CheckResult[], rows: readonly Row[]): string[] {
  const invalid = checks.filter(({ verdict }) => verdict === 'invalid');
  const isAffected = ({ label, modelOf }: Row): boolean =>
    modelOf !== undefined || invalid.some(({ row }) => row === label);
  const hasFailure = checks.some(({ verdict }) => verdict === 'fail');
  return rows.every(isAffected) && !hasFailure ? invalid.slice(0, 1).map(({ why }) => why) : [];
}
