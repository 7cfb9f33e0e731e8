/** The data model of the trade-off charts, independent of where they are drawn. */
import type { Estimate } from '../../../harness/base/stats/intervals.ts';

export interface TradeoffPoint {
  /** The full label of the configuration, such as `fixed timeout=650ms`. */
  readonly id: string;
  /** The short name of the configuration, such as `fixed 650ms`. */
  readonly name: string;
  /**
   * The name of the detector, with its protocol if it has one. Points with the same `curve` are drawn as one
   * curve.
   */
  readonly curve: string;
  /** The detection time in seconds. Its value is null if too few crashes were detected to estimate it. */
  readonly x: Estimate;
  /**
   * The value on the vertical axis, usually the false-positive rate. If no false positives occurred, the
   * value is 0 and the point is drawn at the upper confidence bound `high`.
   */
  readonly y: Estimate;
  /** The reason why the configuration is ruled out regardless of its position, such as "missed 3 crashes". */
  readonly flaw?: string;
  /**
   * Whether the curve's line skips the point because its position is misleading, as when the configuration
   * missed crashes.
   */
  readonly isOffCurve?: boolean;
  /** Whether the point only shapes its curve. It is then small, and has no label. */
  readonly isAuxiliary?: boolean;
  /** The point's values in words, for a tooltip. */
  readonly description?: string;
}

/** The parts of a chart that depend on the false-positive budget. */
export interface FalsePositiveBudgetView {
  /** The rate at which the budget line is drawn. Absent if the vertical axis is not a false-positive rate. */
  readonly budget?: number;
  /**
   * The recommended configurations, the fastest first. `note` is the second line of a configuration's label.
   */
  readonly choices: readonly { readonly id: string; readonly note?: string }[];
  /** Whether the choices tie. None of their labels may then look like that of the only winner. */
  readonly isTie?: boolean;
  /** Whether the run is too short to show that the chosen configurations are within the budget. */
  readonly isUndecided?: boolean;
  /** The names of the curves that are drawn in blue. */
  readonly highlighted: readonly string[];
  /**
   * The ids of the configurations that are drawn hollow, because their false-positive rate exceeds the
   * budget.
   */
  readonly hollow?: readonly string[];
}

export interface TradeoffData {
  readonly points: readonly TradeoffPoint[];
  /**
   * The highlights for each false-positive budget that the reader can select. The HTML report shows one
   * budget at a time.
   */
  readonly views: readonly FalsePositiveBudgetView[];
  /**
   * The caption of the shaded zone at the bottom of the chart, where false-positive rates are too low for the
   * run to measure.
   */
  readonly unobservable?: string;
}

/** The size of the plot area in pixels, excluding the axes. */
export interface PlotSize {
  readonly width: number;
  readonly height: number;
}
