/** Suspicion levels of the shapes that accrual detectors have, for tests of the search for their deadlines. */
import type { LevelDetector } from '../../base/level-adapter.ts';
import type { Ms } from '../../base/model/cluster.ts';
import { sum } from '../../base/stats/arrays.ts';

export interface LevelShape {
  readonly threshold: number;
  /** Returns the level after a silence, given the latest gaps between heartbeats. */
  level(silence: Ms, gaps: readonly Ms[]): number;
  /** Whether the detector truncates all times to whole milliseconds. */
  readonly hasWholeMilliseconds?: boolean;
}

const INTERVAL_MS: Ms = 100;
const WINDOW = 100;

function meanGap(gaps: readonly Ms[]): Ms {
  return sum(gaps) / gaps.length;
}

/** Returns phi for normally distributed gaps, with a logistic approximation. It overflows to infinity. */
function normalPhi(silence: Ms, gaps: readonly Ms[]): number {
  const mean = meanGap(gaps);
  const deviation = Math.max(10, Math.sqrt(meanGap(gaps.map((gap) => (gap - mean) ** 2))));
  const score = (silence - mean) / deviation;
  return Math.log10(1 + Math.exp(score * (1.5976 + 0.070566 * score ** 2)));
}

export const LEVEL_SHAPES = {
  normal: { threshold: 8, level: normalPhi },
  capped: { threshold: 8, level: (silence, gaps) => Math.min(normalPhi(silence, gaps), 16) },
  milliseconds: { threshold: 8, level: normalPhi, hasWholeMilliseconds: true },
  exponential: { threshold: 2, level: (silence, gaps) => (silence / meanGap(gaps)) * Math.LOG10E },
  saturating: { threshold: 0.99, level: (silence, gaps) => 1 - Math.exp(-silence / meanGap(gaps)) },
  count: { threshold: 3, level: (silence) => Math.floor(silence / INTERVAL_MS) },
  histogram: {
    threshold: 0.97,
    level: (silence, gaps) => gaps.filter((gap) => gap * 1.5 <= silence).length / gaps.length,
  },
  movingStep: { threshold: 3, level: (silence, gaps) => Math.floor(silence / meanGap(gaps)) },
} satisfies Record<string, LevelShape>;

export function createLevelDetector(shape: LevelShape): LevelDetector {
  const readClock = (time: Ms): Ms => (shape.hasWholeMilliseconds ? Math.floor(time) : time);
  const gaps = [INTERVAL_MS];
  let last: Ms | undefined;
  return {
    heartbeat(at) {
      if (last !== undefined) gaps.push(readClock(at) - last);
      if (gaps.length > WINDOW) gaps.shift();
      last = readClock(at);
    },
    suspicion: (now) => shape.level(readClock(now) - (last ?? 0), gaps),
  };
}
