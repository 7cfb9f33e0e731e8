/** Why `flatline outage` breaks nothing: the read-back does not work while the cluster is still healthy. */
import type { Ms } from '../../base/model.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { formatDuration } from '../../base/util/format-time.ts';

/** @param read the command of `--read`; undefined if the client of an address reads */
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

export function describeMissing(missing: readonly number[], acknowledged: number): string {
  return `the read-back is missing ${missing.length} of ${acknowledged} acknowledged writes, such as ${missing[0]}`;
}

interface MissingWrites {
  readonly missing: readonly number[];
  readonly acknowledged: number;
  readonly waited: Ms;
  readonly read: string | undefined;
}

export function missingWritesError({ missing, acknowledged, waited, read }: MissingWrites): FlatlineError {
  const check =
    read === undefined
      ? 'check that the cluster stores the writes that it acknowledges, and that the address reaches only one cluster'
      : 'run the --read command by hand. It must print the {n} of every stored write, and --write must store {n}';
  return new FlatlineError(
    'invalid-run',
    `after ${formatDuration(waited)} without a fault, ${describeMissing(missing, acknowledged)}, so no fault was injected`,
    {
      where: read === undefined ? 'flag --write' : 'flag --read',
      fix: `${check}. If a replica lags for longer, raise --limit`,
    },
  );
}
