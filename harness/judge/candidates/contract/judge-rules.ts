/** Judges all rules of the contract for `flatline detectors check`, and reports an exception or a NaN once. */
import type { Ms } from '../../../base/model/cluster.ts';
import { messageWithSourceLocation } from '../../../base/util/error-place.ts';
import { FlatlineError, getErrorMessage } from '../../../base/util/errors.ts';
import { smokeTestDetector } from '../create.ts';
import { adviceClauses } from './advice.ts';
import { type CheckedDetector, NO_FAILURE_RULE, type RuleVerdict } from './checked-detector.ts';
import { BrokenClause, DEFAULT_CHECK_INTERVAL_MS } from './clause.ts';
import { DetectorFailure } from './guard.ts';
import { buildContractChecks, buildDetectorUnderTest } from './index.ts';
import { evaluateClause } from './verdicts.ts';

interface JudgeRulesOptions {
  readonly interval: Ms | undefined;
  readonly manyHeartbeats: number;
  onProgress(done: number, total: number): void;
}

export function judgeContractRules(
  detector: CheckedDetector,
  { interval, manyHeartbeats, onProgress }: JudgeRulesOptions,
): RuleVerdict[] {
  const mainInterval = interval ?? DEFAULT_CHECK_INTERVAL_MS;
  const misfits = new Map<string, Ms[]>();
  const smokeFailure = findSmokeTestFailure(detector, mainInterval);
  const failures: unknown[] = smokeFailure ? [smokeFailure] : [];
  const checks = buildContractChecks(
    detector.definition,
    detector.candidate.params,
    interval,
    manyHeartbeats,
    (sentence, unfit) => misfits.set(sentence, [...(misfits.get(sentence) ?? []), unfit]),
  );
  const verdicts = checks.map(({ sentence, check }, done): RuleVerdict => {
    onProgress(done, checks.length);
    try {
      check();
      const unfitIntervals = misfits.get(sentence)?.sort((a, b) => a - b);
      return { sentence, ...(unfitIntervals && { unfitIntervals }) };
    } catch (error) {
      if (error instanceof BrokenClause) return { sentence, broken: { what: error.what, fix: error.fix } };
      failures.push(error);
      return { sentence, notJudged: 'an error or a NaN stopped the check' };
    }
  });
  if (failures.length === 0) return [...verdicts, ...listWarnings(detector, mainInterval, manyHeartbeats)];
  const [first] = failures;
  if (first instanceof DetectorFailure) return [detector.explainFailure(first), ...verdicts];
  // Functions such as grid() and memory() take no heartbeats, so their errors have no input to show.
  const what = `throws an error: ${messageWithSourceLocation(first)}`;
  return [{ sentence: NO_FAILURE_RULE, broken: { what } }, ...verdicts];
}

function listWarnings(
  { definition, candidate }: CheckedDetector,
  interval: Ms,
  manyHeartbeats: number,
): RuleVerdict[] {
  const subject = buildDetectorUnderTest(definition, candidate.params, interval, manyHeartbeats);
  return adviceClauses.flatMap(({ sentence, check }) => {
    const { broken } = evaluateClause({ sentence, check: () => check(subject) });
    return broken ? { sentence, warning: broken } : [];
  });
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
