/**
 * Backtests `flatline tune --system`: computes a recommendation from the first half of a trace, and evaluates
 * it on the unseen second half.
 */

import { formatDurationExact } from '../../base/util/format-time.ts';
import { systems } from '../../catalogue/systems/index.ts';
import {
  getDefaultSettingValues,
  type SettingValues,
  type System,
} from '../../catalogue/systems/model/define.ts';
import {
  applySettingChange,
  areValuesRecommendable,
  listTunableSettings,
} from '../../catalogue/systems/model/suggested-values.ts';
import {
  type DecisionOption,
  decideKeepOrChange,
  MIN_TRACE_DURATIONS_FOR_CHANGE,
} from '../../judge/tuning/decision.ts';
import { classifyTargets, meetsTargets } from '../../judge/tuning/evaluate.ts';
import { loadReplayLoops } from '../../judge/tuning/loops.ts';
import { Recording } from '../../judge/tuning/recording.ts';
import type {
  ConfigurationReplayResult,
  EvaluatedSystemConfiguration,
  KeepOrChangeDecision,
} from '../../judge/tuning/result.ts';
import { replaySystemConfigurations } from '../../judge/tuning/system-replay.ts';
import { computeShortestProof, parseTargets, type TuneTarget } from '../../judge/tuning/targets.ts';
import { runReplayTask } from '../../judge/tuning/task.ts';
import {
  buildSystemOptions,
  listPermittedChanges,
  searchSystemValues,
} from '../../operations/tune/judge/judge.ts';
import type { BacktestNetwork } from './networks.ts';

export const BACKTESTED_SYSTEMS = ['akka', 'cassandra', 'redis-sentinel', 'consul', 'kubernetes'] as const;

/**
 * The goals that a user might tune for. Each function derives the `--target` values for its goal from the
 * results of the current configuration. The factors are judgement calls, and page.ts states them.
 */
export const TARGETS_BY_GOAL: Readonly<Record<string, (current: ConfigurationReplayResult) => string[]>> = {
  'faster detection': ({ detection }) => [
    `detection_time p(99) < ${formatDurationExact(Math.round(0.7 * detection.p99!))}`,
    'false_positive_rate < 1/h',
  ],
  // This goal sets no limit on false positives.
  'speed alone': ({ detection }) => [
    `detection_time p(99) < ${formatDurationExact(Math.round(0.7 * detection.p99!))}`,
  ],
  'fewer false positives': ({ detection, rate }) => [
    `detection_time p(99) < ${formatDurationExact(Math.round(4 * detection.p99!))}`,
    `false_positive_rate < ${Math.max(rate.value! / 3, 1 / 48).toFixed(4)}/h`,
  ],
  'no targets': () => [],
};

/** The outcome of one recommendation, for one network, system and goal. */
export interface RecommendationOutcome {
  /** The kind of network, such as `outages`. */
  readonly network: string;
  readonly system: string;
  /** The tuning goal: a key of `TARGETS_BY_GOAL`. */
  readonly want: string;
  readonly decision: KeepOrChangeDecision;
  /**
   * Whether the recommended configuration, new or kept, meets the targets on the second half of the trace.
   * Absent if there are no targets or no recommendation.
   */
  readonly met?: boolean;
  /**
   * Whether a recommended change worsened detection time or false positives beyond what the targets allow.
   */
  readonly worse: boolean;
  /** Whether a recommended change added at least one false positive, even if the targets allow that. */
  readonly more: boolean;
  /**
   * Whether the recommended change had about the fewest false positives that the targets allow, on the first
   * half of the trace. Present only if a change was recommended and no target limits false positives.
   */
  readonly best?: boolean;
  /**
   * Whether one of the configurations that tune tried was clearly better than the current one, in both halves
   * of the trace.
   */
  readonly couldImprove: boolean;
  /** Whether tune recommended a change that proved to be an improvement on the second half of the trace. */
  readonly improved: boolean;
}

/** Evaluates the recommendation for every system and goal on one network. */
export async function backtestNetwork({ kind, halves }: BacktestNetwork): Promise<RecommendationOutcome[]> {
  const outcomes: RecommendationOutcome[] = [];
  const [first, second] = halves.map((trace) => new Recording(trace, '')) as [Recording, Recording];
  for (const name of BACKTESTED_SYSTEMS) {
    const system = systems[name]!;
    const current = getDefaultSettingValues(system);
    const replayFirstHalf = createCachedReplay(system, first);
    const replaySecondHalf = createCachedReplay(system, second);
    const [currentResult] = await replayFirstHalf([current], 1);
    const input = first.input(system.model(current));
    for (const [want, targetsFor] of Object.entries(TARGETS_BY_GOAL)) {
      const targets = parseTargets(targetsFor(currentResult!));
      const options = await searchSystemValues(system, current, [first], targets, replayFirstHalf);
      const { decision, chosen } = decideKeepOrChange({
        today: [options[0]],
        changes: listPermittedChanges(options, targets),
        ...classifyTargets(targets),
        enough: MIN_TRACE_DURATIONS_FOR_CHANGE,
        length: input.window.until - input.window.from,
        shortestProof: computeShortestProof(targets, input),
      });
      const after = await replaySecondHalf(
        options.map(({ setting }) => setting.values),
        1,
      );
      const later = buildSystemOptions(
        options.map(({ setting }) => setting.values),
        after,
        after,
        targets,
      );
      const recommended = chosen ? later[options.indexOf(chosen)]! : later[0];
      outcomes.push({
        network: kind,
        system: name,
        want,
        decision,
        ...(targets.length > 0 &&
          (decision === 'keep' || decision === 'change') && {
            met: meetsTargets(targets, recommended.setting.figures),
          }),
        worse: decision === 'change' && isWorse(recommended, later[0], targets),
        more: decision === 'change' && recommended.falsePositives >= later[0].falsePositives + 1,
        ...(decision === 'change' &&
          !classifyTargets(targets).limitsMistakes && {
            best:
              chosen!.falsePositives <=
              addNoiseMargin(await findFewestFalsePositives(system, current, targets, replayFirstHalf)),
          }),
        couldImprove: options.some(
          (option, i) => i > 0 && isClearlyBetter(option, later[i]!, options, later, targets),
        ),
        improved: decision === 'change' && isImprovement(recommended, later[0], targets),
      });
    }
  }
  return outcomes;
}

type Replay = Parameters<typeof searchSystemValues>[4];

/**
 * Adds a margin for random variation to a count of false positives: one standard deviation of a Poisson
 * count, plus one.
 */
function addNoiseMargin(falsePositives: number): number {
  return falsePositives + Math.sqrt(falsePositives) + 1;
}

const BISECTION_STEPS = 8;

/**
 * Returns the fewest false positives among the setting values that meet the targets. This search does not use
 * tune's code, so it can check tune. It bisects the system's first tunable setting, for each value of its
 * second.
 */
async function findFewestFalsePositives(
  system: System,
  current: SettingValues,
  targets: readonly TuneTarget[],
  replay: Replay,
): Promise<number> {
  const [main, second] = listTunableSettings(system) as [string, ...string[]];
  const bases = [
    current,
    ...(second === undefined
      ? []
      : system.settings[second]!.values.map((value) => applySettingChange(system, current, second, value))),
  ];
  const usual = system.settings[main]!.values;
  let fewest = Number.POSITIVE_INFINITY;
  for (const base of bases) {
    let fast = usual[0]! / 8;
    let slow = 4 * usual.at(-1)!;
    for (let i = 0; i < BISECTION_STEPS; i++) {
      const middle = Math.sqrt(fast * slow);
      const values = applySettingChange(system, base, main, middle);
      const [figures] = areValuesRecommendable(system, values) ? await replay([values], 1) : [];
      if (figures && meetsTargets(targets, figures)) {
        fewest = Math.min(fewest, figures.falsePositives);
        fast = middle;
      } else slow = middle;
    }
  }
  return fewest;
}

/** Returns a function that replays a system's setting values on a trace, and caches each result. */
function createCachedReplay(system: System, recording: Recording): Replay {
  const cache = new Map<string, ConfigurationReplayResult>();
  return async (valueSets, silences) => {
    const cacheKey = (values: SettingValues): string => JSON.stringify([values, silences]);
    const missing = valueSets.filter((values) => !cache.has(cacheKey(values)));
    const replayed = await replaySystemConfigurations(
      system,
      missing,
      recording,
      silences,
      async (tasks, input) => {
        const results = new Map<(typeof tasks)[number], ConfigurationReplayResult[]>();
        for (const task of tasks)
          results.set(task, await runReplayTask(task, input, await loadReplayLoops(task.detector)));
        return results;
      },
    );
    missing.forEach((values, i) => void cache.set(cacheKey(values), replayed[i]!));
    return valueSets.map((values) => cache.get(cacheKey(values))!);
  };
}

/**
 * The significance level for deciding that one configuration has more false positives than another. The value
 * is a judgement call. A larger value counts more recommendations as harmful.
 */
const SIGNIFICANCE_LEVEL = 0.01;

/**
 * Returns whether `result` has significantly more false positives than `other`. False positives come in
 * bursts, so both counts are first divided by `clustering`. The false positives of one outage then count
 * about once.
 */
function hasMoreFalsePositives(result: ConfigurationReplayResult, other: ConfigurationReplayResult): boolean {
  const clustering = Math.max(1, result.clustering ?? 1, other.clustering ?? 1);
  const a = Math.round(result.falsePositives / clustering);
  const b = Math.round(other.falsePositives / clustering);
  return a > b && binomialTail(a, a + b) < SIGNIFICANCE_LEVEL;
}

/** Returns the probability of at least `minHeads` heads in `throws` tosses of a fair coin. */
function binomialTail(minHeads: number, throws: number): number {
  let chance = 0.5 ** throws;
  let tail = 0;
  for (let heads = 0; heads <= throws; heads++) {
    if (heads >= minHeads) tail += chance;
    chance *= (throws - heads) / (heads + 1);
  }
  return tail;
}

function isSlower(result: ConfigurationReplayResult, other: ConfigurationReplayResult): boolean {
  return (result.detection.p99 ?? Infinity) > 1.05 * (other.detection.p99 ?? Infinity);
}

/**
 * Returns whether the chosen configuration is slower or has more false positives than the current one. With
 * targets, such a trade-off only counts if it newly violates a target.
 */
function isWorse(
  recommended: DecisionOption<EvaluatedSystemConfiguration>,
  current: DecisionOption<EvaluatedSystemConfiguration>,
  targets: readonly TuneTarget[],
): boolean {
  const more = hasMoreFalsePositives(recommended.setting.figures, current.setting.figures);
  const slower = isSlower(recommended.setting.figures, current.setting.figures);
  if (targets.length === 0) return more || slower;
  const newlyViolates = (i: number): boolean =>
    recommended.setting.verdicts[i]?.verdict === 'fail' && current.setting.verdicts[i]!.verdict !== 'fail';
  return (slower && newlyViolates(0)) || (more && newlyViolates(1));
}

function isImprovement(
  recommended: DecisionOption<EvaluatedSystemConfiguration>,
  current: DecisionOption<EvaluatedSystemConfiguration>,
  targets: readonly TuneTarget[],
): boolean {
  if (targets.length > 0)
    return (
      meetsTargets(targets, recommended.setting.figures) && !meetsTargets(targets, current.setting.figures)
    );
  return (
    isSlower(current.setting.figures, recommended.setting.figures) &&
    !hasMoreFalsePositives(recommended.setting.figures, current.setting.figures)
  );
}

/**
 * Returns whether an option that changes one setting is a clear improvement in both halves of the trace. With
 * a target on false positives, the option must pass where the current configuration fails. With a target on
 * speed alone, it must also add no false positive. Without targets, it must cut the median detection time by
 * over 40% and add none, and an even faster option must add none either.
 */
function isClearlyBetter(
  option: DecisionOption<EvaluatedSystemConfiguration>,
  later: DecisionOption<EvaluatedSystemConfiguration>,
  options: readonly DecisionOption<EvaluatedSystemConfiguration>[],
  laterOptions: readonly DecisionOption<EvaluatedSystemConfiguration>[],
  targets: readonly TuneTarget[],
): boolean {
  const current = options[0]!;
  const laterCurrent = laterOptions[0]!;
  if (option.changed > 1) return false;
  const addsNoFalsePositives = (i: number): boolean =>
    options[i]!.setting.figures.falsePositives <= current.setting.figures.falsePositives &&
    laterOptions[i]!.setting.figures.falsePositives <= laterCurrent.setting.figures.falsePositives;
  const index = options.indexOf(option);
  if (targets.length > 0)
    return (
      current.verdict === 'fail' &&
      laterCurrent.verdict === 'fail' &&
      option.verdict === 'pass' &&
      later.verdict === 'pass' &&
      (classifyTargets(targets).limitsMistakes || addsNoFalsePositives(index))
    );
  const faster = options.findLast(
    (other) =>
      other.changed === 1 &&
      other.setting.figures.detection.p50! < 0.8 * option.setting.figures.detection.p50!,
  );
  const isMuchFaster = option.setting.figures.detection.p50! < 0.6 * current.setting.figures.detection.p50!;
  return (
    isMuchFaster &&
    addsNoFalsePositives(index) &&
    faster !== undefined &&
    addsNoFalsePositives(options.indexOf(faster))
  );
}
