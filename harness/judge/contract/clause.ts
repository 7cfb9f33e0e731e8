import type { Detector, DetectorContext, DetectorDefinition } from '../../base/detector.ts';
import type { Ms } from '../../base/model/cluster.ts';
import { roundToMicroseconds } from '../../base/util/units.ts';
import { measureProbation } from '../../candidates/traits/probation.ts';
import { DETECTION_CEILING_TEXT } from '../../candidates/traits/timeout.ts';

export interface HeartbeatArrival {
  readonly at: Ms;
  readonly seq: number;
  readonly sentAt: Ms;
}

/** The sentences of the rules that other rules presume. */
export const PREREQUISITE_RULES = {
  noTimers: 'uses no timers or real time',
  noRandomness: 'does not use random numbers',
  finiteDeadlines: 'returns a finite deadline after every heartbeat',
  trustsOnTime: 'trusts a peer while its heartbeats are on time',
  suspectsInTime: `suspects a silent peer within ${DETECTION_CEILING_TEXT}`,
  noSharedState: 'shares no state between instances',
  noDrift: 'stays accurate over very many heartbeats',
} as const;

/** Stands for the rules that a detector is spared if no replay can follow it. */
export const RULES_OF_DEADLINES =
  'follows the rules on single deadlines, which only a replay can read (this needs no fix)';

/** One rule of the detector contract, which every detector must follow. */
export interface ContractClause {
  readonly sentence: string;
  /**
   * The rules whose violation can break this rule too. `flatline detectors check` then reports only that
   * cause.
   */
  readonly presumes?: readonly string[];
  /** Checks the rule. Throws `BrokenClause` on a violation, and lets the detector's own errors propagate. */
  check?(subject: DetectorUnderTest): void;
  /**
   * Checks the part of the rule that a correct detector can violate if its parameters do not fit the interval.
   * If the interval is unknown, only a violation at every probed interval breaks the rule.
   */
  checkFit?(subject: DetectorUnderTest): void;
}

/** The detector under test, with its parameters. */
export interface DetectorUnderTest {
  readonly definition: DetectorDefinition;
  readonly params: Readonly<Record<string, unknown>>;
  readonly context: DetectorContext;
  /** The number of heartbeats in the longest check. */
  readonly manyHeartbeats: number;
  /** The limit on detector calls that shortens long checks. Absent if they always run in full. */
  readonly callLimit?: DetectorCallLimit | undefined;
  create(params?: Readonly<Record<string, unknown>>): Detector;
}

/** A limit on the calls to one detector instance, which shortens long checks of the contract. */
export interface DetectorCallLimit {
  /** The most heartbeats that one detector instance gets. */
  readonly maxHeartbeats: number;
  /** The most suspicion levels that one detector instance is asked for, in the search for its deadlines. */
  readonly maxLevelCalls: number;
  onShortened(shortening: ShortenedCheckLength): void;
}

/** The heartbeats that a shortened check has run, and those that it would have run in full. */
export interface ShortenedCheckLength {
  readonly heartbeats: number;
  readonly plannedHeartbeats: number;
}

/** A violation of the detector contract. */
export class BrokenClause extends Error {
  /** The violation, with an example. */
  readonly what: string;
  /** How to fix the detector. */
  readonly fix: string;

  constructor(what: string, fix: string) {
    super(`${what}\n${fix}`);
    this.name = 'BrokenClause';
    this.what = what;
    this.fix = fix;
  }
}

/** A violation that leaves no deadlines by which the later rules could be judged. */
export class FatalContractViolation extends BrokenClause {
  /** A later rule that is still judged, because the violation looks like a consequence of breaking it. */
  readonly suspectedCause: string | undefined;

  constructor(what: string, fix: string, suspectedCause?: string) {
    super(what, fix);
    this.suspectedCause = suspectedCause;
  }
}

export function formatHeartbeat({ at, seq }: HeartbeatArrival): string {
  return `heartbeat ${seq} at ${formatExactMs(at)}`;
}

/** Formats a time in exact milliseconds, so that the user can find it in a debugger. */
export function formatExactMs(at: Ms): string {
  return Number.isFinite(at) ? `${roundToMicroseconds(at)} ms` : String(at);
}

/** Returns the heartbeats for which the detector may leave a new or suspected peer suspected. */
export function countProbationHeartbeats({ definition, params, context }: DetectorUnderTest): number {
  return measureProbation(definition, params, context.interval);
}
