/**
 * The state that the drawing and labelling code share while building a chart for one false-positive budget.
 */
import type { CalloutPlacer } from './callouts.ts';
import type { ChartCurve, PlacedPoint } from './curves.ts';
import type { PlotFrame } from './frame.ts';
import type { BudgetView } from './model.ts';

export interface ScatterOptions {
  /** The names of all curves of the report, so that a detector has the same symbol in every chart. */
  readonly curveOrder: readonly string[];
  /** Whether the chart is a small panel, which labels only its curves. */
  readonly isSmall: boolean;
}

export interface Scene extends ScatterOptions {
  readonly frame: PlotFrame;
  readonly curves: readonly ChartCurve[];
  readonly view: BudgetView;
  readonly placer: CalloutPlacer;
  /** The plotted points of the configurations in `view.choices`, each of which gets a ring. */
  readonly chosen: readonly PlacedPoint[];
  readonly ringRadius: number;
}
