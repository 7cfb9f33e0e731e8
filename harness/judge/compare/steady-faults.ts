/** Recognises two runs that meet the same faults at the same rates, although their phases differ in length. */
import type { FaultSpec } from '../../base/model/scenario.ts';
import { AD_HOC_SCENARIO_NAME } from '../../base/model/scenario-identity.ts';
import type { ScenarioResult } from '../../base/result.ts';
import { hashJson } from '../../base/util/hash.ts';

/**
 * Returns a hash of the faults of a scenario that was built from flags, whose phase lengths follow the
 * heartbeat interval and the simulated time. Returns undefined for other scenarios, and if a fault comes at a
 * fixed time, because its rate then depends on the length of its phase.
 */
export function hashSteadyFaults({ name, faults }: ScenarioResult): string | undefined {
  return name === AD_HOC_SCENARIO_NAME && faults?.every(isSteady) ? hashJson(faults) : undefined;
}

function isSteady({ at, for: length, staggered, times }: FaultSpec): boolean {
  return staggered === true ? times === undefined : at === 0 && length === undefined;
}

interface Side {
  readonly steadyFaults?: string;
}

/** Whether two sides meet the same faults at the same rates, however long their phases are. */
export function haveSameSteadyFaults(a: Side, b: Side): boolean {
  return a.steadyFaults !== undefined && a.steadyFaults === b.steadyFaults;
}
