/** Decides which scenarios get trade-off curves. */

import { changesClock, getWallClockStep } from '../../../base/effects.ts';
import { isDefaultsRow, isReferenceSetting } from '../../../base/fit.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import type { PlannedScenario } from '../../../base/model/planned-scenario.ts';
import { isRankedByAssumedCrashes } from '../assumed-crashes/scenarios.ts';

/** These reporters draw no chart, and print no conclusion from a curve. */
const REPORTERS_WITHOUT_CURVES: readonly unknown[] = ['json', 'jsonl', 'csv', 'junit'];

/**
 * Sets `hasCurves` on a simulated scenario that is ranked, if a reporter or a fit needs its trade-off curves.
 * @param reporters the names or definitions of the reporters of the run
 */
export function requestCurvesIfNeeded(
  planned: PlannedScenario,
  reporters: readonly unknown[],
): PlannedScenario {
  const isRead = reporters.some((reporter) => !REPORTERS_WITHOUT_CURVES.includes(reporter));
  // A fit needs curves whatever the reporters are, because its settings store them.
  const isNeeded = isRead || planned.fit !== undefined;
  const isRanked =
    planned.cluster === 'simulated' &&
    planned.repeats === undefined &&
    !planned.scenario.chaos &&
    !planned.isSituation;
  return isNeeded && isRanked ? { ...planned, hasCurves: true } : planned;
}

/** The facts about a scenario from which its trade-off curves are planned, as plain data. */
export interface CurveRequest {
  readonly interval: Ms;
  /** The number of trials of each configuration. */
  readonly trials: number;
  readonly heartbeatsPerTrial: number;
  readonly hasClockFaults: boolean;
  readonly isFitted: boolean;
  /** The labels of the rows that a fit has added for comparison. */
  readonly references: readonly string[];
  /**
   * Whether the run ranks by crashes that are assumed throughout the observed time, instead of the crashes in
   * its trials.
   */
  readonly assumesCrashes: boolean;
  /** The groups of links that must each keep the budget. Empty if only the average counts. */
  readonly linkGroups: readonly (readonly string[])[];
}

export function buildCurveRequest(
  { scenario, candidates, trials, planOf, fit, cluster, clusterLinks }: PlannedScenario,
  linkGroups: CurveRequest['linkGroups'],
): CurveRequest {
  const { links, end, faultEvents } = planOf(trials[0]!);
  const interval =
    candidates.find(({ modelledSystem }) => !modelledSystem)?.interval ?? scenario.heartbeat.interval;
  const intervalCount = new Set(candidates.map((candidate) => candidate.interval)).size;
  return {
    interval,
    trials: scenario.parts?.[0]?.trials ?? scenario.trials / intervalCount,
    heartbeatsPerTrial: (links.length * end) / interval,
    hasClockFaults: faultEvents.some(({ effect }) => changesClock(effect) || getWallClockStep(effect)),
    isFitted: fit !== undefined,
    references: [
      ...[fit, ...(fit?.otherBudgets ?? [])]
        .flatMap((each) => each?.settings ?? [])
        .filter(isReferenceSetting),
      ...candidates.filter(({ label }) => isDefaultsRow({ fit }, label)),
    ].map(({ label }) => label),
    assumesCrashes: isRankedByAssumedCrashes({ scenario, cluster, fit }),
    linkGroups: linkGroups.length > 1 && !clusterLinks ? linkGroups : [],
  };
}
