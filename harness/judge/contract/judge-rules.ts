/** Judges all rules of the contract for `flatline detectors check`, and reports each cause of failures once. */

import { DEFAULT_CHECK_INTERVAL_MS } from '../../base/detector.ts';
import type { Ms } from '../../base/model/cluster.ts';
import { messageWithSourceLocation } from '../../base/util/error-place.ts';
import { FlatlineError, getErrorMessage } from '../../base/util/errors.ts';
import { ProgramExitError } from '../../candidates/external/program-errors.ts';
import { smokeTestDetector } from '../../candidates/loading/create.ts';
import { isExternalProgram } from '../../candidates/loading/kinds.ts';
import { DetectorRefusal, InexactReplayRefusal } from '../../candidates/monitors/refusal.ts';
import { adviceClauses } from './advice.ts';
import { RootCauseVerdictCollector } from './causes.ts';
import { type CheckedDetector, NO_FAILURE_RULE, type RuleVerdict } from './checked-detector.ts';
import { BrokenClause, type ShortenedCheckLength } from './clause.ts';
import { DetectorFailure } from './guard.ts';
import { buildContractChecks, buildDetectorUnderTest, type ContractCheck } from './index.ts';
import { evaluateClause } from './verdicts.ts';

const LONGEST_CHECK_HEARTBEATS = 1_000_000;
/**
 * The most calls that one detector instance gets in a long check. They are counted and not timed, so that a
 * verdict does not depend on the machine. A judgement call: each limit is a few seconds of work for a
 * detector that sums a window of 1,000 gaps on every call.
 */
const CALL_LIMITS = {
  inProcess: { maxHeartbeats: LONGEST_CHECK_HEARTBEATS, maxLevelCalls: 100_000 },
  external: { maxHeartbeats: 20_000, maxLevelCalls: 10_000 },
};
const FAILURE_REASON = 'an error or a NaN stopped the check';

/** The progress of a contract check. In `verdicts`, the rules that have not run are listed as interrupted. */
export interface ContractCheckProgress {
  readonly done: number;
  readonly total: number;
  readonly verdicts: readonly RuleVerdict[];
}

export function judgeContractRules(
  detector: CheckedDetector,
  interval: Ms | undefined,
  onProgress: (progress: ContractCheckProgress) => void,
): RuleVerdict[] {
  return new RuleJudge(detector, interval).judgeAll(onProgress);
}

class RuleJudge {
  readonly #detector: CheckedDetector;
  readonly #mainInterval: Ms;
  readonly #checks: readonly ContractCheck[];
  /** The verdict that explains the detector's first exception or NaN. */
  #failure: RuleVerdict | undefined;
  #hasProgramExited = false;
  /** The probed heartbeat intervals at which the current rule has failed, although it holds at another. */
  #unfitIntervals: Ms[] = [];
  #shortened: ShortenedCheckLength | undefined;

  constructor(detector: CheckedDetector, interval: Ms | undefined) {
    const { definition, candidate } = detector;
    this.#detector = detector;
    this.#mainInterval = interval ?? DEFAULT_CHECK_INTERVAL_MS;
    this.#checks = buildContractChecks(definition, candidate.params, interval, LONGEST_CHECK_HEARTBEATS, {
      onMisfit: (unfit, error) => {
        // An error at only some intervals counts as the detector rejecting them, unless the detector has
        // already thrown or returned NaN elsewhere.
        if (this.#failure && !(error instanceof BrokenClause)) throw error;
        this.#unfitIntervals.push(unfit);
      },
      callLimit: {
        ...CALL_LIMITS[isExternalProgram(candidate.file) ? 'external' : 'inProcess'],
        onShortened: (shortening) => {
          this.#shortened = shortening;
        },
      },
    });
  }

  judgeAll(onProgress: (progress: ContractCheckProgress) => void): RuleVerdict[] {
    const byCause = new RootCauseVerdictCollector(this.#checks, (check) => this.#run(check));
    const listVerdicts = (): RuleVerdict[] => [...(this.#failure ? [this.#failure] : []), ...byCause.list()];
    const reportProgress = (done: number): void =>
      onProgress({ done, total: this.#checks.length, verdicts: listVerdicts() });
    reportProgress(0);
    const smokeFailure = findSmokeTestFailure(this.#detector, this.#mainInterval);
    if (smokeFailure) this.#noteFailure(smokeFailure);
    byCause.judgeAll(reportProgress);
    if (this.#failure || byCause.disablingRule !== undefined) return listVerdicts();
    return [...listVerdicts(), ...listWarnings(this.#detector, this.#mainInterval)];
  }

  #run({ sentence, check }: ContractCheck): RuleVerdict {
    // Skip the rule if the external program has exited once, because it would be restarted again and again.
    if (this.#hasProgramExited) return { sentence, notJudged: FAILURE_REASON };
    this.#unfitIntervals = [];
    this.#shortened = undefined;
    try {
      check();
    } catch (error) {
      if (error instanceof BrokenClause) throw error;
      this.#noteFailure(error);
      return { sentence, notJudged: FAILURE_REASON };
    }
    return {
      sentence,
      ...(this.#unfitIntervals.length > 0 && { unfitIntervals: this.#unfitIntervals.sort((a, b) => a - b) }),
      ...(this.#shortened !== undefined && { shortened: this.#shortened }),
    };
  }

  #noteFailure(error: unknown): void {
    if (error instanceof DetectorFailure && error.cause instanceof InexactReplayRefusal) throw error;
    this.#hasProgramExited ||= error instanceof DetectorFailure && error.cause instanceof ProgramExitError;
    // Functions such as grid() and memory() take no heartbeats, so their errors have no input to show.
    this.#failure ??=
      error instanceof DetectorFailure
        ? this.#detector.explainFailure(error)
        : {
            sentence: NO_FAILURE_RULE,
            broken: { what: `throws an error: ${messageWithSourceLocation(error)}` },
          };
  }
}

function listWarnings({ definition, candidate }: CheckedDetector, interval: Ms): RuleVerdict[] {
  const subject = buildDetectorUnderTest(definition, candidate.params, interval, LONGEST_CHECK_HEARTBEATS);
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
    const cause = error instanceof DetectorFailure ? error.cause : error;
    if (cause instanceof DetectorRefusal) throw cause.about(candidate.label, candidate.file);
    if (error instanceof DetectorFailure) return error;
    throw new FlatlineError('invalid-value', `${candidate.label}: ${getErrorMessage(error)}`, {
      where: candidate.file,
      fix: 'return an object from create() whose heartbeat(at) returns the time at which to suspect the peer',
    });
  }
}
