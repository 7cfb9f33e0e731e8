/** The data model of the trade-off charts, independent of where they are drawn. */
import type { Estimate } from '../../../harness/base/stats/intervals.ts';

export interface TradeoffPoint {
  /** The full label of the configuration, such as `fixed timeout=650ms`. */
  readonly id: string;
  /** The short name of the configuration, such as `fixed 650ms`. */
  readonly name: string;
  /** The detector, protocol or system, which decides the colour. */
  readonly subject: string;
  /** The name of the curve: the subject, with the values that tell its curves apart. */
  readonly curve: string;
  /** The detection time in seconds. Its value is null if too few crashes were detected to estimate it. */
  readonly x: Estimate;
  /** The value on the vertical axis, usually the false-positive rate. */
  readonly y: Estimate;
  /** The reason why the configuration is ruled out regardless of its position, such as "missed 3 crashes". */
  readonly flaw?: string;
  /**
   * Whether the curve's line skips the point because its position is misleading, as when the configuration
   * missed crashes.
   */
  readonly isOffCurve?: boolean;
  /** Whether the configuration is only shown for comparison, and lies on no curve. */
  readonly isReference?: boolean;
  /** The values on both axes in words, for labels. */
  readonly values?: { readonly x: string; readonly y: string };
  /** The point's values in words, for a tooltip. */
  readonly description?: string;
}

/** A curve that was measured for more settings than the chart has points. */
export interface MeasuredLine {
  /** The name of the curve, as in `TradeoffPoint.curve`. */
  readonly curve: string;
  /** The vertices of the line, the fastest setting first. */
  readonly corners: readonly LineVertex[];
}

export interface LineVertex {
  readonly x: number;
  readonly y: Estimate;
  /** The setting at this vertex and its results in words, for a tooltip. */
  readonly description?: string | undefined;
  /** Set if `description` covers the flat step up to the next vertex. */
  readonly startsStep?: boolean;
}

/** The part of a curve between two detection times, in seconds, that is ruled out where it is below the budget. */
export interface RuledOutPart {
  readonly curve: string;
  readonly from: number;
  readonly until: number;
  readonly reason: string;
  /** The reason as a sentence, for tooltips. */
  readonly verdict: string;
}

/** The parts of a chart that depend on the false-positive budget. */
export interface FalsePositiveBudgetView {
  /** The rate at which the budget line is drawn. Absent if the vertical axis is not a false-positive rate. */
  readonly budget?: number;
  /** What a narrow chart calls the line (default: budget). */
  readonly budgetName?: string;
  /** The text beside the budget line. */
  readonly budgetCaption?: string;
  /**
   * The recommended configurations, the fastest first. `note` is the second line of a configuration's label.
   */
  readonly choices: readonly { readonly id: string; readonly note?: string }[];
  /** Whether the run is too short to show that the chosen configurations are within the budget. */
  readonly isUndecided?: boolean;
  /** The names of the curves that are drawn in front, and wider. */
  readonly highlighted: readonly string[];
  /**
   * The ids of the configurations that are drawn hollow, because their false-positive rate exceeds the
   * budget.
   */
  readonly hollow?: readonly string[];
  readonly ruledOut?: readonly RuledOutPart[];
}

export interface TradeoffData {
  readonly points: readonly TradeoffPoint[];
  /** The lines of the measured curves. A curve without an entry here is drawn by joining its points. */
  readonly lines?: readonly MeasuredLine[];
  /**
   * The highlights for each false-positive budget that the reader can select. The HTML report shows one
   * budget at a time.
   */
  readonly views: readonly FalsePositiveBudgetView[];
  /** The run's own false-positive budget, around which the axis ranges are chosen. */
  readonly budget?: number;
}

/** The size of the plot area in pixels, excluding the axes. */
export interface PlotSize {
  readonly width: number;
  readonly height: number;
}

export interface TitledPanel<T> {
  /** The title of the panel, or an empty string if the panel needs none. */
  readonly title: string;
  readonly xTitle: string;
  readonly yTitle: string;
  readonly data: T;
}
