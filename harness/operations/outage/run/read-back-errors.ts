/**
 * The errors with which `flatline outage` refuses to inject a fault, because writes cannot be read back even
 * from the healthy cluster.
 */
import type { Ms } from '../../../base/model/cluster.ts';
import { FlatlineError } from '../../../base/util/errors.ts';
import { formatDuration } from '../../../base/util/format-time.ts';

/**
 * Creates the error for a read-back that fails before the first fault.
 * @param read the `--read` command, or undefined if a built-in client reads from the `--write` address
 */
export function unreadableWritesError(failure: string, read: string | undefined): FlatlineError {
  const remedy = 'give --read a command that prints the numbers of all stored writes';
  return new FlatlineError(
    'invalid-run',
    `the writes cannot be read back, so no fault was injected: ${failure}`,
    {
      where: read === undefined ? 'flag --max-lost' : 'flag --read',
      fix: read === undefined ? `${remedy}, or omit --max-lost` : remedy,
    },
  );
}

export function describeMissingWrites(missing: readonly number[], acknowledged: number): string {
  return `the read-back is missing ${missing.length} of ${acknowledged} acknowledged writes, such as ${missing[0]}`;
}

interface MissingWrites {
  readonly missing: readonly number[];
  readonly acknowledged: number;
  readonly waited: Ms;
  readonly read: string | undefined;
}

/** Creates the error for acknowledged writes that are missing before any fault was injected. */
export function missingWritesError({ missing, acknowledged, waited, read }: MissingWrites): FlatlineError {
  const check =
    read === undefined
      ? 'check that the cluster stores the writes that it acknowledges, and that the address reaches only one cluster'
      : 'run the --read command by hand. It must print the {n} of every stored write, and --write must store {n}';
  return new FlatlineError(
    'invalid-run',
    `after ${formatDuration(waited)} without a fault, ${describeMissingWrites(missing, acknowledged)}, so no fault was injected`,
    {
      where: read === undefined ? 'flag --write' : 'flag --read',
      fix: `${check}. If a replica lags for longer, raise --limit`,
    },
  );
}
