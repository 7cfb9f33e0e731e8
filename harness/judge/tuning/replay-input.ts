/** The input of every replay: heartbeats of a trace, the warm-up, and blocks of time for intervals. */
import { createHash } from 'node:crypto';
import type { Ms } from '../../base/model.ts';
import { sum } from '../../base/stats/arrays.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import type { Trace } from '../../trace/trace.ts';
import { AHEAD, LifeWindow, type PlacedLife, partsOf, withLongerGaps } from './heartbeats.ts';
import { longestSilence, placedLives } from './lives.ts';
import type { SettingResult } from './result.ts';

/** Shared by all tasks. The columns of heartbeats are shared memory. */
export interface ReplayInput {
  readonly lives: readonly PlacedLife[];
  readonly interval: Ms;
  /** The longest time without a heartbeat while the sender was up. */
  readonly longestSilence: Ms;
  readonly window: Window;
  /** Quantiles of detection time to compute, ascending. */
  readonly shares: readonly number[];
  /** For the phases of periodic checks. */
  readonly seed: number;
}

interface Window {
  /** Heartbeats of each life that only warm detectors up. */
  readonly warmup: number;
  /** Scored time, as if all trials followed one another. */
  readonly from: Ms;
  readonly until: Ms;
  /** Number of blocks of equal length. */
  readonly blocks: number;
}

export type DetectorSetting = Pick<SettingResult, 'detector' | 'spec' | 'params'>;

export interface ReplayTask {
  readonly detector: string;
  readonly file?: string;
  /** The settings differ only in their margin, in ascending order, so one pass computes all of them. */
  readonly together: boolean;
  /** Whether to compute intervals of detection times and durations, which is slow. */
  readonly intervals: boolean;
  /** Whether to compute the figures of both halves too. */
  readonly halves?: true;
  readonly settings: readonly DetectorSetting[];
}

/** As long as usual windows of detectors, but at most a tenth of a short trace. */
const WARMUP = 1000;
const WARMUP_SHARE = 0.1;
const USUAL_SHARES = [0.5, 0.9, 0.99];
const MOST_BLOCKS = 96;
const ENOUGH_BLOCKS = 30;
/** A block must be longer than what is correlated: twice the longest silence, and a window of this many heartbeats. */
const BLOCK_HEARTBEATS = 1000;
const FEWEST_HEARTBEATS = 10;

const SHORT = 'use a longer trace, or a smaller --warmup';

export interface ReplayOptions {
  readonly interval?: Ms | undefined;
  readonly warmup?: number | undefined;
  /** Use only every so many heartbeats, as if fewer had been sent (default: 1, all of them). */
  readonly every?: number | undefined;
  /** Quantiles of detection time beyond the usual ones. */
  readonly shares?: readonly number[] | undefined;
}

/** Throws if no heartbeat is left to score. */
export function prepareReplay(
  trace: Trace,
  file: string,
  { interval, warmup, every = 1, shares = [] }: ReplayOptions,
): ReplayInput {
  if (trace.about.clocksOff) {
    throw new FlatlineError(
      'unsupported',
      'this trial had clock faults, and its trace does not contain the clock readings that the detectors saw',
      {
        where: file,
        fix: 'use a trace without clock faults, or see the run’s report for its detector results',
      },
    );
  }
  const lives = placedLives(trace, every);
  const longest = lives.reduce((most, { heartbeats }) => Math.max(most, heartbeats.count), 0);
  const from = lives.reduce(
    (first, life) => Math.min(first, life.start + new LifeWindow(life).arrival(0)),
    Number.POSITIVE_INFINITY,
  );
  const until = lives.reduce((last, { start, until: end }) => Math.max(last, start + end), 0);
  const assumed = interval ?? every * trace.about.interval;
  const silence = longestSilence(lives);
  const input = {
    lives,
    interval: assumed,
    longestSilence: silence,
    window: {
      warmup: warmup ?? Math.min(WARMUP, Math.floor(WARMUP_SHARE * longest)),
      from,
      until,
      blocks: blocksFor(until - from, silence, assumed),
    },
    shares: [...new Set([...USUAL_SHARES, ...shares])].sort((a, b) => a - b),
    seed: trace.about.seed ?? 0,
  };
  if (observedTimeIn(input) > 0) return input;
  const { warmup: skipped } = input.window;
  throw new FlatlineError(
    'not-enough-data',
    longest === 0 ? 'this trace has no heartbeats' : `no heartbeats remain after a warm-up of ${skipped}`,
    { where: file, fix: longest === 0 ? 'run flatline trace info to see its contents' : SHORT },
  );
}

/** Gaps from here on are silences, in heartbeat intervals. */
const SILENCE = 1.5;

/** The same heartbeats, but every silence lasts longer by this factor. On a quiet network, that is at least the longest gap. */
export function withLongerSilences(input: ReplayInput, factor: number): ReplayInput {
  const shortest = Math.min(SILENCE * input.interval, input.longestSilence);
  const lives = input.lives.map((life) => withLongerGaps(life, factor, shortest));
  const until = lives.reduce((last, life) => Math.max(last, life.start + life.until), 0);
  return {
    ...input,
    lives,
    longestSilence: factor * input.longestSilence,
    window: { ...input.window, until },
  };
}

function blocksFor(time: Ms, silence: Ms, interval: Ms): number {
  const wanted = time / Math.max(2 * silence, BLOCK_HEARTBEATS * interval);
  const afforded = Math.floor(time / (FEWEST_HEARTBEATS * interval));
  return Math.max(1, Math.min(MOST_BLOCKS, afforded, Math.max(ENOUGH_BLOCKS, Math.floor(wanted))));
}

/** How many times the longest silence fits into a block, so how often another one could have come. A single lost heartbeat is too short. */
export function chancesIn({ window, interval, longestSilence: longest }: Omit<ReplayInput, 'lives'>): number {
  return (window.until - window.from) / window.blocks / Math.max(FEWEST_HEARTBEATS * interval, longest);
}

/** Summed over all lives. */
export function observedTimeIn(input: ReplayInput): Ms {
  return sum(observedByBlock(input));
}

function observedByBlock({ lives, window }: ReplayInput): Ms[] {
  const blocks = new Array<Ms>(window.blocks).fill(0);
  for (const life of lives)
    for (const { block, observedTime } of segmentsOf(life, window))
      if (block !== undefined) blocks[block]! += observedTime;
  return blocks;
}

/** The block with which the second half begins. Halves have about the same observed time. */
export function middleOf(observedTime: readonly Ms[]): number {
  const half = sum(observedTime) / 2;
  let block = 0;
  let before = 0;
  while (before + observedTime[block]! / 2 < half) before += observedTime[block++]!;
  return Math.min(Math.max(1, block), observedTime.length - 1);
}

/** Splits the scored time in two halves: one for choosing settings, one for testing them. */
export function halves(input: ReplayInput, file: string): [ReplayInput, ReplayInput] {
  const { window } = input;
  const { from, until, blocks } = window;
  const middle = middleOf(observedByBlock(input));
  const at = from + middle * ((until - from) / blocks);
  const both: [ReplayInput, ReplayInput] = [
    { ...input, window: { ...window, until: at, blocks: middle } },
    { ...input, window: { ...window, from: at, blocks: blocks - middle } },
  ];
  if (blocks > 1 && both.every((one) => observedTimeIn(one) > 0)) return both;
  throw new FlatlineError(
    'not-enough-data',
    'this trace is too short to select configurations on one half and test them on the other',
    { where: file, fix: SHORT },
  );
}

/** A hash of the heartbeats and of how they are scored. Stored results have it, so it must not change. */
export function fingerprint({ lives, longestSilence: _, ...rest }: ReplayInput): string {
  const hash = createHash('sha256').update(JSON.stringify(rest));
  for (const life of lives) {
    const { link, start, until, stalls } = life;
    hash.update(JSON.stringify({ link, start, until, stalls }));
    for (const name of ['at', 'seq', 'sentAt'] as const)
      for (const { count, [name]: column } of partsOf(life))
        hash.update(new Uint8Array(column.buffer, column.byteOffset, count * column.BYTES_PER_ELEMENT));
  }
  return hash.digest('hex');
}

// Cutting the heartbeats of one life into blocks.

/** Heartbeats `from` to `to` (exclusive), each with the time until the next one. */
interface Segment {
  readonly from: number;
  readonly to: number;
  /** undefined: warm-up, not scored. */
  readonly block: number | undefined;
  readonly observedTime: Ms;
}

export function segmentsOf(life: PlacedLife, window: Window): Segment[] {
  const known = knownSegments.get(life);
  if (known?.window === window) return known.segments;
  const segments = findSegments(life, window);
  knownSegments.set(life, { window, segments });
  return segments;
}

/** Every setting needs the same. */
const knownSegments = new WeakMap<PlacedLife, { window: Window; segments: Segment[] }>();

function findSegments(life: PlacedLife, { warmup, from, until, blocks }: Window): Segment[] {
  const { start, heartbeats } = life;
  const { count } = heartbeats;
  const rows = new LifeWindow(life);
  const rowAt = (time: Ms): number => rows.firstFrom(time - start);
  const first = Math.max(Math.min(warmup, count), rowAt(from));
  const last = Math.max(first, rowAt(until));
  const segments: Segment[] = [];
  for (let row = 0; row < first; row += AHEAD)
    segments.push({ from: row, to: Math.min(first, row + AHEAD), block: undefined, observedTime: 0 });
  if (first === last) return segments;
  const length = (until - from) / blocks;
  // a short trial lies in one or two of many blocks
  const begin = Math.max(0, Math.floor((start + rows.arrival(first) - from) / length) - 1);
  for (let block = begin, row = first; block < blocks && row < last; block++) {
    const end =
      block === blocks - 1 ? last : Math.min(last, Math.max(row, rowAt(from + (block + 1) * length)));
    if (end === row) continue;
    const over = end < count ? rows.arrival(end) : life.until;
    segments.push({ from: row, to: end, block, observedTime: over - rows.arrival(row) });
    row = end;
  }
  return segments;
}
