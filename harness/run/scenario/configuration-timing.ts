/** Plans each configuration in a sweep of connection systems with its own interval and timeout. */
import { isDeepStrictEqual } from 'node:util';
import type {
  ConnectionSystemConfiguration,
  PlannedScenario,
  Scenario,
  ScenarioChecks,
} from '../../base/model.ts';
import type { ResolvedRealSystems } from '../../judge/candidates/real-systems.ts';
import { adaptScenario } from './adapt.ts';
import type { ScenarioLoadRequest } from './overrides.ts';
import { parseScenario, rejectScenarioProblems } from './parse.ts';
import { loadChecks } from './subjects.ts';
import { planScenarioTrials } from './trials.ts';

type TimedTrials = Pick<PlannedScenario, 'planOf' | 'checks'>;

/**
 * Returns trials and checks whose relative durations follow the settings of each configuration. Returns
 * undefined if one plan serves all configurations.
 * @param shared the scenario as it is timed for the largest settings, which decides the number of trials
 */
export async function timeEachConfiguration(
  request: ScenarioLoadRequest,
  systems: ResolvedRealSystems,
  shared: Scenario,
): Promise<TimedTrials | undefined> {
  const patterns = systems.patterns.filter((pattern) => pattern.kind === 'connection');
  const timings = new Set(
    patterns.map(
      ({ heartbeat, timeout, recoveryLimit }) => `${heartbeat.interval} ${timeout} ${recoveryLimit}`,
    ),
  );
  if (request.parsed.relative.length === 0 || timings.size <= 1) return undefined;

  const timed: TimedTrials[] = [];
  for (const pattern of patterns)
    timed.push(await timeConfiguration(request, systems, pattern, shared.trials));
  return {
    // The configurations take turns, as in `planTrials`.
    planOf: (trialIndex) => ({ ...timed[trialIndex % timed.length]!.planOf(trialIndex), hasOwnTimes: true }),
    checks: {
      thresholds: mergeChecks(
        timed.map(({ checks }) => checks.thresholds),
        patterns,
      ),
      expectations: mergeChecks(
        timed.map(({ checks }) => checks.expectations),
        patterns,
      ),
    },
  };
}

async function timeConfiguration(
  sharedRequest: ScenarioLoadRequest,
  systems: ResolvedRealSystems,
  pattern: ConnectionSystemConfiguration,
  trials: number,
): Promise<TimedTrials> {
  const timing = { interval: pattern.heartbeat.interval, timeout: pattern.timeout };
  const parsed = await parseScenario(sharedRequest.given, timing);
  const request = { ...sharedRequest, parsed };
  const adapted = adaptScenario(request, { ...systems, patterns: [pattern] });
  const scenario = { ...adapted.scenario, trials };
  const plan = planScenarioTrials(request, { ...adapted, scenario }, systems.patterns);
  const { checks, problems } = await loadChecks(request, scenario, systems.candidates);
  rejectScenarioProblems(parsed, [...plan.problems, ...problems]);
  return { planOf: plan.planned.planOf, checks };
}

/**
 * Lists a check once if it is the same for all configurations, and otherwise once for each of them.
 * @param lists the checks of each configuration, which all come from one file and so have the same order
 */
function mergeChecks<Check extends ScenarioChecks['thresholds' | 'expectations'][number]>(
  lists: readonly (readonly Check[])[],
  patterns: readonly ConnectionSystemConfiguration[],
): Check[] {
  return lists[0]!.flatMap((first, position) => {
    const variants = lists.map((checks) => checks[position]!);
    if (variants.every((variant) => isDeepStrictEqual(variant, first))) return [first];
    return variants.map((variant, i) => ({ ...variant, configuration: patterns[i]!.label }));
  });
}
