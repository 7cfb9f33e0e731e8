/** The recording of a cluster that ran already, and that its user broke again and again. Its writes are in a journal beside it. */
import type { Ms } from '../../base/model.ts';
import { SHORTEST_OUTAGE } from '../writes.ts';

export const WRITES_JOURNAL = 'writes.journal';
export const TRIES_FILE = 'tries.json';

/** Asynchronous replication can lose writes that were acknowledged this shortly before a fault. Older ones must survive it. */
export const REPLICATION_GRACE: Ms = 1000;

/** Identifies the first `records` records of a journal. */
export interface JournalChecksum {
  readonly records: number;
  readonly sha256: string;
}

/** All times are those of the journal. */
export interface RecordedTries {
  /** Time from one write to the next. */
  readonly pace: Ms;
  /** How long a client waits for an answer. */
  readonly patience: Ms;
  /** When the cluster was well for the first time. */
  readonly well: Ms;
  readonly tries: readonly RecordedTry[];
  readonly milestones: readonly Milestone[];
  readonly end: Ms;
  /** Why writes failed, and how many of them: the most frequent ones. */
  readonly reasons: readonly (readonly [why: string, count: number])[];
  /** Why the last attempt to read the writes back failed. Absent if it succeeded, or if these writes cannot be read back at all. */
  readonly readFailure?: string;
  /** Absent in recordings of flatline 0.3.0. */
  readonly journal?: JournalChecksum;
}

export interface RecordedTry {
  /** Index of the command that came before it; 0 without any. */
  readonly setting: number;
  /** When the command that breaks began, and when it had ended. */
  readonly struck: Ms;
  readonly broken: Ms;
  /** When the command that heals began. */
  readonly healed?: Ms;
  readonly end: Ms;
  /** Set if flatline waited for a recovery in vain. Recordings of flatline 0.3.0 never have it. */
  readonly gaveUp?: GaveUp;
  /** The user stopped the measurement before this try was over. */
  readonly isInterrupted?: true;
}

export interface GaveUp {
  /**
   * `down`: outages went on. `partial`: some writes kept failing. `discarding`: writes were acknowledged, but no longer stored. `relapsed`: the
   * cluster had recovered, and failed again before the next try.
   */
  readonly state: 'down' | 'partial' | 'discarding' | 'relapsed';
  readonly at: Ms;
}

/** What a log says that matters to clients. */
export interface Milestone {
  readonly what: 'noticed' | 'took over';
  readonly at: Ms;
  /** Which of the logs, from 0. */
  readonly log: number;
  readonly line: string;
}

/** No write succeeded for that long. Where writes are rare, less says nothing. */
export function shortestOutage(pace: Ms): Ms {
  return Math.max(SHORTEST_OUTAGE, 3 * pace);
}
