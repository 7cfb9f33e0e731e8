/** What the trade-off charts show, independent of where they are drawn. */
import type { Estimate } from '../../../harness/base/stats/intervals.ts';

export interface TradeoffPoint {
  /** The label of the configuration: `fixed timeout=650ms`. */
  readonly id: string;
  /** `fixed 650ms` */
  readonly name: string;
  /** The detector, with its pattern if it has one. Points with the same value form a curve. */
  readonly curve: string;
  /** Detection time in seconds; null if too few crashes were detected to know it. */
  readonly x: Estimate;
  /** A value of 0 means that none were seen, and the point is drawn at `high`. */
  readonly y: Estimate;
  /** Why it cannot be chosen, however good its position is: `missed 3 crashes`. */
  readonly flaw?: string;
  /** The flaw distorts its position, so no curve leads through it. */
  readonly isOffCurve?: boolean;
  /** Its values in words, for a tooltip. */
  readonly description?: string;
}

/** What depends on the budget. */
export interface BudgetView {
  /** Where the budget line is; absent if the vertical axis is no false-positive rate. */
  readonly budget?: number;
  /** The configurations to choose, the fastest first. `note` is the second line of the label. */
  readonly choices: readonly { readonly id: string; readonly note?: string }[];
  /** The run is too short to show that the choices are within the budget. */
  readonly isUndecided?: boolean;
  /** The curves in blue. */
  readonly highlighted: readonly string[];
  /** Configurations that are drawn hollow, because their rate is not within the budget. */
  readonly hollow?: readonly string[];
}

export interface TradeoffData {
  readonly points: readonly TradeoffPoint[];
  /** With several views, layers that differ between them have names such as `b0_b2_7`, and the page shows one view at a time. */
  readonly views: readonly BudgetView[];
  /** The caption of the zone below the lowest upper bound. */
  readonly unobservable?: string;
}

/** The plotted area in pixels, without axes. */
export interface PlotSize {
  readonly width: number;
  readonly height: number;
}
