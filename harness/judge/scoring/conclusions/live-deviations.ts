/** Finds the configurations whose live trials do not look like simulated trials of the same scenarios. */
import type { PerTrialValues } from '../../../base/result/row.ts';
import type { ScenarioResult } from '../../../base/result.ts';
import { sum } from '../../../base/stats/arrays.ts';
import { type Deviation, findDeviations, type TrialStatistic } from '../../../base/stats/permutation-test.ts';
import { Rng } from '../../../base/stats/random.ts';

export interface RepeatedScenario {
  readonly live: ScenarioResult;
  readonly simulated: ScenarioResult;
}

/** How the live values of a configuration differ from the simulated ones. */
export interface LiveDeviations {
  readonly falsePositives: Deviation;
  readonly detectionTime: Deviation;
}

/** Real timers and sockets move a detection time by about this fraction. A judgement call. */
const DETECTION_TIME_NOISE = 0.03;

/** Tests all configurations at once. Those that cannot be tested, as with too few trials, have no entry. */
export function findLiveDeviations(
  repeats: readonly RepeatedScenario[],
  labels: readonly string[],
): ReadonlyMap<string, LiveDeviations> {
  const tested = labels.filter((label) =>
    repeats.every(({ live, simulated }) => findTrials(live, label) && findTrials(simulated, label)),
  );
  if (repeats.length === 0 || tested.length === 0) return new Map();
  const collect = (label: string, read: (trials: PerTrialValues) => number[]): number[][] =>
    repeats.map(({ live, simulated }) => [live, simulated].flatMap((side) => read(findTrials(side, label)!)));
  const strata = repeats.map(({ live, simulated }) => ({
    observed: findTrials(live, tested[0]!)!.falsePositives.length,
    reference: findTrials(simulated, tested[0]!)!.falsePositives.length,
  }));
  const statistics = tested.flatMap((label): TrialStatistic[] => [
    {
      values: collect(label, ({ falsePositives }) => falsePositives.map(sum)),
      minSpread: (count) => Math.sqrt(Math.max(1, count)),
    },
    {
      values: collect(label, listMeanWaits).map(ignoreIfIncomplete),
      minSpread: (time) => DETECTION_TIME_NOISE * time,
    },
  ]);
  const deviations = findDeviations(strata, statistics, new Rng(repeats[0]!.live.seed));
  if (!deviations) return new Map();
  return new Map(
    tested.map((label, i) => [
      label,
      { falsePositives: deviations[2 * i]!, detectionTime: deviations[2 * i + 1]! },
    ]),
  );
}

/**
 * Returns a row's values for each trial. Returns undefined for a run of thousands of trials, which stores
 * only sums of several: the permutation test needs single trials.
 */
function findTrials(scenario: ScenarioResult, label: string): PerTrialValues | undefined {
  const trials = scenario.rows.find((row) => row.label === label)?.trials;
  const { trialsPerEntry = 1 } = trials?.observed ?? scenario.trials;
  return trialsPerEntry === 1 ? trials : undefined;
}

/**
 * Returns the mean detection time of each trial, or NaN if it has no stored crash. An undetected crash counts
 * for as long as it was observed.
 */
function listMeanWaits({ falsePositives, detection }: PerTrialValues): number[] {
  return falsePositives.map((_, trial) => {
    const waits = detection[trial] ?? [];
    return sum(waits) / waits.length;
  });
}

function ignoreIfIncomplete(values: number[]): number[] {
  return values.some(Number.isNaN) ? values.map(() => 0) : values;
}
