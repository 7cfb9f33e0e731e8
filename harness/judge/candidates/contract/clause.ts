import type { Detector, DetectorContext, DetectorDefinition } from '../../../base/detector.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import { roundToMicroseconds } from '../../../base/util/units.ts';

export const DEFAULT_CHECK_INTERVAL_MS: Ms = 1000;

export interface HeartbeatArrival {
  readonly at: Ms;
  readonly seq: number;
  readonly sentAt: Ms;
}

/** One rule of the detector contract, which every detector must follow. */
export interface ContractClause {
  readonly sentence: string;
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
  create(params?: Readonly<Record<string, unknown>>): Detector;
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

export function formatHeartbeat({ at, seq }: HeartbeatArrival): string {
  return `heartbeat ${seq} at ${formatExactMs(at)}`;
}

/** Formats a time in exact milliseconds, so that the user can find it in a debugger. */
export function formatExactMs(at: Ms): string {
  return Number.isFinite(at) ? `${roundToMicroseconds(at)} ms` : String(at);
}
