/** Lists what a run skipped: whole scenarios, and scenarios for one of several systems. */
import type { Result, SkippedScenario } from '../../harness/base/result.ts';

/** A scenario that only one system skipped has that system in its title. */
export function listSkips({
  skipped = [],
  scenarios,
}: Pick<Result, 'skipped' | 'scenarios'>): SkippedScenario[] {
  const ofSystems = scenarios.flatMap(({ id, title, name, project, virtualTime, skippedRows = [] }) =>
    skippedRows.map(
      ({ row, reason }): SkippedScenario => ({
        id,
        title: `${title} for ${row}`,
        name,
        ...(project !== undefined && { project }),
        ...(virtualTime && { virtualTime }),
        reason,
      }),
    ),
  );
  return [...skipped, ...ofSystems];
}

export function countSkips(skipped: readonly SkippedScenario[]): { inapplicable: number; notRun: number } {
  const notRun = skipped.filter((scenario) => scenario.notRun).length;
  return { inapplicable: skipped.length - notRun, notRun };
}
