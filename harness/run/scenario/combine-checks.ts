/** Combines the checks of configurations that were timed separately. */
import { isDeepStrictEqual } from 'node:util';
import type { ScenarioChecks } from '../../base/model/checks.ts';
import type { PlannedScenario } from '../../base/model/planned-scenario.ts';

type Check = ScenarioChecks['thresholds' | 'expectations'][number];
type TimedChecks = Pick<PlannedScenario, 'checks' | 'candidates'>;

export function combineScenarioChecks(own: readonly TimedChecks[]): ScenarioChecks {
  return {
    thresholds: combineChecks(own, ({ thresholds }) => thresholds),
    expectations: combineChecks(own, ({ expectations }) => expectations),
  };
}

/** Lists the checks once if all configurations have the same, and otherwise those of each with its label. */
function combineChecks<Kind extends Check>(
  own: readonly TimedChecks[],
  select: (checks: ScenarioChecks) => readonly Kind[],
): Kind[] {
  const first = select(own[0]!.checks);
  if (own.every(({ checks }) => isDeepStrictEqual(select(checks), first))) return [...first];
  return own.flatMap(({ checks, candidates }) =>
    select(checks).flatMap((check) =>
      check.configuration === undefined
        ? candidates.map(({ label }) => ({ ...check, configuration: label }))
        : [check],
    ),
  );
}
