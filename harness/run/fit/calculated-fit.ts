/**
 * Completes the fit of a fixed timeout by calculation, if the tuning trials are too short to prove a budget
 * per cluster.
 */

import type { Candidate } from '../../base/model/candidate.ts';
import type { PlannedScenario } from '../../base/model/planned-scenario.ts';
import { formatDurationExact } from '../../base/util/format-time.ts';
import { prepareRateCalculation } from '../../judge/scoring/calculation/coverage.ts';
import {
  findShortestSufficientTimeout,
  meetsLimitWithReserve,
} from '../../judge/scoring/calculation/fixed-rate.ts';
import type { DetectorFit } from '../../judge/tuning/search/fit-detector.ts';
import { applyFit } from './candidates.ts';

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
  const { candidate } = await applyFit(written, fit);
  const coverages = scenarios.map((planned) => prepareRateCalculation(planned, candidate));
  if (!coverages.every((coverage) => coverage.kind === 'covered')) return fit;
  const { link, timeout: counted } = coverages[0]!;
  const timeout = findShortestSufficientTimeout(link, counted - link.interval, (tried) =>
    coverages.every((coverage) => meetsLimitWithReserve(coverage.link, tried, budget)),
  );
  if (timeout === undefined) return fit;
  const { provenPerHour: _, ...outcome } = fit.outcome;
  if (timeout === counted) return { ...fit, outcome: { ...outcome, kind: 'within budget' } };
  // Drop the measurements of the trials, which belong to the shorter timeout.
  return {
    changes: { timeout: formatDurationExact(timeout) },
    outcome: { kind: 'within budget', limitedBy: 'budget', cliffDistance: null },
    heldOut: [],
  };
}
