/** Plans and simulates the questions of the laws, and reduces the results to what a law compares. */

import { expect } from 'vitest';
import { selectShard } from '../../app/config/shards.ts';
import type { PlannedScenario, Shard } from '../../base/model/planned-scenario.ts';
import { silentProgress } from '../../base/progress.ts';
import type { ScenarioResult } from '../../base/result.ts';
import { parseDetectorInputs } from '../../candidates/loading/resolve.ts';
import { scoreScenario } from '../../judge/scoring/score.ts';
import { SIMULATED_CAPABILITIES } from '../../run/cluster/capabilities.ts';
import { SIMULATOR_ENGINE_INFO } from '../../run/cluster/simulated/trial.ts';
import type { RunOutcome } from '../../run/request.ts';
import { runPlanned } from '../../run/run.ts';
import { InapplicableScenarioError } from '../../run/scenario/inapplicable.ts';
import { loadScenario } from '../../run/scenario/load.ts';
import { createTestFolder } from '../testing/projects.ts';
import { simulateTestTrial } from '../testing/simulated.ts';
import type { Question } from './questions.ts';

export function plan({ kind, scenario, subjects, seed, trials }: Question): Promise<PlannedScenario> {
  const tested =
    kind === 'detector'
      ? { detectors: parseDetectorInputs(subjects, '.') }
      : { systems: { written: subjects, folder: '.', where: 'a law' } };
  return loadScenario(scenario, SIMULATED_CAPABILITIES, { ...tested, seed, trials, jobs: 1 });
}

/** Returns undefined if the scenario is skipped. */
export async function planIfApplicable(question: Question): Promise<PlannedScenario | undefined> {
  try {
    return await plan(question);
  } catch (error) {
    if (error instanceof InapplicableScenarioError) return undefined;
    throw error;
  }
}

export function run(
  scenarios: readonly PlannedScenario[],
  knownFailures: readonly string[] = [],
  shard?: Shard,
): Promise<RunOutcome> {
  const all = { scenarios, traces: [] };
  return runPlanned({
    ...(shard ? selectShard(all, shard) : all),
    shard,
    knownFailures,
    inconclusive: 'warn',
    out: createTestFolder(),
    stop: new AbortController().signal,
    progress: silentProgress,
  });
}

/** Detectors are scored without a run, which would spend most of its time on measuring their overhead. */
export async function answer(question: Question): Promise<ScenarioResult> {
  const planned = await plan(question);
  if (question.kind !== 'detector') {
    const { result, failure } = await run([planned]);
    if (failure) throw failure;
    expect(result.scenarios[0]!.invalid).toEqual([]);
    return result.scenarios[0]!;
  }
  const trials = await Promise.all(planned.trials.map((index) => simulateTestTrial(planned.planOf(index))));
  const scored = await scoreScenario(planned, () => ({
    run: { engine: SIMULATOR_ENGINE_INFO },
    trials: () => trials,
  }));
  return scored!.result;
}

export function listVerdicts({ checks }: Pick<ScenarioResult, 'checks'>, label?: string): string[] {
  return checks
    .filter(({ row }) => row === (label ?? row))
    .map(({ name, level, verdict }) => `${name} (${level}): ${verdict}`);
}

/** Returns all that is planned for one configuration, without its place in the run or the path of the scenario. */
export function describePlan(planned: PlannedScenario | undefined, label: string | undefined): unknown {
  const candidate = planned?.candidates.find((other) => other.label === label);
  if (!planned || !candidate) return 'skipped';
  const { thresholds, expectations } = planned.checks;
  const checks = [...thresholds, ...expectations]
    .filter(({ configuration = label }) => configuration === label)
    .map(({ where: _where, configuration: _configuration, ...check }) => check);
  const trials = planned.trials
    .map(planned.planOf)
    .filter(({ pattern }) => pattern?.label === candidate.pattern?.label)
    .map(({ trialIndex: _index, hasOwnTimes: _own, scenario, ...trial }) => {
      const { file: _file, trials: _trials, isBuiltIn: _isBuiltIn, name: _name, ...content } = scenario;
      return { ...trial, ...content, plannedPhases: trial.phases };
    });
  return { checks, trials };
}
