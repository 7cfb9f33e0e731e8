/** The deliveries that a result lists: those of the first trials, and every missed one. */
import type { FaultDelivery } from '../../../base/result.ts';
import { Tallies } from '../../../base/stats/tally.ts';

/** Later trials are listed only if a delivery was missed. */
const MAX_LISTED_TRIALS = 10;

/** What a report lists of all deliveries. */
export class DeliveryList extends Tallies<{ readonly listed: FaultDelivery[]; omitted: number }> {
  constructor() {
    super({ listed: [], omitted: 0 });
  }

  get listed(): readonly FaultDelivery[] {
    return this.all.listed;
  }

  /** The number of correct deliveries that are not listed. */
  get omitted(): number {
    return this.all.omitted;
  }

  add(deliveries: readonly FaultDelivery[]): void {
    for (const one of deliveries) {
      if (one.trialIndex < MAX_LISTED_TRIALS || one.verdict === 'missed') this.all.listed.push(one);
      else this.all.omitted++;
    }
  }
}
