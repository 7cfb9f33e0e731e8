/**
 * The state that the drawing and labelling code share while building a chart for one false-positive budget.
 */
import type { CalloutPlacer } from './callouts.ts';
import type { ChartCurve, PositionedTradeoffPoint } from './curves.ts';
import type { PlotFrame } from './frame.ts';
import type { FalsePositiveBudgetView } from './model.ts';

export interface ScatterPlotOptions {
  /** The names of all curves of the report, so that a detector has the same symbol in every chart. */
  readonly curveOrder: readonly string[];
  /** Whether the chart is a small panel, which labels only its curves. */
  readonly isSmall: boolean;
}

export interface ScatterDrawingContext extends ScatterPlotOptions {
  readonly frame: PlotFrame;
  readonly curves: readonly ChartCurve[];
  readonly view: FalsePositiveBudgetView;
  readonly placer: CalloutPlacer;
  /** The points of the recommended configurations, each of which is highlighted with a ring. */
  readonly chosen: readonly PositionedTradeoffPoint[];
  readonly ringRadius: number;
}
