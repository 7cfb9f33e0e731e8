/** The one way to tune detectors on a recording, for `tune --target` and `run --network --fit`. */
import type { Candidate } from '../../base/model/candidate.ts';
import { TIE_RATIO } from '../scoring/conclusions/choice.ts';
import type { DetectorParams } from '../scoring/margins/ranges.ts';
import { combineSelectionAndTestResults, getSilenceMargin, isProven, type SafetyReplay } from './evaluate.ts';
import type { ReplayPoolOptions } from './pool-options.ts';
import { describeReplayedSubject, type Recording } from './recording.ts';
import { type ReplayTask, stretchSilences } from './replay-input.ts';
import type { RecordingGoal } from './search/recording-goal.ts';
import type { RecordingSearchAnswer, RecordingSearchTask } from './search/recording-search.ts';
import { compareRankKeys, computeRankKey, type TuneTarget } from './targets.ts';

export interface RecordingQuestion extends RecordingGoal, ReplayPoolOptions {
  readonly recording: Recording;
  /** A second trace, which must prove the setting in place of the second half. */
  readonly test?: Recording | undefined;
}

export interface TunableDetector extends Pick<RecordingSearchTask, 'listed' | 'isPreselected'> {
  readonly candidate: Candidate;
  /** The parameters that keep their value (default: those that the user wrote). */
  readonly pinned?: readonly string[];
}

/** Returns the setting of each detector that has a valid one. */
export async function findBestSettings<Detector extends TunableDetector>(
  detectors: readonly Detector[],
  question: RecordingQuestion,
): Promise<Map<Detector, RecordingSearchAnswer>> {
  const { recording, test, targets, minimises, measuresCliff } = question;
  const search = async (
    on: Recording,
    tasks: ReadonlyMap<Detector, RecordingSearchTask>,
  ): Promise<Map<Detector, RecordingSearchAnswer>> => {
    const answers = await on.replay('search', [...tasks.values()], question);
    return new Map(
      [...tasks].flatMap(([key, task]) => answers.get(task)!.map((answer) => [key, answer] as const)),
    );
  };
  const toTask = ({ candidate, listed, isPreselected, pinned }: Detector): RecordingSearchTask => ({
    kind: 'proof',
    ...describeReplayedSubject(candidate),
    params: candidate.params,
    pinned: pinned ?? Object.keys(candidate.writtenParams ?? {}),
    targets,
    minimises,
    ...(measuresCliff && { measuresCliff }),
    shape: test ? 'all' : 'first half',
    isPreselected: !test && isPreselected === true,
    ...(listed && { listed }),
  });
  const found = await search(recording, new Map(detectors.map((detector) => [detector, toTask(detector)])));
  if (!test) return found;
  const retests = [...found].map(
    ([detector, { figures, index }]) =>
      [detector, { ...toTask(detector), shape: figures.params, fastest: index }] as const,
  );
  const tested = [...(await search(test, new Map(retests)))];
  const tasks = tested.map(([{ candidate }, { figures }]) => toExactTask(candidate, figures.params, ''));
  const replays = await replayWithSafetyMargin(tasks, question);
  return new Map(tested.map(([detector, answer], i) => [detector, { ...answer, ...replays[i]! }]));
}

export function toExactTask(candidate: Candidate, params: DetectorParams, spec: string): ReplayTask {
  const settings = [{ detector: candidate.detector, spec, params }];
  return { ...describeReplayedSubject(candidate), together: false, intervals: true, settings };
}

/** Replays one configuration for each task, as recorded and with longer gaps. */
export async function replayWithSafetyMargin(
  alone: readonly ReplayTask[],
  { recording, test, targets, ...pool }: Omit<RecordingQuestion, 'minimises'>,
): Promise<SafetyReplay[]> {
  const replay = async (step: string, factor: number): Promise<SafetyReplay['figures'][]> => {
    const tasks = alone.map((task): ReplayTask => ({ ...task, halves: true }));
    const replayOn = (source: Recording) =>
      source.replay(step, tasks, pool, (input) => stretchSilences(input, factor));
    const onMain = await replayOn(recording);
    const onTest = test && (await replayOn(test));
    return tasks.map((task) => {
      const figures = onMain.get(task)![0]!;
      return onTest ? combineSelectionAndTestResults(figures, onTest.get(task)![0]!) : figures;
    });
  };
  const recorded = await replay('configurations', 1);
  const stretched = await replay('longer gaps', getSilenceMargin(targets));
  return recorded.map((figures, i) => ({ figures, stretched: stretched[i]!, needsSecondHalf: false }));
}

/** Sorts the best setting first. As in a run, a fixed timeout wins a tie. */
export function compareSettings(targets: readonly TuneTarget[], a: SafetyReplay, b: SafetyReplay): number {
  const rank = (replay: SafetyReplay): number[] => {
    const { figures } = replay;
    const key = computeRankKey(targets, figures);
    const speed = key.at(-1)! / (figures.detector === 'fixed' ? TIE_RATIO : 1);
    // The margin on the targets matters only among settings that are not proven.
    return isProven(targets, replay)
      ? [1, 1, 0, ...key.slice(2, -1), speed]
      : [0, ...key.slice(0, -1), speed];
  };
  return compareRankKeys(rank(a), rank(b));
}
