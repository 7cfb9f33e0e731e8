/** The refusal of a run that cannot give a configuration its own heartbeat interval. */
import type { Candidate } from '../../base/model/candidate.ts';
import type { Ms } from '../../base/model/cluster.ts';
import { quoteShellArgument } from '../../base/platform/quoting.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { formatDurationExact } from '../../base/util/format-time.ts';
import { formatDetectorReference } from './reference.ts';

/**
 * @param remedy how to run the model as it is
 * @param fitting an interval at which the run would work
 */
export function createUnfitModelError(
  model: Candidate,
  problem: string,
  remedy: string,
  fitting: Ms,
): FlatlineError {
  const own = formatDurationExact(model.interval!);
  return new FlatlineError(
    'conflicting-options',
    `${model.label} has a heartbeat every ${own}, but ${problem}`,
    {
      where: 'the detectors',
      fix: [remedy, ...(model.exchange ? adviseScaling(model, fitting) : ['remove its interval='])].join(
        ', or ',
      ),
    },
  );
}

/** Offers nothing if the user wrote a setting, because scaling would judge another value than theirs. */
export function adviseScaling(model: Candidate, fitting: Ms): string[] {
  if (Object.keys(model.writtenParams ?? {}).some((name) => name !== 'scale')) return [];
  const scale = Number((((model.scale ?? 1) * fitting) / model.interval!).toPrecision(3));
  const argument = quoteShellArgument(`${formatDetectorReference(model)}:scale=${scale}`);
  return [`scale all of the model’s times with -d ${argument}`];
}
