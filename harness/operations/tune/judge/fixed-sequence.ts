/**
 * Finds the fastest configuration that the test data proves, by fixed-sequence testing. The selection data
 * alone fixes the order, from slow to fast, and testing stops at the first configuration that does not pass.
 * A wrong result needs the first bad configuration in that order to pass, so the whole sequence has the error
 * rate of a single test.
 */
import type { Ms } from '../../../base/model/cluster.ts';
import { MIN_QUERY_ACCURACY } from '../../../judge/tuning/frontier.ts';
import type { ConfigurationReplayResult } from '../../../judge/tuning/result.ts';
import {
  hasFullTargetMargin,
  isDetectionTimeTarget,
  type TuneTarget,
} from '../../../judge/tuning/targets.ts';
import { meetsTargets } from './judge.ts';

/**
 * The steps of a sequence, as multiples of the selected configuration's detection time. A judgement call:
 * each step costs two replays, and the answer is usually close to the selected configuration.
 */
const SLOWDOWN_FACTORS = [8, 5, 3, 2.5, 2, 1.75, 1.5, 1.4, 1.3, 1.25, 1.2, 1.15, 1.1, 1.05, 1.02];

/**
 * Returns the configurations to test if the selected one is not proven, slowest first.
 * @param points the alternatives, with their results on the selection data
 */
export function planTestSequence(
  targets: readonly TuneTarget[],
  selected: ConfigurationReplayResult,
  points: readonly ConfigurationReplayResult[],
): ConfigurationReplayResult[] {
  const getTime = ({ detection }: ConfigurationReplayResult): Ms => detection.p99 ?? Number.POSITIVE_INFINITY;
  const timeTargets = targets.filter(isDetectionTimeTarget);
  const slower = points
    .filter((point) => Number.isFinite(getTime(point)) && getTime(point) > getTime(selected))
    .filter((point) => point.accuracy >= MIN_QUERY_ACCURACY && !point.persistent)
    // A first step at the limit of detection time could end the sequence at once.
    .filter((point) => meetsTargets(targets, point) && hasFullTargetMargin(timeTargets, point))
    .sort((a, b) => getTime(a) - getTime(b));
  const steps = SLOWDOWN_FACTORS.flatMap(
    (factor) => slower.find((point) => getTime(point) >= factor * getTime(selected)) ?? slower.at(-1) ?? [],
  );
  return [...new Set(steps)];
}

/**
 * Tests sequences, and returns the last step of each before its first step that does not pass.
 * @param findPassing tests a batch of steps, and returns those that pass
 */
export async function testFixedSequences<Step>(
  sequences: readonly (readonly Step[])[],
  findPassing: (steps: readonly Step[]) => Promise<readonly Step[]>,
): Promise<Step[]> {
  // The first steps are tested alone, because a short trace proves none of them.
  const passedFirst = await findPassing(sequences.flatMap((steps) => steps.slice(0, 1)));
  const remaining = sequences.filter((steps) => passedFirst.includes(steps[0]!));
  const passedLater = await findPassing(remaining.flatMap((steps) => steps.slice(1)));
  const passed = new Set([...passedFirst, ...passedLater]);
  return remaining.map((steps) => {
    const firstUnproven = steps.findIndex((step) => !passed.has(step));
    return firstUnproven < 0 ? steps.at(-1)! : steps[firstUnproven - 1]!;
  });
}
