/** Judges all rules of the contract for `flatline detectors check`, and reports an exception or a NaN once. */
import type { Ms } from '../../../base/model/cluster.ts';
import { messageWithSourceLocation } from '../../../base/util/error-place.ts';
import { FlatlineError, getErrorMessage } from '../../../base/util/errors.ts';
import { smokeTestDetector } from '../create.ts';
import { type CheckedDetector, NO_FAILURE_RULE, type RuleVerdict } from './checked-detector.ts';
import { BrokenClause } from './clause.ts';
import { DetectorFailure } from './guard.ts';
import { buildContractChecks } from './index.ts';

interface JudgeRulesOptions {
  readonly interval: Ms;
  readonly manyHeartbeats: number;
  onProgress(done: number, total: number): void;
}

export function judgeContractRules(
  detector: CheckedDetector,
  { interval, manyHeartbeats, onProgress }: JudgeRulesOptions,
): RuleVerdict[] {
  const smokeFailure = findSmokeTestFailure(detector, interval);
  const failures: unknown[] = smokeFailure ? [smokeFailure] : [];
  const checks = buildContractChecks(
    detector.definition,
    detector.candidate.params,
    interval,
    manyHeartbeats,
  );
  const verdicts = checks.map(({ sentence, check }, done): RuleVerdict => {
    onProgress(done, checks.length);
    try {
      check();
      return { sentence };
    } catch (error) {
      if (error instanceof BrokenClause) return { sentence, broken: { what: error.what, fix: error.fix } };
      failures.push(error);
      return { sentence, notJudged: 'an error or a NaN stopped the check' };
    }
  });
  if (failures.length === 0) return verdicts;
  const [first] = failures;
  if (first instanceof DetectorFailure) return [detector.explainFailure(first), ...verdicts];
  // Functions such as grid() and memory() take no heartbeats, so their errors have no input to show.
  const what = `throws an error: ${messageWithSourceLocation(first)}`;
  return [{ sentence: NO_FAILURE_RULE, broken: { what } }, ...verdicts];
}

/**
 * Runs the smoke test that precedes every run, and returns the detector's exception or NaN.
 * @throws if the object is no detector: it has no `heartbeat()`, or returns a timeout instead of a deadline
 */
export function findSmokeTestFailure(
  { definition, candidate }: CheckedDetector,
  interval: Ms,
): DetectorFailure | undefined {
  try {
    smokeTestDetector(definition, candidate.params, interval);
    return undefined;
  } catch (error) {
    if (error instanceof DetectorFailure) return error;
    throw new FlatlineError('invalid-value', `${candidate.label}: ${getErrorMessage(error)}`, {
      where: candidate.file,
      fix: 'return an object from create() whose heartbeat(at) returns the time at which to suspect the peer',
    });
  }
}
