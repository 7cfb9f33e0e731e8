/** The contract that every detector must follow. Tests and `flatline detectors check` verify it. */
import type { DetectorDefinition } from '../../../base/detector.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import { supplyTrialClock } from '../clock/supply.ts';
import type { ContractClause, DetectorUnderTest } from './clause.ts';
import { deadlineClauses } from './deadlines.ts';
import { suspicionLevelClauses } from './levels.ts';
import { detectorStateClauses } from './memory.ts';
import { purityClauses } from './purity.ts';

const CLAUSES: readonly ContractClause[] = [
  ...purityClauses,
  ...deadlineClauses,
  ...detectorStateClauses,
  ...suspicionLevelClauses,
];

/** The options of `contractOf()`. */
export interface ContractOptions {
  /** Parameter values, written as in a scenario (default: the detector's defaults). */
  readonly params?: Readonly<Record<string, unknown>>;
  /** Heartbeat interval in the checks, in milliseconds (default: 1000). */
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
  { params = {}, interval = 1000, manyHeartbeats = 1_000_000 }: ContractOptions = {},
): { sentence: string; check: () => void }[] {
  const parsed = definition.params.parse(params) as Record<string, unknown>;
  return buildContractChecks(supplyTrialClock(definition), parsed, interval, manyHeartbeats);
}

/**
 * Returns the contract's checks for a detector, like `contractOf()`, but takes parameters that are already
 * parsed.
 */
export function buildContractChecks(
  definition: DetectorDefinition,
  params: Readonly<Record<string, unknown>>,
  interval: Ms,
  manyHeartbeats: number,
): { sentence: string; check: () => void }[] {
  const context = { interval };
  const subject: DetectorUnderTest = {
    definition,
    params,
    context,
    manyHeartbeats,
    create: (others = params) => definition.create(others as Record<string, unknown>, context),
  };
  return CLAUSES.map(({ sentence, check }) => ({ sentence, check: () => check(subject) }));
}
