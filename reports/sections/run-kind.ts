/** Tells the runs that ask for a verdict from those that compare configurations. */

import { isConnectionRun } from '../../harness/base/result/subject.ts';
import type { Result } from '../../harness/base/result.ts';
import { isChaosRun } from '../findings/chaos.ts';

/** Whether a run tests one configuration of a connection system, so that there is no trade-off to show. */
export function isSingleConnectionRun({ scenarios }: Pick<Result, 'scenarios'>): boolean {
  const labels = new Set(scenarios.flatMap(({ rows }) => rows.map(({ label }) => label)));
  return (
    scenarios.length > 0 &&
    labels.size <= 1 &&
    scenarios.every((scenario) => isConnectionRun(scenario) && !scenario.sweep)
  );
}

/**
 * Whether a run tests one configuration of a cluster with scenarios that are made for clusters, such as those of
 * the suite `cluster`. The system's model may run too.
 */
export function isSingleClusterRun({ scenarios }: Pick<Result, 'scenarios'>): boolean {
  const rows = scenarios.flatMap((scenario) => scenario.rows).filter(({ modelOf }) => modelOf === undefined);
  return (
    scenarios.some(({ isTimedForCluster }) => isTimedForCluster) &&
    scenarios.every(({ cluster }) => cluster === 'real') &&
    new Set(rows.map(({ label }) => label)).size <= 1
  );
}

/** Whether a run has only scenarios such as those of the suite `ci`, which test detectors and rank none. */
export function isDetectorSuite({ scenarios }: Pick<Result, 'scenarios'>): boolean {
  return scenarios.every(({ isTimedForDetector, checks }) => isTimedForDetector && checks.length > 0);
}

export function isSingleDetectorTest({ scenarios }: Pick<Result, 'scenarios'>): boolean {
  const rows = scenarios.flatMap((scenario) => scenario.rows);
  return isDetectorSuite({ scenarios }) && new Set(rows.map(({ label }) => label)).size === 1;
}

/** Whether a run's reports show verdicts and failures, and no comparison of configurations. */
export function isVerdictRun(result: Pick<Result, 'scenarios'>): boolean {
  return (
    isChaosRun(result) ||
    isSingleConnectionRun(result) ||
    isSingleClusterRun(result) ||
    isSingleDetectorTest(result)
  );
}
