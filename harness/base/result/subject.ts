/** Tells from a stored result what kind of subject it tested. */

import type { ScenarioResult } from '../result.ts';
import type { Row } from './row.ts';

type Rows = readonly Pick<Row, 'label' | 'leadership' | 'figures' | 'modelOf'>[];

/** Whether some scenarios have only leadership to show. One without faults cannot tell that on its own. */
export function showsOnlyLeadership(scenarios: readonly { readonly rows: Rows }[]): boolean {
  const rows = scenarios.flatMap((scenario) => scenario.rows).filter(({ modelOf }) => modelOf === undefined);
  return (
    rows.length > 0 &&
    rows.every(
      ({ label, figures }) =>
        lacksSuspicions(label, rows) && figures.slowest === null && figures.falsePositives === 0,
    )
  );
}

export function lacksSuspicions(label: string, rows: Rows): boolean {
  return rows.some((row) => row.label === label && row.leadership?.lacksSuspicions);
}

/** Whether the scenarios compare several configurations of connection systems. */
export function isConnectionSweep({ scenarios }: { readonly scenarios: readonly ScenarioResult[] }): boolean {
  return scenarios.some(
    ({ testsConnections, rows, skippedRows = [] }) =>
      testsConnections && rows.length + skippedRows.length > 1,
  );
}

export function isConnectionRun({ testsConnections }: ScenarioResult): boolean {
  return testsConnections === true;
}
