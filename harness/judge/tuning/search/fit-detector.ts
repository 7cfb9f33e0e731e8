/** Fits one detector to a false-positive budget. */

import { isDeepStrictEqual } from 'node:util';
import type { FitOutcome } from '../../../base/fit.ts';
import type { Ms } from '../../../base/model.ts';
import { sum } from '../../../base/stats/arrays.ts';
import { FlatlineError, getErrorMessage } from '../../../base/util/errors.ts';
import { isObjectDetector } from '../../candidates/kinds.ts';
import { formatConfigurationLabel, toWrittenParams } from '../../candidates/label.ts';
import { TIE_RATIO } from '../../scoring/choice.ts';
import { MAX_SETTLED_TIMEOUT_DEVIATION, measureSettlingDistance } from '../../scoring/settling.ts';
import { formatDetectorParamValues } from '../grid.ts';
import { type BudgetGoal, listAllowedCounts } from './goals.ts';
import type { DetectorParams, SearchSubject } from './ranges.ts';
import type { TuningRecording } from './recording.ts';
import type { MeasuredSetting } from './replayer.ts';
import { computeScoreMean } from './score.ts';
import { openSearchSpace, type SearchSpace, searchBestSetting } from './search.ts';
import { measureSurroundings } from './surroundings.ts';

export interface DetectorFitTask {
  readonly subject: SearchSubject;
  readonly recording: TuningRecording;
  /** The false positives per link-hour. */
  readonly budget: number;
  /** The heartbeats of a link in the shortest warm-up. */
  readonly warmupHeartbeats: number;
}

export interface DetectorFit {
  /** The margin and the parameters that the search changed, in the syntax of `-d`. */
  readonly changes: DetectorParams;
  readonly outcome: FitOutcome;
}

export async function fitDetector(task: DetectorFitTask, stop?: AbortSignal): Promise<DetectorFit> {
  const { subject, recording } = task;
  let space: SearchSpace | undefined;
  try {
    space = await openSearchSpace(subject, recording, stop);
    const { definition } = space;
    // A timeout that is still settling can be tuned to the timetable of a trial, and would not hold in production.
    const isAllowed = (params: DetectorParams): boolean =>
      measureSettlingDistance(definition, params, recording.interval, task.warmupHeartbeats) <=
      MAX_SETTLED_TIMEOUT_DEVIATION;
    const settled = await fitInSpace({ ...space, isAllowed }, task);
    return settled.outcome.kind === 'not fitted' ? await fitInSpace(space, task) : settled;
  } catch (error) {
    if (stop?.aborted || subject.file === undefined) throw error;
    const changes = space?.replayer.latest ? listChanges(space, subject, space.replayer.latest) : {};
    const label = formatConfigurationLabel(subject.detector, toWrittenParams(changes));
    throw new FlatlineError(
      'detector-failed',
      `${label} threw while it was fitted: ${getErrorMessage(error)}`,
      {
        where: isObjectDetector(subject.file) ? undefined : subject.file,
        fix: 'run flatline detectors check to find the cause. If the values are invalid, exclude them in the schema of `params`',
      },
    );
  }
}

/** A setting with this many false positives exceeds the budget hundreds of times, and is not worth keeping. */
const USELESS_FALSE_POSITIVES = 50_000;

async function fitInSpace(
  space: SearchSpace,
  { subject, recording, budget }: DetectorFitTask,
): Promise<DetectorFit> {
  let goal: BudgetGoal = { kind: 'budget', perHour: budget };
  let best = await searchWithAndWithoutCap(space, subject, goal);
  if (!best) {
    const slowest = await searchBestSetting(space, {
      kind: 'detection limit',
      quantile: 1,
      limit: Number.MAX_VALUE,
      tooManyFalsePositives: USELESS_FALSE_POSITIVES,
    });
    if (!slowest) return { changes: {}, outcome: { kind: 'not fitted', reason: 'no usable setting' } };
    goal = acceptUnavoidable(goal, slowest);
    best = (await searchBestSetting(space, goal, { start: slowest.params })) ?? slowest;
  }
  const allowed = listAllowedCounts({ kind: 'budget', perHour: budget }, recording);
  const { falsePositives } = best.score;
  const exceeded = recording.scenarios.filter((_, i) => sum(falsePositives[i]!) > allowed[i]!);
  const scenarios = [...new Set(exceeded.map(({ name }) => name))];
  const surroundings = measureSurroundings(space, goal, best);
  return {
    changes: listChanges(space, subject, best.params),
    outcome:
      scenarios.length > 0
        ? { kind: 'over budget', scenarios, ...surroundings }
        : { kind: 'within budget', ...surroundings },
  };
}

/** Accepts the false positives that remain in the most accurate setting that detects every crash. */
function acceptUnavoidable(goal: BudgetGoal, { score }: MeasuredSetting): BudgetGoal {
  const counts = score.falsePositives.map((blocks, i) => [i, TIE_RATIO * sum(blocks)] as const);
  return { ...goal, unavoidable: new Map(counts.filter(([, count]) => count > 0)) };
}

/** The values of `maxTimeout`, as multiples of the shortest fixed timeout within the budget. */
const CAP_FACTORS = [1.04, 1, 1.1, 1.25, 1.6];
/** A cap is one more parameter to deploy, so it must gain 2%. A judgement call. */
const MAX_CAPPED_TIME_RATIO = 0.98;

/**
 * `maxTimeout` lets an adaptive detector be quick on good links without being slow on bad ones. It can also turn
 * any detector into a fixed timeout, so it is kept only if the result beats the best fixed timeout.
 */
async function searchWithAndWithoutCap(
  space: SearchSpace,
  { file, pinned }: SearchSubject,
  goal: BudgetGoal,
): Promise<MeasuredSetting | undefined> {
  const { ranges, replayer, stop } = space;
  const uncapped = await searchBestSetting(space, goal);
  if (file !== undefined || pinned.includes('maxTimeout') || !ranges.margin || ranges.axes.length === 0)
    return uncapped;
  const fixedSubject = { detector: 'fixed', params: {}, pinned: [] };
  const fixed = await searchBestSetting(await openSearchSpace(fixedSubject, replayer.recording, stop), goal);
  if (!fixed) return uncapped;
  const values = CAP_FACTORS.map((factor) =>
    ranges.round('maxTimeout', factor * (fixed.params['timeout'] as Ms)),
  );
  const isUncappedFaster = uncapped && computeScoreMean(uncapped.score) < computeScoreMean(fixed.score);
  const rival = isUncappedFaster ? uncapped.score : fixed.score;
  const capped = await searchBestSetting(space, goal, {
    start: { ...ranges.start, maxTimeout: values[0] },
    axes: [{ param: 'maxTimeout', values }, ...ranges.axes],
    rival,
  });
  const isWorthIt =
    capped && computeScoreMean(capped.score) < MAX_CAPPED_TIME_RATIO * computeScoreMean(rival);
  return isWorthIt ? capped : (uncapped ?? capped);
}

function listChanges(
  { definition, ranges }: SearchSpace,
  subject: SearchSubject,
  params: DetectorParams,
): DetectorParams {
  const changed = Object.entries(params).filter(
    ([param, value]) => param === ranges.margin?.param || !isDeepStrictEqual(value, subject.params[param]),
  );
  return formatDetectorParamValues(definition, Object.fromEntries(changed));
}
