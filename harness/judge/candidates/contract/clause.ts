import type { Detector, DetectorContext, DetectorDefinition } from '../../../base/detector.ts';
import type { Ms } from '../../../base/model.ts';
import { formatMilliseconds } from '../../../base/util/format-time.ts';

export interface Arrival {
  readonly at: Ms;
  readonly seq: number;
  readonly sentAt: Ms;
}

/** One sentence that must be true of every detector. */
export interface Clause {
  readonly sentence: string;
  /** Throws BrokenClause, or the error of the detector itself. */
  check(subject: Subject): void;
}

/** The detector under test, with its parameters. */
export interface Subject {
  readonly definition: DetectorDefinition;
  readonly params: Readonly<Record<string, unknown>>;
  readonly context: DetectorContext;
  /** Number of heartbeats in the longest test. */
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

export function formatHeartbeat({ at, seq }: Arrival): string {
  return `heartbeat ${seq} at ${formatMs(at)}`;
}

/** Exact, to find the place in a debugger. */
export function formatMs(at: Ms): string {
  return Number.isFinite(at) ? formatMilliseconds(at) : String(at);
}
