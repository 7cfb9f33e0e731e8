/** Migrates `flatline-result/7`, which 0.2 to 0.10 wrote. Its shape grew with each of those releases. */
import type { Result, ScenarioResult } from '../../../base/result.ts';
import { backfillCheckFields } from './check-fields.ts';
import { correctFigures } from './figures.ts';
import { completeFinding } from './findings.ts';
import { moveFitCurves } from './fit-curves.ts';
import { recoverHeartbeatSize } from './heartbeat-size.ts';
import { recoverPatterns } from './patterns.ts';
import { recoverPrerequisites } from './prerequisites.ts';
import { forgetOutdatedHashes, getRevisionOfRelease } from './releases.ts';

/** Typed like today's result, although the steps may find any of the fields absent that they fill in. */
export type Result7 = Omit<Result, 'schema'>;

/** These flags told `compare` which corrections a result lacked. The revision replaces them. */
type Scenario7 = ScenarioResult & { readonly hasInFlightFaults?: true; readonly isPlannedApart?: true };

export function migrateResult7(stored: Result7): Result {
  const completed = stored.scenarios.map((scenario) => completeScenario(scenario, stored.flatline));
  const { scenarios, pooled } = correctFigures({
    scenarios: moveFitCurves(completed),
    pooled: stored.pooled,
  });
  return {
    ...stored,
    schema: 'flatline-result/8',
    findings: stored.findings.map((finding) => completeFinding(finding, scenarios)),
    scenarios,
    pooled,
  };
}

function completeScenario(stored: Scenario7, flatline: string): ScenarioResult {
  const { hasInFlightFaults: _faults, isPlannedApart: _apart, ...scenario } = stored;
  // At first, only the traffic of a connection system crossed Toxiproxy in a run of real programs.
  const crossesToxiproxy = scenario.cluster === 'real' && scenario.engine.name.startsWith('toxiproxy ');
  return backfillCheckFields({
    ...scenario,
    ...(crossesToxiproxy && { testsConnections: true }),
    ...recoverHeartbeatSize(scenario),
    ...recoverPatterns(scenario),
    ...recoverPrerequisites(scenario),
    revision: getRevisionOfRelease(flatline),
    content: forgetOutdatedHashes(scenario.content, scenario.name),
  });
}
