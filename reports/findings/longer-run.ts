/** Describes the longer run that would pick a winner or decide an inconclusive check. */

import type { Ms } from '../../harness/base/model/cluster.ts';
import { formatSampledNodesFlag, type ScenarioIdentity } from '../../harness/base/model/scenario-identity.ts';
import type { LongerRunAction } from '../../harness/base/result/findings.ts';
import type { Result } from '../../harness/base/result.ts';
import { formatDuration, formatDurationCoarse } from '../../harness/base/util/format-time.ts';
import { roundUpDuration } from '../../harness/base/util/units.ts';
import { MORE_LINKS } from '../../harness/judge/scoring/checks/more-links.ts';
import { estimateSimulationTime } from './next-run.ts';
import type { ResultWithFindings } from './statement.ts';

/**
 * Formats how long the suggested simulation would take, as in ` (up to 20 seconds on this machine)`. Returns
 * an empty string if the time is unknown or the next run is not a simulation.
 */
export function formatSimulationTimeHint(
  next: LongerRunAction = 'simulate',
  observe: Ms = 0,
  scenarios: Result['scenarios'],
  result: ResultWithFindings,
): string {
  const took = next === 'simulate' ? estimateSimulationTime(result, scenarios, observe) : undefined;
  return took === undefined ? '' : ` (up to ${formatDurationCoarse(took)} on this machine)`;
}

/**
 * Returns ` in one trace`, to complete the advice to record for longer if several traces were replayed. Each
 * trace is scored separately, so several short traces cannot replace a long trace.
 */
export function formatSingleTraceHint(
  next: LongerRunAction | undefined,
  scenarios: Result['scenarios'],
): string {
  return next === 'record' && scenarios.length > 1 ? ' in one trace' : '';
}

/** Tells the user how to get more data when a run is too short, as in `rerun with --simulate 2h`. */
export function describeLongerRun(
  next: LongerRunAction = 'simulate',
  observe: Ms,
  time: string,
  needsLinks = false,
  scenario: Pick<ScenarioIdentity, 'sample'> = {},
): string {
  const links = needsLinks ? `${MORE_LINKS}, or with ` : '';
  return {
    simulate: `rerun with ${formatSampledNodesFlag(scenario)}--simulate ${formatDuration(roundUpDuration(observe))}${time}`,
    observe: `rerun with ${links}--observe ${formatDuration(roundUpDuration(observe))}`,
    record: `record for ${formatDurationCoarse(observe)}${time}`,
    merge: 'merge all shards with flatline merge',
  }[next];
}

/**
 * Returns a clause that suggests `--simulate auto`, to append to the advice to simulate for longer. It is
 * empty unless a scenario ran for its default length.
 */
export function suggestAutomaticLength(scenarios: Result['scenarios']): string {
  return scenarios.some(({ couldChooseLength }) => couldChooseLength)
    ? ', or let --simulate auto choose the length'
    : '';
}
