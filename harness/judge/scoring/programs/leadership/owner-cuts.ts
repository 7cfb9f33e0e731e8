/** Finds the partitions that were aimed at the owner of a lease while there was none. */
import { getPartitionedLinks } from '../../../../base/effects.ts';
import type { ResultWarning } from '../../../../base/result.ts';
import { pluralize } from '../../../../base/util/text.ts';
import type { RecordedTrial } from '../../../../trace/trace.ts';
import { splitByKey } from './keys.ts';
import { getStores } from './store-access.ts';
import { findOwnTerms } from './terms.ts';

export interface OwnerCuts {
  readonly aimed: number;
  /** The cuts that began while no node owned a lease. */
  readonly untested: number;
}

/**
 * Counts the partitions that were aimed at the owner of a lease. Returns undefined if there are none, if the
 * logs do not show the owners, or in a search, whose faults are random.
 */
export function countOwnerCuts(trial: RecordedTrial): OwnerCuts | undefined {
  const { plan, product, faultRecords } = trial;
  const log = product?.leadership;
  if (log?.stepDowns !== 'logged' || getStores(trial).length === 0 || plan.scenario.chaos) return undefined;
  const terms = splitByKey(log).flatMap((own) => findOwnTerms(trial, own));
  const cuts = faultRecords.filter(({ faultEvent }) => {
    const { effect, leaderInsteadOf } = plan.faultEvents[faultEvent]!;
    return leaderInsteadOf !== undefined && getPartitionedLinks(effect).length > 0;
  });
  if (cuts.length === 0 || terms.length === 0) return undefined;
  const untested = cuts.filter(
    ({ began: [at] }) => !terms.some(({ from, until }) => from <= at && at <= until),
  );
  return { aimed: cuts.length, untested: untested.length };
}

export function addOwnerCuts(a: OwnerCuts | undefined, b: OwnerCuts | undefined): OwnerCuts | undefined {
  if (!a || !b) return a ?? b;
  return { aimed: a.aimed + b.aimed, untested: a.untested + b.untested };
}

export function warnOfUntestedCuts(
  cuts: OwnerCuts | undefined,
  candidate: string,
): ResultWarning | undefined {
  if (!cuts || cuts.untested === 0) return undefined;
  return {
    id: 'untested-cut',
    message: `${cuts.untested} of ${pluralize(cuts.aimed, 'cut')} went untested, because no node of ${candidate} owned the lease at the time`,
    advice:
      'that is no defect if slow replies had made the owner give up, and lag-then-cut tries shorter delays',
    candidate,
  };
}
