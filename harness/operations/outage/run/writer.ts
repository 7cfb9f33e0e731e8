import type { Ms } from '../../../base/model/cluster.ts';
import { FlatlineError } from '../../../base/util/errors.ts';

/**
 * While a client looks for the node that accepts writes, it skips a node that takes longer than this to
 * respond.
 */
export const FIND_TIMEOUT_MS: Ms = 500;
/**
 * The timeout for finding the leader before a read-back. It is longer than for writes, because a read can
 * wait for a busy node.
 */
export const READ_FIND_TIMEOUT_MS: Ms = 2000;
export const READ_TIMEOUT_MS: Ms = 10_000;
/** How long to wait for the first write before telling the user why it fails. */
export const FIRST_WRITE_NOTICE_DELAY_MS: Ms = 3000;

/** A writer could not be created because the cluster is not available. A later attempt may succeed. */
export class ClusterUnavailableError extends Error {}

/**
 * Every host that was asked rejected the login. Before the first successful write, this ends the measurement,
 * because more attempts could lock the account. Later, it is an ordinary failed write.
 */
export class RejectedLoginError extends FlatlineError {
  constructor(message: string, cause?: unknown) {
    const fix = 'the login was rejected: check the user and the password';
    super('invalid-run', message, { where: 'flag --write', fix, cause });
  }
}

/** Writes numbers to the cluster that `flatline outage` measures, and reads them back if it can. */
export interface OutageWriter {
  /** The default time between two writes. */
  readonly pace: Ms;
  /** The largest number of writes that may be pending at once. */
  readonly atOnce: number;
  /**
   * The names of the shards, if the cluster has several. `findShardOfWrite` assigns each write to one of
   * them, and `pace` and `atOnce` apply to each.
   */
  readonly shards?: readonly string[];
  /** Writes a number, and resolves when the cluster has stored it. */
  write(number: number, stop: AbortSignal): Promise<void>;
  /** Asks the server for its name and version, such as `Redis 8.8.0`. Absent if the writer cannot. */
  identify?(stop: AbortSignal): Promise<string | undefined>;
  /** Returns all stored numbers. Absent if the writer cannot read. */
  read?(stop: AbortSignal): Promise<readonly number[]>;
}

/**
 * Replaces each `{n}` in a command or URL with the write's number, by which a read-back later finds the
 * write.
 */
export function substituteWriteNumber(text: string, number: number): string {
  return text.replaceAll('{n}', String(number));
}
