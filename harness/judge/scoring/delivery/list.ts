/**
 * Selects which measurements of network faults a result lists: all measurements of the first trials, and
 * every fault that did not take effect as requested.
 */
import type { MeasuredFaultEffect } from '../../../base/result.ts';
import { CompositeTally } from '../../../base/stats/tally.ts';

/**
 * The number of trials for which the measured effect of every network fault is listed. Later trials list only
 * the faults that did not take effect as requested.
 */
const MAX_LISTED_TRIALS = 10;

/** Collects the measured effects of network faults that a report lists, and counts the others. */
export class FaultDeliveryTally extends CompositeTally<{
  readonly listed: MeasuredFaultEffect[];
  omitted: number;
}> {
  constructor() {
    super({ listed: [], omitted: 0 });
  }

  get listed(): readonly MeasuredFaultEffect[] {
    return this.all.listed;
  }

  /** The number of measurements that are not listed. In all of them, the fault took effect as requested. */
  get omitted(): number {
    return this.all.omitted;
  }

  add(deliveries: readonly MeasuredFaultEffect[]): void {
    for (const delivery of deliveries) {
      if (delivery.trialIndex < MAX_LISTED_TRIALS || delivery.verdict === 'missed')
        this.all.listed.push(delivery);
      else this.all.omitted++;
    }
  }
}
