/**
 * Keeps the identity of built-in scenarios that changed after their release. `compare` recognises a scenario
 * by a hash of its faults, so a stored baseline would no longer match. `compare/corrections.ts` reports the
 * change.
 */
import type { FaultSpec, Scenario } from '../../base/model.ts';
import { isBuiltInScenarioFile } from './find.ts';

/** In flatline 0.4, the partitions of these scenarios had the kind `hold`. */
const RELEASED_WITH_HOLD = new Set([
  'silent',
  'silent-sending',
  'silent-receiving',
  'sleep',
  'reconnect',
  'clock-back',
]);

/** Returns the phases as the scenario had them when it was released. */
export function toReleasedPhases({ name, file, phases }: Scenario): Scenario['phases'] {
  if (!RELEASED_WITH_HOLD.has(name) || !isBuiltInScenarioFile(file)) return phases;
  const toHold = (spec: FaultSpec): FaultSpec =>
    spec.fault === 'partition' ? { ...spec, kind: 'hold' } : spec;
  return phases.map((phase) => ({ ...phase, faults: phase.faults.map(toHold) }));
}
