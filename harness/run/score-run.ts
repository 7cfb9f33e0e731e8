/** Collects the scores of a run's scenarios, and pools those that ran under the same conditions. */
import type { PlannedScenario } from '../base/model/planned-scenario.ts';
import type { Result } from '../base/result.ts';
import { poolScenarios, type ScoredScenario } from '../judge/scoring/aggregation/pool.ts';
import { loadSavedScenarioScore } from '../judge/scoring/saved.ts';
import { scoreScenario } from '../judge/scoring/score.ts';
import { ScenarioTraceReader, scenarioTracePath, traceExists } from '../trace/run-traces.ts';
import { WITH_OLD_OBSERVERS } from './old-observers.ts';

/**
 * Scores every scenario that has a trace. Scoring needs only the files in the run's directory, so a run can
 * be scored again at any time.
 * @param scoreCache the scenarios that were already scored while they ran, by ID
 */
export async function scoreRun(
  scenarios: readonly PlannedScenario[],
  folder: string,
  scoreCache: ReadonlyMap<string, ScoredScenario> = new Map(),
): Promise<Pick<Result, 'scenarios' | 'pooled'>> {
  const scores: ScoredScenario[] = [];
  for (const planned of scenarios) {
    const score = await loadOrScoreScenario(planned, folder, scoreCache);
    if (score) scores.push(score);
  }
  return { scenarios: scores.map(({ result }) => result), pooled: poolScenarios(scores) };
}

/** Scores a scenario's trace, unless its score is in the cache or on disk. Undefined if it has no trials. */
export async function loadOrScoreScenario(
  planned: PlannedScenario,
  folder: string,
  scoreCache: ReadonlyMap<string, ScoredScenario>,
): Promise<ScoredScenario | undefined> {
  const path = scenarioTracePath(folder, planned.id);
  if (!traceExists(path)) return undefined;
  return (
    scoreCache.get(planned.id) ??
    loadSavedScenarioScore(folder, planned.id) ??
    scoreScenario(planned, () => new ScenarioTraceReader(path), WITH_OLD_OBSERVERS)
  );
}
