/** Evaluates the settings of a system on a trace, as input to the keep-or-change decision. */

import { isDeepStrictEqual } from 'node:util';
import { sum } from '../../../base/stats/arrays.ts';
import { FlatlineError } from '../../../base/util/errors.ts';
import { formatDurationExact } from '../../../base/util/format-time.ts';
import type { SettingValues, System } from '../../../catalogue/systems/model/define.ts';
import {
  areValuesRecommendable,
  chooseRecordingInterval,
  listAlternativeValues,
} from '../../../catalogue/systems/model/suggested-values.ts';
import type { SystemWithCurrentValues } from '../../../catalogue/systems/settings/current.ts';
import {
  addsNoFalsePositives,
  type DecisionOption,
  passesTargetsWithMargin,
} from '../../../judge/tuning/decision.ts';
import {
  classifyTargets,
  combineSelectionAndTestResults,
  evaluateAgainstTargets,
  getSilenceMargin,
} from '../../../judge/tuning/evaluate.ts';
import { runReplayTasks } from '../../../judge/tuning/pool.ts';
import type { ReplayPoolOptions } from '../../../judge/tuning/pool-options.ts';
import type { Recording } from '../../../judge/tuning/recording.ts';
import type {
  ConfigurationReplayResult,
  EvaluatedSystemConfiguration,
} from '../../../judge/tuning/result.ts';
import { filterReplayableValues, replaySystemConfigurations } from '../../../judge/tuning/system-replay.ts';
import {
  compareRankKeys,
  computeRankKey,
  isDetectionTimeTarget,
  type TuneTarget,
} from '../../../judge/tuning/targets.ts';
import { fitValuesToDetectionLimit, fitValuesToLongestSilences } from './fitting.ts';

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
  recording: Recording,
  { targets, ...pool }: ReplayPoolOptions & { readonly targets: readonly TuneTarget[] },
  test?: Recording,
): Promise<JudgedSystem> {
  const recordings: Recordings = test ? [recording, test] : [recording];
  const judged = await searchSystemValues(
    system,
    today,
    recordings,
    targets,
    async (valueSets, silenceFactor) => {
      const step = silenceFactor === 1 ? 'configurations' : 'longer gaps';
      const replayOn = (source: Recording): Promise<ConfigurationReplayResult[]> =>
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
type Recordings = readonly [Recording, ...Recording[]];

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
  const margin = getSilenceMargin(targets.filter((target) => !isDetectionTimeTarget(target)));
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
    const { verdicts, ...option } = evaluateAgainstTargets(targets, {
      figures: figures[i]!,
      stretched: stretched[i]!,
    });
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

/**
 * Returns the changes that `tune` may recommend. If the targets limit only detection time, the user has
 * accepted no false positive, so a change must add none.
 */
export function listPermittedChanges<Option extends DecisionOption>(
  [today, ...changes]: readonly Option[],
  targets: readonly TuneTarget[],
): Option[] {
  const { limitsTime, limitsMistakes } = classifyTargets(targets);
  return changes.filter((option) => !limitsTime || limitsMistakes || addsNoFalsePositives(option, today!));
}

/** Returns the option that misses the targets by the smallest amount. */
export function findOptionClosestToTargets(
  targets: readonly TuneTarget[],
  options: readonly DecisionOption<EvaluatedSystemConfiguration>[],
): DecisionOption<EvaluatedSystemConfiguration> {
  const ranks = new Map(options.map((option) => [option, computeRankKey(targets, option.setting.figures)]));
  return options.toSorted((a, b) => compareRankKeys(ranks.get(a)!, ranks.get(b)!))[0]!;
}
