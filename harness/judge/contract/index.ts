/** The contract that every detector must follow. Tests and `flatline detectors check` verify it. */

import type { DetectorDefinition } from '../../base/detector.ts';
import { DEFAULT_CHECK_INTERVAL_MS } from '../../base/detector.ts';
import type { Ms } from '../../base/model/cluster.ts';
import { supplyTrialClock } from '../../candidates/clock/supply.ts';
import type { ContractClause, DetectorCallLimit, DetectorUnderTest } from './clause.ts';
import { deadlineClauses } from './deadlines.ts';
import { suspicionLevelClauses } from './levels.ts';
import { detectorStateClauses } from './memory.ts';
import { purityClauses } from './purity.ts';
import { recoveryClauses } from './recovery.ts';

const CLAUSES: readonly ContractClause[] = [
  ...purityClauses,
  ...deadlineClauses,
  ...detectorStateClauses,
  ...suspicionLevelClauses,
  ...recoveryClauses,
];

/** If the user names no interval, a detector's parameters must fit one of these. */
export const PROBED_INTERVALS: readonly Ms[] = [DEFAULT_CHECK_INTERVAL_MS, 10, 30_000];

/** The options of `contractOf()`. */
export interface ContractOptions {
  /** Parameter values, written as in a scenario (default: the detector's defaults). */
  readonly params?: Readonly<Record<string, unknown>>;
  /**
   * Heartbeat interval in the checks, in milliseconds (default: 1000, but a rule about the length of the
   * timeout fails only if it also fails at 10 and at 30,000).
   */
  readonly interval?: Ms;
  /** Number of heartbeats in the longest check (default: 1,000,000). */
  readonly manyHeartbeats?: number;
}

/**
 * Returns the rules (clauses) that every detector must follow, for use in your own tests. Each clause has a
 * `check` function, which throws a `BrokenClause` if the detector violates that clause.
 *
 * @example
 * for (const { sentence, check } of contractOf(myDetector)) test(sentence, check);
 */
export function contractOf(
  definition: DetectorDefinition,
  { params = {}, interval, manyHeartbeats = 1_000_000 }: ContractOptions = {},
): { sentence: string; check: () => void }[] {
  const parsed = definition.params.parse(params) as Record<string, unknown>;
  const checks = buildContractChecks(supplyTrialClock(definition), parsed, interval, manyHeartbeats);
  return checks.map(({ sentence, check }) => ({ sentence, check }));
}

/**
 * One rule of the detector contract, with a function that checks it for one detector and throws if it fails.
 */
export interface ContractCheck {
  readonly sentence: string;
  readonly presumes: readonly string[];
  readonly check: () => void;
}

/** The options for the contract's checks that only `flatline detectors check` sets. */
interface CommandHooks {
  readonly callLimit?: DetectorCallLimit;
  /** Receives each probed interval at which a rule fails, if the rule holds at another. */
  readonly onMisfit?: (interval: Ms, error: unknown) => void;
}

/**
 * Returns the contract's checks for a detector, like `contractOf()`, but takes parameters that are already
 * parsed.
 */
export function buildContractChecks(
  definition: DetectorDefinition,
  params: Readonly<Record<string, unknown>>,
  interval: Ms | undefined,
  manyHeartbeats: number,
  { callLimit, onMisfit }: CommandHooks = {},
): ContractCheck[] {
  const subjects = (interval === undefined ? PROBED_INTERVALS : [interval]).map((probed) => ({
    ...buildDetectorUnderTest(definition, params, probed, manyHeartbeats),
    callLimit,
  }));
  const checkClause = (clause: ContractClause): void => {
    clause.check?.(subjects[0]!);
    const violations = subjects.flatMap((subject) => {
      try {
        clause.checkFit?.(subject);
        return [];
      } catch (error) {
        return { error, subject };
      }
    });
    if (violations.length === subjects.length) throw violations[0]!.error;
    for (const { subject, error } of violations) onMisfit?.(subject.context.interval, error);
  };
  return CLAUSES.map((clause) => ({
    sentence: clause.sentence,
    presumes: clause.presumes ?? [],
    check: () => checkClause(clause),
  }));
}

export function buildDetectorUnderTest(
  definition: DetectorDefinition,
  params: Readonly<Record<string, unknown>>,
  interval: Ms,
  manyHeartbeats: number,
): DetectorUnderTest {
  const context = { interval };
  return {
    definition,
    params,
    context,
    manyHeartbeats,
    create: (others = params) => definition.create(others as Record<string, unknown>, context),
  };
}
