/** Tells which of the scenarios that the user lists as known failures still fail. */
import type { CheckResult } from '../harness/base/result/checks.ts';
import type { ScenarioResult } from '../harness/base/result.ts';

/** Returns the first check that would fail the run if the scenario were not a known failure. */
export function findKnownFailure({ checks }: ScenarioResult): CheckResult | undefined {
  return checks.find(({ known, verdict }) => known && verdict === 'fail');
}

/** Whether the scenario is listed as a known failure, but would pass without that. */
export function isFixedKnownFailure({ checks, state, trialCount }: ScenarioResult): boolean {
  const known = checks.filter((check) => check.known);
  const isComplete = state === 'complete' && trialCount.completed === trialCount.planned;
  return isComplete && known.length > 0 && known.every(({ verdict }) => verdict === 'pass');
}
