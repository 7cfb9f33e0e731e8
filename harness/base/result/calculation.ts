/** The calculated false-positive rate of a fixed timeout, as it is stored in `result.json`. */
import type { Ms } from '../model/cluster.ts';

/** Bounds on the false positives per link-hour, and whether the row's count agrees with them. */
export type CalculatedFalsePositiveRate = {
  readonly low: number;
  readonly high: number;
  /** Set if the timeout is too long to calculate. `low` is then 0, and `high` the rate at the end of the reach. */
  readonly beyond?: CalculationReach;
} & (
  | { readonly kind: 'contradicted' }
  | {
      readonly kind: 'consistent';
      /** The longest outage of a link that alone causes no false positive. */
      readonly toleratedOutage: Ms;
      /** The written limits that the rate meets, the strictest first. */
      readonly passes: readonly CalculatedPass[];
    }
);

/** The longest timeout whose rate is calculated on a link, and what limits it. */
export interface CalculationReach {
  readonly timeout: Ms;
  readonly limitedBy: 'intervals' | 'gap between pauses';
}

/** The conditions under which a calculated rate meets one limit. */
export type CalculatedPass = {
  /** The limit, in false positives per link-hour. */
  readonly limit: number;
  /** The highest independent loss at which the limit is shown to hold. The search ends at 0.5, or 0.4 on a stream. */
  readonly maxLoss: number;
} & (
  | { readonly reserve: 'ample' }
  | {
      /** A loss or a rate that is 50% higher would exceed the limit. */
      readonly reserve: 'thin';
      /** The next timeout with ample reserve, in steps of one interval. Null if none was found. */
      readonly safer: { readonly timeout: Ms; readonly maxLoss: number } | null;
    }
);
