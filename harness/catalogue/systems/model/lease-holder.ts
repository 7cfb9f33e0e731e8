/** Chooses the detector with which `run` and `tune` count the false positives of a lease holder. */
import type { Ms } from '../../../base/model/cluster.ts';
import type { ModelledDetectorSpec, SystemDetectorModel } from './define.ts';

/**
 * Returns the detector that models when the holder gives up, or undefined if the system has no lease.
 * @param hasOnlyRenewals whether the heartbeats at hand lack the holder's retries of a failed renewal
 */
export function selectLeaseHolder(
  { holder }: SystemDetectorModel,
  hasOnlyRenewals: boolean,
): (ModelledDetectorSpec & { readonly interval: Ms }) | undefined {
  return (hasOnlyRenewals ? holder?.renewals : undefined) ?? holder;
}

/** Whether the holder retries a failed renewal more often than it renews. */
export function retriesContinuously({ holder, interval }: SystemDetectorModel): boolean {
  return holder !== undefined && holder.interval < interval;
}
