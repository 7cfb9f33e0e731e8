/** Marks the rows of the models that a scenario has scaled to its heartbeat interval. */

import { getCrashedNode } from '../../../base/effects.ts';
import type { PlannedScenario } from '../../../base/model/planned-scenario.ts';
import type { Row } from '../../../base/result/row.ts';

export function markScaledModel(row: Row, planned: PlannedScenario): Row {
  const from = planned.candidates.find(({ label }) => label === row.label)?.scaledFrom;
  return from === undefined ? row : { ...row, scaled: { from, metOtherFaults: hasOtherFaults(planned) } };
}

/**
 * Whether a scenario has faults other than crashes. A scenario with only crashes has no pause or delay that
 * scaling could distort.
 */
function hasOtherFaults({ planOf, trials }: PlannedScenario): boolean {
  return planOf(trials[0]!).faultEvents.some(({ effect }) => getCrashedNode(effect) === undefined);
}
