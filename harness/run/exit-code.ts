/** Decides the exit code of a run. */

import { decideCheckOutcome, listInvalidReasons } from '../base/result/outcome.ts';
import type { Result } from '../base/result.ts';
import { EXIT_CODES, type ExitCode, FlatlineError } from '../base/util/errors.ts';
import { isOptionalLiveRepeat } from '../judge/scoring/totals/summary.ts';
import { createAllSkippedError } from './scenario/inapplicable.ts';

/**
 * Returns the exit code of a run. If the run has several problems, the first in this list decides: an error,
 * an interrupt, a failed check, an invalid scenario, an inconclusive check. The last counts only if the run
 * treats inconclusive checks as failures.
 */
export function decideExitCode(result: Result, failure: FlatlineError | undefined): ExitCode {
  if (failure) return failure.exit;
  if (result.state === 'interrupted') return EXIT_CODES.interrupted;
  const { scenarios } = result;
  const checks = scenarios.flatMap((scenario) => scenario.checks);
  const failed = checks.filter((check) => decideCheckOutcome(check, result) === 'failed');
  if (failed.some(({ verdict }) => verdict === 'fail')) return EXIT_CODES.failed;
  const required = scenarios.filter((scenario) => !isOptionalLiveRepeat(scenario, scenarios));
  if (required.some((scenario) => listInvalidReasons(scenario).length > 0)) return EXIT_CODES.invalid;
  return failed.length > 0 ? EXIT_CODES.inconclusive : EXIT_CODES.ok;
}

/** Returns the error that a scored run ends with: all its scenarios were skipped, or a detector threw. */
export function findRunError(result: Result): FlatlineError | undefined {
  const { scenarios, skipped, shard } = result;
  // Other shards may have run the remaining scenarios.
  if (skipped && scenarios.length === 0 && !shard) return createAllSkippedError(skipped);
  return findDetectorError(result);
}

/** Returns an error for the first detector that threw, or undefined if none did. */
function findDetectorError({ scenarios }: Result): FlatlineError | undefined {
  for (const { title, rows } of scenarios) {
    const broken = rows.find(({ error }) => error !== undefined);
    if (!broken) continue;
    return new FlatlineError('detector-failed', `the detector ${broken.label} threw: ${broken.error}`, {
      where: `scenario ${title}`,
      fix: 'run flatline detectors check to find the cause; the results for the other detectors are valid',
    });
  }
  return undefined;
}
