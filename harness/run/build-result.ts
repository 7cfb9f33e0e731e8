/** Assembles the contents of `result.json` from the manifest of a run, its scores and the way it ended. */

import type { Ms } from '../base/model/cluster.ts';
import type { Finding } from '../base/result/findings.ts';
import { type MetricInfo, RESULT_SCHEMA, type Result } from '../base/result.ts';
import type { FlatlineError } from '../base/util/errors.ts';
import { flatlineVersion } from '../base/util/host.ts';
import { deriveFindings } from '../judge/scoring/conclusions/findings.ts';
import { scenarioMetrics } from '../judge/scoring/overhead/overhead.ts';
import { perCandidateMetrics } from '../judge/scoring/totals/metrics.ts';
import { formatReportCommand, type RunManifest } from '../trace/run-folder.ts';
import { concludeRun, type KnownCauseJudge } from './conclude.ts';
import { listUnmatchedCauses } from './known-failures.ts';
import { filterScenariosByCluster, type RunRequest } from './request.ts';
import { measureSimulationSpeed } from './simulation-speed.ts';

/** The fields of a result that say how the run ended. */
type Ending = Pick<Result, 'tookMs' | 'state' | 'answered' | 'failure' | 'parts'>;

/** Returns the duration and final state of a run. A failure takes precedence over an interrupt. */
export function describeRunEnding(run: {
  readonly tookMs: Ms;
  readonly trialFailure: FlatlineError | undefined;
  readonly wasInterrupted: boolean;
  /** True if the run started its live cross-checks, which means that all other scenarios are complete. */
  readonly hasRepeats: boolean;
}): Ending {
  const { trialFailure, wasInterrupted, hasRepeats } = run;
  const tookMs = Math.round(run.tookMs);
  if (trialFailure) return { tookMs, state: 'failed', failure: trialFailure.message };
  if (!wasInterrupted) return { tookMs, state: 'complete' };
  return { tookMs, state: 'interrupted', ...(hasRepeats && { answered: true }) };
}

/** Concludes the scored scenarios, and builds the result of a run with its findings. */
export async function buildResult(
  manifest: Omit<RunManifest, 'directory' | 'scenarios'>,
  { scenarios, pooled }: Pick<Result, 'scenarios' | 'pooled'>,
  ending: Ending,
  folder: string,
  acceptKnownCauses: KnownCauseJudge,
): Promise<Result> {
  const { id, flatline, startedAt, machine, shard, inconclusive, skipped, knownFailures } = manifest;
  // A killed run or a shard may be scored by another version than the one that ran its trials.
  const measured =
    flatline === flatlineVersion()
      ? scenarios
      : scenarios.map((scenario) => ({ ...scenario, revision: null }));
  const scores = { scenarios: await concludeRun(measured, knownFailures, acceptKnownCauses), pooled };
  const findings = deriveFindings({ ...scores, ...ending, inconclusive, ...(shard && { shard }) });
  const isWholeRun = ending.state === 'complete' && !shard && !skipped?.some(({ notRun }) => notRun);
  const unmatchedCauses = isWholeRun ? listUnmatchedCauses(scores.scenarios, knownFailures) : [];
  return {
    schema: RESULT_SCHEMA,
    id,
    flatline,
    startedAt,
    inconclusive,
    ...ending,
    ...(shard && { shard }),
    findings,
    report: formatReportCommand(folder),
    machine,
    harnessMemory: Math.round(process.resourceUsage().maxRSS / 1024),
    metrics: [...perCandidateMetrics, ...scenarioMetrics].map(pickMetricInfo),
    ...scores,
    ...(skipped && { skipped }),
    ...(unmatchedCauses.length > 0 && { unmatchedCauses }),
  };
}

/** Keeps only the fields of a metric that a result stores. */
function pickMetricInfo({ id, label, unit, better, scope, definition }: MetricInfo): MetricInfo {
  return { id, label, unit, better, scope, definition };
}

/**
 * Adds this machine's simulation speed to the result of a live run whose findings recommend a longer
 * simulation. Reports use the speed to estimate how long that simulation would take.
 */
export async function withSimulationSpeed(
  result: Result,
  request: RunRequest,
  now: () => Ms,
): Promise<Result> {
  const live = filterScenariosByCluster(request, 'live');
  if (live.length === 0 || !result.findings.some(recommendsSimulation) || request.stop.aborted) return result;
  // Some scenarios can only run live, so simulating them may fail.
  const speed = await measureSimulationSpeed(live, now).catch(() => undefined);
  return { ...result, ...(speed !== undefined && { simulationSpeed: speed }) };
}

function recommendsSimulation(finding: Finding): boolean {
  const isUndecided = finding.kind === 'too short to choose' || finding.kind === 'inconclusive check';
  return isUndecided && finding.next === 'simulate';
}
