/**
 * The deadlines of many detectors are affine in their margin. Those at two margins then give those at all, which
 * spares an external program most replays.
 */
import type { FamilyState } from '../../../base/detector.ts';
import type { Ms } from '../../../base/model/cluster.ts';

/** Two deadlines are the same if they differ by less than their resolution. */
export const DEADLINE_TOLERANCE_MS: Ms = 0.001;

/** The deadline after each heartbeat, at one value of the margin. */
export interface MarginDeadlines {
  readonly margin: number;
  readonly deadlines: Float64Array;
}

/** The deadlines at one margin, and the time that each further unit adds after a heartbeat. */
export interface AffineDeadlines extends MarginDeadlines {
  spreadAt(row: number): Ms;
}

export function connectDeadlines(low: MarginDeadlines, high: MarginDeadlines): AffineDeadlines {
  const distance = high.margin - low.margin;
  const spreadAt = (row: number): Ms =>
    high.deadlines[row] === low.deadlines[row] ? 0 : (high.deadlines[row]! - low.deadlines[row]!) / distance;
  return { ...low, spreadAt };
}

/** Whether real deadlines lie on the line, and no deadline falls as the margin grows. */
export function confirmsLine(line: AffineDeadlines, { margin, deadlines }: MarginDeadlines): boolean {
  return deadlines.every((deadline, row) => {
    const spread = line.spreadAt(row);
    const predicted = line.deadlines[row]! + (margin - line.margin) * spread;
    return spread >= 0 && (deadline === predicted || Math.abs(deadline - predicted) < DEADLINE_TOLERANCE_MS);
  });
}

/** Returns the state of a family whose margin is counted from that of the line. */
export function replayLine(line: AffineDeadlines): FamilyState {
  let row = 0;
  const state = {
    centre: 0,
    spread: 0,
    heartbeat(): void {
      const spread = line.spreadAt(row);
      state.spread = Number.isFinite(spread) ? spread : 0;
      state.centre = line.deadlines[row++]!;
    },
  };
  return state;
}
