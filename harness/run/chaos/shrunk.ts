/** Tells shrunk failures apart, names their files, and carries them into a merged run. */
import { relative } from 'node:path';
import { quoteShellArgument } from '../../base/platform/quoting.ts';
import type { ShrunkFailure } from '../../base/result/shrunk.ts';
import { writeFilesAtomically } from '../../base/util/files.ts';

/** A judgement call: further failures often have the same cause, and show once the first ones are fixed. */
export const MAX_SHRUNK_FAILURES = 3;

type FailureTraits = Pick<ShrunkFailure, 'row' | 'rule' | 'faults'>;

/** Whether `other` violates the same rule for the same configuration, with every kind of fault of `known`. */
export function isSameFailure(known: FailureTraits, other: FailureTraits): boolean {
  const kinds = new Set(other.faults.map(({ fault }) => fault));
  return (
    known.row === other.row &&
    known.rule === other.rule &&
    known.faults.every(({ fault }) => kinds.has(fault))
  );
}

/** @param index the position of the failure in the result */
export function getShrunkFileName(index: number): string {
  return `shrunk-${index + 1}.yaml`;
}

/** Selects distinct failures from those of several runs, and writes their files to the merged run. */
export function mergeShrunkFailures(
  failures: readonly ShrunkFailure[],
  folder: string,
  isRepeat: (known: ShrunkFailure, other: ShrunkFailure) => boolean = isSameFailure,
): ShrunkFailure[] {
  const distinct: ShrunkFailure[] = [];
  for (const failure of failures.toSorted((a, b) => a.trial - b.trial))
    if (!distinct.some((known) => isRepeat(known, failure))) distinct.push(failure);

  return distinct.slice(0, MAX_SHRUNK_FAILURES).map((failure, i) => {
    const { yaml, replay, replayLive } = failure;
    const file = relative('.', writeFilesAtomically(folder, { [getShrunkFileName(i)]: yaml })[0]!);
    const withNewPath = (command: string): string =>
      command.replace(quoteShellArgument(failure.file!), () => quoteShellArgument(file));
    return {
      ...failure,
      file,
      ...(replay !== undefined && { replay: withNewPath(replay) }),
      ...(replayLive !== undefined && { replayLive: withNewPath(replayLive) }),
    };
  });
}

/** Removes the file and its commands, for a run whose directory is deleted. */
export function omitShrunkFile({ file, replay, replayLive, ...failure }: ShrunkFailure): ShrunkFailure {
  return failure;
}
