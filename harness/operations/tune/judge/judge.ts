/**
 * Evaluates the replay results of configurations against the targets, as input to the keep-or-change
 * decision.
 */
import { isDeepStrictEqual } from 'node:util';
import { findMax, sum } from '../../../base/stats/arrays.ts';
import { FlatlineError } from '../../../base/util/errors.ts';
import { formatDurationExact } from '../../../base/util/format-time.ts';
import type { SettingValues, System } from '../../../catalogue/systems/model/define.ts';
import {
  areValuesRecommendable,
  chooseRecordingInterval,
  listAlternativeValues,
} from '../../../catalogue/systems/model/suggested-values.ts';
import type { SystemWithCurrentValues } from '../../../catalogue/systems/settings/current.ts';
import type { TraceReplayMeasurements } from '../../../judge/scoring/metric.ts';
import {
  type DecisionOption,
  type KeepOrChangeInput,
  passesTargetsWithMargin,
} from '../../../judge/tuning/decision.ts';
import { runReplayTasks } from '../../../judge/tuning/pool.ts';
import type { ReplayPoolOptions } from '../../../judge/tuning/pool-options.ts';
import type {
  ConfigurationReplayResult,
  EvaluatedSystemConfiguration,
  TargetVerdict,
} from '../../../judge/tuning/result.ts';
import { SILENCE_MARGIN } from '../../../judge/tuning/silence-margin.ts';
import {
  type DownsampledSystemTrace,
  filterReplayableValues,
  replaySystemConfigurations,
} from '../../../judge/tuning/system-replay.ts';
import {
  compareRankKeys,
  computeRankKey,
  computeTargetVerdicts,
  isDetectionTimeTarget,
  type TuneTarget,
} from '../../../judge/tuning/targets.ts';
import { fitValuesToDetectionLimit, fitValuesToLongestSilences } from './fitting.ts';
import { combineSelectionAndTestResults } from './other-recording.ts';

/**
 * The factor by which long gaps are stretched to test a faster configuration if the user set no targets. No
 * change is needed then, so the margin is much wider than with targets. The value is a judgement call.
 */
const SILENCE_MARGIN_WITHOUT_TARGETS = 2;

/** Returns the factor by which silences are stretched to test whether a change is safe. */
export function getSilenceMargin(targets: readonly TuneTarget[]): number {
  return targets.length > 0 ? SILENCE_MARGIN : SILENCE_MARGIN_WITHOUT_TARGETS;
}

type Judged = Omit<DecisionOption, 'setting' | 'changed' | 'distance'> & {
  readonly verdicts: readonly TargetVerdict[];
};

/**
 * Evaluates the replay results of one configuration against the targets.
 * @param stretched the results with every silence stretched by the safety margin
 * @param wasChosen whether the first half of the trace selected the configuration, in which case only the
 * second half counts as evidence
 */
export function evaluateAgainstTargets(
  targets: readonly TuneTarget[],
  figures: ConfigurationReplayResult,
  stretched: ConfigurationReplayResult,
  wasChosen = false,
): Judged {
  const { detection, falsePositives, rate } = figures;
  const [before, after] = figures.halves!;
  const isMet = meetsTargets(targets, figures);
  const isMetWithMargin = [stretched, ...stretched.halves!].every((part) => meetsTargets(targets, part));
  const { verdict, verdicts } = wasChosen
    ? computeTargetVerdicts(targets, after, before)
    : computeTargetVerdicts(targets, figures, figures);
  return {
    ...(targets.length > 0 && { verdict }),
    verdicts,
    isMet,
    ...(targets.length > 0 && isMet && !isMetWithMargin && { barely: true }),
    more: findMax(verdicts.map(estimateDataFactor)),
    typical: detection.p50 ?? Number.POSITIVE_INFINITY,
    slowest: detection.p99 ?? Number.POSITIVE_INFINITY,
    falsePositives,
    rate,
    wrong: figures.halves!.map((half) => half.falsePositives),
    wrongIfLonger: stretched.halves!.map((half) => half.falsePositives),
  };
}

export function meetsTargets(targets: readonly TuneTarget[], figures: TraceReplayMeasurements): boolean {
  return computeRankKey(targets, figures)[0] === 1;
}

/** Whether there are too few events to compute any confidence bound. */
function isUnknown({ verdict, moreObservedTime }: TargetVerdict): boolean {
  return verdict === 'inconclusive' && moreObservedTime === undefined;
}

/**
 * Returns the factor by which the data must grow for a conclusive verdict. If that cannot be estimated,
 * returns 2, since twice the data at least shows more events.
 */
function estimateDataFactor(target: TargetVerdict): number {
  if (isUnknown(target)) return 2;
  return target.moreObservedTime === null ? Number.POSITIVE_INFINITY : (target.moreObservedTime ?? 1);
}

/** Returns whether the targets limit detection time, and whether they limit false positives. */
export function classifyTargets(
  targets: readonly TuneTarget[],
): Pick<KeepOrChangeInput<DecisionOption>, 'limitsTime' | 'limitsMistakes'> {
  return {
    limitsTime: targets.some(isDetectionTimeTarget),
    limitsMistakes: !targets.every(isDetectionTimeTarget),
  };
}

type JudgedSystem = [
  today: DecisionOption<EvaluatedSystemConfiguration>,
  ...others: DecisionOption<EvaluatedSystemConfiguration>[],
];

/**
 * Evaluates a system's current values and every alternative that `tune` may recommend. Throws if there is no
 * alternative.
 * @param test a second trace, on which the values are measured
 */
export async function evaluateSystemOnTrace(
  { system, today }: SystemWithCurrentValues,
  recording: DownsampledSystemTrace,
  { targets, ...pool }: ReplayPoolOptions & { readonly targets: readonly TuneTarget[] },
  test?: DownsampledSystemTrace,
): Promise<JudgedSystem> {
  const recordings: Recordings = test ? [recording, test] : [recording];
  const judged = await searchSystemValues(
    system,
    today,
    recordings,
    targets,
    async (valueSets, silenceFactor) => {
      const step = silenceFactor === 1 ? 'configurations' : 'longer gaps';
      const replayOn = (source: DownsampledSystemTrace): Promise<ConfigurationReplayResult[]> =>
        replaySystemConfigurations(system, valueSets, source, silenceFactor, (tasks, input) =>
          runReplayTasks(step, tasks, input, pool),
        );
      const selectionResults = await replayOn(recording);
      const testResults = test && (await replayOn(test));
      return testResults
        ? selectionResults.map((figures, i) => combineSelectionAndTestResults(figures, testResults[i]!))
        : selectionResults;
    },
  );
  // The current values are always in the list, so a list of one means that there is no alternative.
  if (judged.length === 1) throw noAlternativesError(system, today, recording.file);
  return judged;
}

/** The trace that selects the values, followed by any trace that tests them. */
type Recordings = readonly [DownsampledSystemTrace, ...DownsampledSystemTrace[]];

/**
 * Evaluates a system's current values, its commonly used values and, if needed, values fitted to the trace.
 * @param replay returns the results of each set of values, with every silence stretched by the given factor
 */
export async function searchSystemValues(
  system: System,
  today: SettingValues,
  recordings: Recordings,
  targets: readonly TuneTarget[],
  replay: (
    valueSets: readonly SettingValues[],
    silenceFactor: number,
  ) => Promise<readonly ConfigurationReplayResult[]>,
): Promise<JudgedSystem> {
  const margin = getSilenceMargin(targets);
  const filterReplayable = (valueSets: readonly SettingValues[]): SettingValues[] =>
    filterReplayableValues(
      recordings,
      system,
      valueSets.filter((values) => areValuesRecommendable(system, values)),
    );
  const tried = [today, ...filterReplayable(listAlternativeValues(system, today))];
  const figures = [...(await replay(tried, 1))];
  const longer = [...(await replay(tried, margin))];
  const judgeTried = () => buildSystemOptions(tried, figures, longer, targets);
  const judged = judgeTried();
  // Users know the common values, so fitted values are only tried if they could improve the recommendation.
  if (
    targets.length === 0 ||
    (classifyTargets(targets).limitsMistakes && judged.some(passesTargetsWithMargin))
  )
    return judged;
  const fitting = filterReplayable([
    ...fitValuesToLongestSilences(system, today, recordings[0], margin),
    ...fitValuesToDetectionLimit(
      system,
      targets,
      tried.map((values, i) => ({ values, figures: figures[i]! })),
    ),
  ]);
  for (const values of fitting)
    if (!tried.some((existing) => isDeepStrictEqual(existing, values))) tried.push(values);
  const more = tried.slice(judged.length);
  figures.push(...(await replay(more, 1)));
  longer.push(...(await replay(more, margin)));
  return judgeTried();
}

/**
 * Builds the error for a system whose alternative values are all invalid, have no effect, or need a different
 * heartbeat interval than the trace has.
 */
function noAlternativesError(system: System, today: SettingValues, file: string): FlatlineError {
  if (listAlternativeValues(system, today).length > 0)
    return new FlatlineError(
      'not-enough-data',
      `the alternative values for ${system.title} need a different heartbeat interval than this trace has`,
      {
        where: file,
        fix: `record with --interval ${formatDurationExact(chooseRecordingInterval(system, today))}`,
      },
    );
  const why = system.warning?.(today);
  return new FlatlineError(
    'unsupported',
    `flatline has no valid alternatives to these settings of ${system.title}${why === undefined ? '' : `: ${why}`}`,
    { fix: 'see how the settings constrain each other: flatline explain' },
  );
}

/**
 * Combines sets of values with their replay results into options for the decision.
 * @param valueSets the current values, followed by the alternatives
 */
export function buildSystemOptions(
  valueSets: readonly SettingValues[],
  figures: readonly ConfigurationReplayResult[],
  stretched: readonly ConfigurationReplayResult[],
  targets: readonly TuneTarget[],
): JudgedSystem {
  const [today] = valueSets;
  const judged = valueSets.map((values, i): DecisionOption<EvaluatedSystemConfiguration> => {
    const changes = Object.entries(values).filter(([name, value]) => value !== today![name]);
    const { verdicts, ...option } = evaluateAgainstTargets(targets, figures[i]!, stretched[i]!);
    const { verdict, barely } = option;
    return {
      ...option,
      setting: {
        values,
        changes: Object.fromEntries(changes),
        figures: figures[i]!,
        ...(verdict && { verdict }),
        verdicts,
        ...(barely && { barely }),
      },
      changed: changes.length,
      distance: computeLogRatioDistance(values, today!),
    };
  });
  return judged as JudgedSystem;
}

/**
 * Returns the distance between two sets of values, as the sum of the absolute log ratios of their entries.
 */
export function computeLogRatioDistance(values: SettingValues, today: SettingValues): number {
  return sum(
    Object.entries(values).map(([name, value]) => Math.abs(Math.log((value || 1) / (today[name] || 1)))),
  );
}

/** Returns the option that misses the targets by the smallest amount. */
export function findOptionClosestToTargets(
  targets: readonly TuneTarget[],
  options: readonly DecisionOption<EvaluatedSystemConfiguration>[],
): DecisionOption<EvaluatedSystemConfiguration> {
  const ranks = new Map(options.map((option) => [option, computeRankKey(targets, option.setting.figures)]));
  return options.toSorted((a, b) => compareRankKeys(ranks.get(a)!, ranks.get(b)!))[0]!;
}
