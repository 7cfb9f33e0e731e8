/**
 * A live repeat reruns a simulated scenario on real processes. It cross-checks the simulation, and has no say
 * in which configuration is the best.
 */

import type { Ms } from '../base/model/cluster.ts';
import { silentProgress } from '../base/progress.ts';
import { asFlatlineError } from '../base/util/errors.ts';
import { deriveFindings } from '../judge/scoring/conclusions/findings.ts';
import { acceptNoCause, concludeRun } from './conclude.ts';
import { prepareToxiproxy } from './prepare.ts';
import type { RunRequest } from './request.ts';
import { filterScenariosByCluster } from './request.ts';
import { runScenarios, type ScoreCache } from './run-scenarios.ts';
import { scoreRun } from './score-run.ts';

/** Splits a request into the scenarios that decide the result (`primary`) and their live repeats. */
export function splitLiveRepeats(request: RunRequest): { primary: RunRequest; liveRepeats: RunRequest } {
  const { scenarios } = request;
  return {
    primary: { ...request, scenarios: scenarios.filter((scenario) => scenario.repeats === undefined) },
    liveRepeats: { ...request, scenarios: scenarios.filter((scenario) => scenario.repeats !== undefined) },
  };
}

/**
 * Reports the results of the main scenarios before their live cross-checks start, so that the user need not
 * wait for those slow reruns.
 */
export async function reportPrimaryResults(
  primary: RunRequest,
  folder: string,
  scoreCache: ScoreCache,
  elapsedMs: () => Ms,
): Promise<void> {
  const { scenarios, pooled } = await scoreRun(primary.scenarios, folder, scoreCache);
  const scores = { scenarios: await concludeRun(scenarios, primary.knownFailures, acceptNoCause), pooled };
  const tookMs = elapsedMs();
  const findings = deriveFindings({ ...scores, state: 'complete', inconclusive: primary.inconclusive });
  primary.progress.answered?.({ ...scores, findings, tookMs });
}

/**
 * Reruns simulated scenarios on real processes, as a cross-check. A failure is only logged, because the
 * simulated results remain valid.
 */
export async function runLiveRepeats(
  request: RunRequest,
  folder: string,
  scoreCache: ScoreCache,
): Promise<void> {
  try {
    const installed = { toxiproxy: await prepareToxiproxy(request), programs: undefined };
    // The simulations of a suite's short forms take a moment, and are not worth a progress display.
    const shortForms = {
      ...request,
      scenarios: filterScenariosByCluster(request, 'simulated'),
      progress: silentProgress,
    };
    const live = { ...request, scenarios: filterScenariosByCluster(request, 'live') };
    const failure =
      (await runScenarios(shortForms, installed, folder, scoreCache)) ??
      (await runScenarios(live, installed, folder, new Map()));
    if (failure) throw failure;
  } catch (error) {
    if (request.stop.aborted) return;
    const [reason] = asFlatlineError(error, folder).message.split('\n');
    request.progress.log(`could not repeat the scenarios live: ${reason}`);
  }
}
