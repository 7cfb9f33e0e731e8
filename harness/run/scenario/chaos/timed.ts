/** Plans a search that is given a time instead of a number of trials. */
import type { Ms } from '../../../base/model/cluster.ts';
import type { PlannedScenario } from '../../../base/model/planned-scenario.ts';
import type { ScenarioBody } from '../../../base/model/scenario.ts';
import { FlatlineError } from '../../../base/util/errors.ts';
import { type ClusterCapabilities, VIRTUAL_CONNECTION_CAPABILITIES } from '../../cluster/capabilities.ts';
import type { ScenarioOverrides } from '../overrides.ts';
import { drawsFaults } from './schema.ts';

/** The list of planned trials is part of a run's manifest, so it cannot be endless. A judgement call. */
const MAX_TIMED_TRIALS = 250_000;

/** A scenario with fixed or aimed faults has nothing more to find in further trials. */
export function canSearchForTime({ chaos }: ScenarioBody, { cluster }: ClusterCapabilities): boolean {
  return chaos !== undefined && drawsFaults(chaos) && chaos.aim === undefined && cluster === 'simulated';
}

/** Plans as many trials as a run allows. The first trials are those of any shorter search. */
export async function planTimedSearch(
  time: Ms,
  planLongest: (count: number) => Promise<PlannedScenario>,
  withRepetitions: (count: number) => Promise<PlannedScenario>,
): Promise<PlannedScenario> {
  const { trials, planOf, virtualTime } = await withRepetitions(1);
  const byDuration = virtualTime ? VIRTUAL_CONNECTION_CAPABILITIES.maxDuration / planOf(0).end : Infinity;
  const most = Math.floor(Math.min(MAX_TIMED_TRIALS, byDuration) / trials.length);
  const longest = await planLongest(most);
  return { ...longest, timed: { time, trialsPerRepetition: trials.length, withRepetitions } };
}

/** Throws if a time was given together with a number of trials, or if no scenario can use it. */
export function rejectUnusedSearchTime(
  { searchFor, trials, observe }: ScenarioOverrides,
  scenarios: readonly PlannedScenario[],
): void {
  if (searchFor === undefined) return;
  const where = 'flag --search-for';
  if (trials !== undefined || observe !== undefined)
    throw new FlatlineError('conflicting-options', 'the length of the search is set twice', {
      where,
      fix: `remove either --search-for or ${trials === undefined ? 'the time to observe' : '--trials'}`,
    });
  if (!scenarios.some(({ timed }) => timed))
    throw new FlatlineError('conflicting-options', 'none of the selected scenarios is a simulated search', {
      where,
      fix: 'add --simulate, and run a scenario that draws its faults, such as chaos',
    });
}
