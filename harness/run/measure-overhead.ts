/** The last step of a run: measures the CPU time and memory of its detectors, after everything is scored. */

import type { MeasuredOverhead } from '../base/measured.ts';
import type { PlannedScenario } from '../base/model/planned-scenario.ts';
import type { Result } from '../base/result.ts';
import {
  type ConfigurationToMeasure,
  isMeasuredFile,
  measureDetectorOverhead,
  RUN_INTERRUPTED_REASON,
  startMeasuringThread,
} from '../judge/bench/overhead.ts';
import { findIntervalSweeps } from '../judge/scoring/conclusions/frontier.ts';
import type { RunRequest } from './request.ts';

/** Starts the thread for a user's detector beside a simulation. Beside a live trial, it would add noise. */
export function prepareOverheadMeasurement({ scenarios, shard }: RunRequest): void {
  const candidates = scenarios.flatMap((scenario) => scenario.candidates);
  if (!shard && scenarios.every(({ cluster }) => cluster === 'simulated') && candidates.some(isMeasuredFile))
    startMeasuringThread();
}

/**
 * Measures the CPU time and memory of each configuration in a result.
 * @param planned the scenarios and traces of the run; those without a result are skipped
 */
export async function measureOverhead(
  result: Result,
  planned: readonly Pick<PlannedScenario, 'id' | 'candidates'>[],
  stop: AbortSignal,
): Promise<MeasuredOverhead> {
  const candidatesById = new Map(planned.map(({ id, candidates }) => [id, candidates]));
  // Each interval of a fitted sweep has settings of its own, which are too many to measure.
  const offHeadline = findIntervalSweeps(result.scenarios).flatMap(({ groups, main }) =>
    groups.filter((group) => group !== main).flatMap((group) => group.scenarios),
  );
  const scenarios = result.scenarios.filter((scenario) => !scenario.fit || !offHeadline.includes(scenario));
  const configurations = scenarios.flatMap(({ id, interval, rows }) => {
    const broken = new Set(rows.filter(({ error }) => error !== undefined).map(({ label }) => label));
    return (candidatesById.get(id) ?? []).map((candidate) => ({
      candidate,
      interval: candidate.interval ?? interval,
      notMeasured: broken.has(candidate.label) ? 'the detector threw an error' : whyNotMeasured(result),
    }));
  });
  // The time may not suffice for all, so those that the findings name come first.
  const named = new Set(
    result.findings.flatMap((finding) => ('candidates' in finding ? finding.candidates : [])),
  );
  const rank = ({ candidate }: ConfigurationToMeasure): number => Number(!named.has(candidate.label));
  const measured = await measureDetectorOverhead(
    configurations.toSorted((a, b) => rank(a) - rank(b)),
    stop,
  );
  const order = configurations.map(({ candidate }) => candidate.label);
  const detectors = measured.detectors.toSorted((a, b) => order.indexOf(a.label) - order.indexOf(b.label));
  // A merged run has the results of replayed traces, but not their detectors, so it cannot measure those.
  const labels = new Set(scenarios.flatMap(({ rows }) => rows.map(({ label }) => label)));
  for (const { label } of detectors) labels.delete(label);
  const notMeasured = 'flatline merge does not measure detectors that only replayed a trace';
  return { detectors: [...detectors, ...[...labels].map((label) => ({ label, notMeasured }))] };
}

function whyNotMeasured({ state, shard }: Result): string | undefined {
  if (state === 'interrupted') return RUN_INTERRUPTED_REASON;
  if (state === 'failed') return 'the run failed';
  return shard && 'this is a single shard; flatline merge measures the overhead';
}
