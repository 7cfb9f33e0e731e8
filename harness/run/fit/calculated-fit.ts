/**
 * Completes the fit of a constant timeout by calculation, if the tuning trials are too short to prove a budget
 * per cluster.
 */

import type { Candidate } from '../../base/model/candidate.ts';
import type { Ms } from '../../base/model/cluster.ts';
import type { PlannedScenario } from '../../base/model/planned-scenario.ts';
import { partitionPoint } from '../../base/stats/arrays.ts';
import { loadDetector } from '../../candidates/loading/load.ts';
import { formatDetectorParamValues } from '../../candidates/loading/param-values.ts';
import { findConstantTimeout, withConstantTimeout } from '../../candidates/traits/constant-timeout.ts';
import { prepareRateCalculation } from '../../judge/scoring/calculation/coverage.ts';
import {
  findShortestSufficientTimeout,
  meetsLimitWithReserve,
} from '../../judge/scoring/calculation/fixed-rate.ts';
import { type DetectorParams, ParamRanges } from '../../judge/scoring/margins/ranges.ts';
import type { DetectorFit } from '../../judge/tuning/search/fit-detector.ts';
import { applyFit, toSearchSubject } from './candidates.ts';

/**
 * Lengthens the fitted timeout by whole intervals, until its calculated false-positive rate meets the budget
 * with a safety factor. Returns the fit unchanged unless the calculation covers all scenarios.
 */
export async function extendFittedTimeoutByCalculation(
  written: Candidate,
  fit: DetectorFit,
  scenarios: readonly PlannedScenario[],
  budget: number,
): Promise<DetectorFit> {
  if (fit.outcome.kind !== 'not proven' || !scenarios.every(({ clusterLinks }) => clusterLinks)) return fit;
  const { interval } = scenarios[0]!.scenario.heartbeat;
  const candidate = await withConstantTimeout((await applyFit(written, fit)).candidate, interval);
  const coverages = scenarios.map((planned) => prepareRateCalculation(planned, candidate));
  if (!coverages.every((coverage) => coverage.kind === 'covered')) return fit;
  const { link, timeout: counted } = coverages[0]!;
  const timeout = findShortestSufficientTimeout(link, counted - interval, (tried) =>
    coverages.every((coverage) => meetsLimitWithReserve(coverage.link, tried, budget)),
  );
  if (timeout === undefined) return fit;
  const { provenPerHour: _, ...outcome } = fit.outcome;
  if (timeout === counted) return { ...fit, outcome: { ...outcome, kind: 'within budget' } };
  const margin = await chooseMargin(written, candidate.params, interval, timeout);
  if (!margin) return fit;
  // Drop the measurements of the trials, which belong to the shorter timeout.
  return {
    changes: { ...fit.changes, ...margin },
    outcome: { kind: 'within budget', limitedBy: 'budget', cliffDistance: null },
    heldOut: [],
  };
}

/** Returns the smallest margin of a fitted setting that gives at least a timeout, in the syntax of `-d`. */
async function chooseMargin(
  written: Candidate,
  fitted: DetectorParams,
  interval: Ms,
  timeout: Ms,
): Promise<DetectorParams | undefined> {
  const definition = await loadDetector(written);
  const { param, length, at } = new ParamRanges(definition, toSearchSubject(written), interval).curveOf(
    fitted,
  );
  const index = partitionPoint(
    length,
    (i) => (findConstantTimeout(definition, at(i), interval) ?? 0) < timeout,
  );
  if (param === undefined || index === length) return undefined;
  return formatDetectorParamValues(definition, { [param]: at(index)[param] });
}
