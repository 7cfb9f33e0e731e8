/** Decides whether checks and scenarios pass, given the run's policy on inconclusive checks. */

import type { Result, ScenarioResult, SkippedScenario } from '../result.ts';
import type { CheckResult, InconclusivePolicy } from './checks.ts';

/** What decides whether an inconclusive check fails a run. */
export interface OutcomePolicy {
  readonly inconclusive: InconclusivePolicy;
  readonly shard?: unknown;
}

/** The effect of a check on the run as a whole. */
type Outcome = 'passed' | 'warned' | 'failed' | 'invalid';

/**
 * Returns the effect of a check on the run. A check of level `warn` never fails the run, and the run's
 * `inconclusive` policy decides whether an inconclusive check does.
 */
export function decideCheckOutcome(
  { verdict, level }: Pick<CheckResult, 'verdict' | 'level'>,
  { inconclusive, shard }: OutcomePolicy,
): Outcome {
  if (verdict === 'pass') return 'passed';
  if (verdict === 'invalid') return 'invalid';
  if (level === 'warn') return 'warned';
  if (verdict === 'fail') return 'failed';
  // A shard has only part of the observed time, so an inconclusive check can fail only the merged run.
  const policy = shard && inconclusive === 'fail' ? 'warn' : inconclusive;
  return ({ pass: 'passed', warn: 'warned', fail: 'failed' } as const)[policy];
}

/** Returns the scenarios that are invalid or incomplete, failed a check, or had a detector that threw. */
export function findUnsuccessfulScenarios(
  result: Pick<Result, 'scenarios'> & OutcomePolicy,
): ScenarioResult[] {
  return result.scenarios.filter(
    ({ invalid: reasons, state, checks, rows }) =>
      reasons.length > 0 ||
      state !== 'complete' ||
      checks.some((check) => ['failed', 'invalid'].includes(decideCheckOutcome(check, result))) ||
      rows.some(({ error }) => error !== undefined),
  );
}

/** Returns the scenarios that a run did not reach, and that had failed when they last ran. */
export function findUnresolvedScenarios({ skipped = [] }: Pick<Result, 'skipped'>): SkippedScenario[] {
  return skipped.filter(({ notRun }) => notRun?.failedBefore);
}

/** Says why a scenario is invalid, or else why some of its configurations are. */
export function listInvalidReasons({
  invalid,
  checks,
}: Pick<ScenarioResult, 'invalid' | 'checks'>): readonly string[] {
  if (invalid.length > 0) return invalid;
  const reasons = checks
    .filter(({ verdict }) => verdict === 'invalid')
    .map(({ row, why }) => `for ${row} only, ${why}`);
  return [...new Set(reasons)];
}
