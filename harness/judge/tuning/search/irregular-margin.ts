/**
 * Bisection assumes that a larger margin never has more false positives. That can be untrue of a detector that
 * reacts to its own timeout, such as one with a back-off. Its margin is then tried value by value.
 */
import { setImmediate as turn } from 'node:timers/promises';
import { isExternalProgram } from '../../../candidates/loading/kinds.ts';
import { readDetectorGrid } from '../../../candidates/loading/param-values.ts';
import { toSingleSetting } from '../../scoring/margins/ranges.ts';
import { type BudgetGoal, createCriteria, findViolatedFitConstraint } from './goals.ts';
import type { MeasuredSetting } from './replayer.ts';
import { findBestScreened } from './screening.ts';
import type { SearchSpace } from './space.ts';

/** The larger margins that must keep the budget too, in steps of 1%. A judgement call. */
const PROBED_STEPS = [5, 15];
/** The scan ends after this many settings. A judgement call. */
const MAX_SCANNED_SETTINGS = 2000;

/** Tries each value of an irregular margin between the best one and the grid's, with each written shape. */
export async function scanIrregularMargin(
  space: SearchSpace,
  goal: BudgetGoal,
  found: MeasuredSetting,
): Promise<MeasuredSetting> {
  const { subject, definition, ranges, replayer, stop, isAllowed = () => true } = space;
  // The margin of a family is regular, and a program is too slow for a scan.
  const isModule = subject.file !== undefined && !isExternalProgram(subject.file);
  if (!isModule || definition.family || !ranges.margin || !isIrregular(space, goal, found)) return found;
  const { param, values } = ranges.margin;
  const grid = readDetectorGrid(definition, replayer.recording.interval);
  const ends = [found.params[param], ...grid[param]!].map((value) => values.indexOf(value));
  const margins = values.slice(Math.min(...ends.filter((index) => index >= 0)), Math.max(...ends) + 1);
  const shapes = ranges.axes.flatMap((axis) =>
    (grid[axis.param] ?? []).map((value) => ({ ...ranges.start, [axis.param]: value })),
  );
  const settings = [found.params, ...shapes].flatMap((shape) =>
    margins.map((margin) => ({ ...shape, [param]: margin })),
  );
  let best = found;
  for (const params of settings.slice(0, MAX_SCANNED_SETTINGS)) {
    // Yield to the event loop, so that a signal can be handled.
    await turn();
    stop?.throwIfAborted();
    if (!ranges.isValid(params)) continue;
    const criteria = createCriteria(goal, replayer.recording, best.score);
    const better = findBestScreened(space, toSingleSetting(params), criteria);
    if (better && isAllowed(params)) best = better;
  }
  return best;
}

function isIrregular(space: SearchSpace, goal: BudgetGoal, { params }: MeasuredSetting): boolean {
  const { recording } = space.replayer;
  const curve = space.ranges.curveOf(params);
  const index = curve.indexOf(params);
  const exceedsBudget = (step: number): boolean =>
    !findBestScreened(space, toSingleSetting(curve.at(index + step)), {
      ...createCriteria(goal, recording, undefined),
      isTooFast: (measurement) => findViolatedFitConstraint(measurement, goal, recording) === 'budget',
      isTooSlow: () => false,
    });
  return index >= 0 && PROBED_STEPS.filter((step) => index + step < curve.length).some(exceedsBudget);
}
