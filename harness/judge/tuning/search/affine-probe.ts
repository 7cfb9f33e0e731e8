/** Guesses whether the deadlines of a detector are affine in its margin. */
import { collectDeadlines, type DetectorDefinition } from '../../../base/detector.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import type { UpcomingHeartbeats } from '../../../base/upcoming-heartbeats.ts';
import {
  confirmsLine,
  connectDeadlines,
  type MarginDeadlines,
} from '../../scoring/margins/affine-deadlines.ts';
import type { ParamRanges } from '../../scoring/margins/ranges.ts';

export interface AffineMargin {
  readonly param: string;
  /** The two values whose replays give the deadlines of all others. */
  readonly anchors: readonly [low: number, high: number];
  /** Set if each unit of the margin adds this time to every deadline, so that one replay is enough. */
  readonly shift: Ms | undefined;
}

const PROBE_HEARTBEATS = 300;
/** Spreads that differ by less than this fraction differ by rounding. */
const SPREAD_TOLERANCE = 1e-8;

/**
 * Probes both ends of the margin's range, where a floor or a cap would show. It is only a guess, so a real replay
 * must confirm what a search finds with it.
 */
export function probeAffineMargin(
  definition: DetectorDefinition,
  { margin, start, axes }: ParamRanges,
  interval: Ms,
): AffineMargin | undefined {
  if (!margin) return undefined;
  const { param } = margin;
  const values = margin.values as readonly number[];
  const ends = [values[0]!, values.at(-1)!] as const;
  const low = start[param] as number;
  const high = values.find((value) => value >= 2 * low && value > low);
  if (high === undefined || ends[0] > ends[1]) return undefined;
  const heartbeats = generateRoughHeartbeats(interval);
  const spreads: Ms[] = [];
  for (const shape of [start, ...axes.map((axis) => ({ ...start, [axis.param]: axis.values[0] }))]) {
    const probe = (value: number): MarginDeadlines => ({
      margin: value,
      deadlines: collectDeadlines(definition.create({ ...shape, [param]: value }, { interval }), heartbeats),
    });
    const line = connectDeadlines(probe(low), probe(high));
    if (!ends.every((value) => confirmsLine(line, probe(value)))) return undefined;
    spreads.push(...line.deadlines.map((_, row) => line.spreadAt(row)));
  }
  const shift = Number(spreads[0]!.toPrecision(9));
  const isShift = spreads.every((spread) => Math.abs(spread / shift - 1) < SPREAD_TOLERANCE);
  return { param, anchors: [low, high], shift: isShift ? shift : undefined };
}

/** Returns heartbeats that are first punctual and then jittery. Every tenth is lost, and there are outages. */
function generateRoughHeartbeats(interval: Ms): UpcomingHeartbeats {
  const seq: number[] = [];
  for (let row = 0; row < PROBE_HEARTBEATS; row++) {
    const lost = row % 100 === 99 ? 39 : Number(row % 10 === 9);
    seq.push((seq.at(-1) ?? 0) + 1 + lost);
  }
  const at = seq.map((number, row) => {
    const jitter = row < PROBE_HEARTBEATS / 3 ? 0.001 : 0.3;
    return (number + jitter * (1 + Math.sin(number * number))) * interval;
  });
  return { at, seq, sentAt: seq.map((number) => number * interval), from: 0, to: PROBE_HEARTBEATS };
}
