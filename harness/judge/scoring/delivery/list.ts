/**
 * Selects the fault deliveries that a result lists: all deliveries of the first trials, and every missed
 * delivery.
 */
import type { MeasuredFaultEffect } from '../../../base/result.ts';
import { CompositeTally } from '../../../base/stats/tally.ts';

/** The number of trials whose fault deliveries are all listed. Later trials list only missed deliveries. */
const MAX_LISTED_TRIALS = 10;

/** Collects the fault deliveries that a report lists, and counts the others. */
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

  /** The number of correct deliveries that are not listed. */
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
