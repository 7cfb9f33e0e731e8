/** The acknowledged writes that one fault lost, as they are stored in `result.json` and `outage.json`. */
import type { WriteLossCause } from '../loss-causes.ts';
import type { Ms } from '../model/cluster.ts';
import type { Failover } from './failovers.ts';

/** The acknowledged writes that one fault lost. Times are measured from the fault, and can be negative. */
export interface WriteLoss {
  /** The number of lost writes. */
  readonly lost: number;
  /** The number of writes that the cluster had acknowledged, and not yet lost, when the fault struck. */
  readonly storedBefore: number;
  /** How many of the writes in `storedBefore` were lost. */
  readonly lostBefore: number;
  /** When the first lost write was acknowledged. */
  readonly from: Ms;
  /** When the last lost write was acknowledged. */
  readonly until: Ms;
  /** Absent unless the recording shows the cause. */
  readonly cause?: WriteLossCause;
  /** The system's mitigation for this cause. Absent if its definition has none. */
  readonly mitigation?: string;
}

/** Lost writes in one trial of a real system. */
export interface TrialWriteLoss {
  /** The number of the trial, as reports show it. */
  readonly trialNumber: number;
  /** The number of writes that were acknowledged in the whole trial. */
  readonly acknowledged: number;
  /** The number of lost writes. */
  readonly lost: number;
  /** The fault that lost the writes. Absent if the read-backs do not single out one fault. */
  readonly fault?: { readonly failover: Failover; readonly loss: WriteLoss };
}
