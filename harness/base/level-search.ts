/**
 * Finds the time at which a suspicion level reaches its threshold, with few evaluations of the level. Each
 * evaluation can sum a whole window of gaps, and for an external program it is a blocking request.
 *
 * The search starts at the previous timeout, and interpolates. It ends only when it has seen the level below
 * the threshold at one tick and not below it at the next, so a poor estimate costs time but not precision.
 */
import type { Ms } from './model/cluster.ts';

/** A silence, measured in ticks of about 1 µs since the last heartbeat. */
type Ticks = number;

const TICKS_PER_MS = 1024;
export const LEVEL_TICK_MS: Ms = 1 / TICKS_PER_MS;
/**
 * The longest silence that is searched, almost 25 days. If the threshold is not reached by then, the deadline
 * is infinite.
 */
const MAX_SILENCE_TICKS: Ticks = 2 ** 31 * TICKS_PER_MS;
/**
 * The silences at which the level is probed after an infinite deadline, to see whether the threshold is still
 * out of reach: 4 s, 70 min and the maximum. The maximum alone would mislead if the level overflows there.
 */
const UNREACHED_PROBES_MS: readonly Ms[] = [2 ** 12, 2 ** 22, MAX_SILENCE_TICKS / TICKS_PER_MS];

/**
 * The number of interpolations after which a search only bisects. The smooth levels in level-search.long.test.ts
 * rarely need more than five.
 */
const MAX_INTERPOLATIONS = 8;

/** The factor by which the stride grows until the deadline is bracketed. It is a judgement call. */
const STRIDE_GROWTH = 4;
/**
 * The minimum of the second stride in bracketing a deadline, as a share of the previous timeout. A judgement
 * call.
 */
const MIN_SECOND_STRIDE_SHARE = 1 / 256;
/** The weight of the latest change of the timeout in the moving average `usualChange`. A judgement call. */
const LATEST_CHANGE_WEIGHT = 0.25;

interface Probe {
  readonly silence: Ticks;
  /** The last tick at which the program's clock advanced, up to `silence`. */
  readonly clock: Ticks;
  readonly level: number;
}

/** What the search after one heartbeat passes on to the next. */
export interface LevelCrossing {
  readonly deadline: Ms;
  /** The silence at the deadline. It is infinite if the level never reaches the threshold. */
  readonly timeout: Ticks;
  /** The rise of the level per tick at the deadline, or NaN if it is unknown. */
  readonly slope: number;
  /** A moving average of the change of the timeout from one heartbeat to the next. */
  readonly usualChange: Ticks;
}

export interface LevelSearchInput {
  /** The arrival time of the last heartbeat. */
  readonly at: Ms;
  readonly threshold: number;
  readonly levelAt: (now: Ms) => number;
}

/**
 * Returns the first tick at which the level reaches the threshold.
 * @param previous the result for the previous heartbeat. Without it, the search doubles the silence from 1 ms,
 *   and so never evaluates the level after more than twice the timeout.
 */
export function findLevelCrossing(input: LevelSearchInput, previous?: LevelCrossing): LevelCrossing {
  if (previous?.timeout === Number.POSITIVE_INFINITY) {
    const { at, threshold, levelAt } = input;
    const isReached = UNREACHED_PROBES_MS.some((silence) => levelAt(at + silence) >= threshold);
    return isReached ? findLevelCrossing(input) : previous;
  }
  return new LevelSearch(input, previous?.timeout === 0 ? undefined : previous).run();
}

/**
 * Like `findLevelCrossing`, but searches again from a short silence if the level throws. The previous timeout
 * can be far longer than the new one, and some levels fail there, because they take the logarithm of a
 * probability that has underflowed to 0. An error with another cause recurs, and is thrown.
 * @param beforeRetry receives the first error
 */
export function findLevelCrossingWithRetry(
  input: LevelSearchInput,
  previous: LevelCrossing | undefined,
  beforeRetry?: (error: unknown) => void,
): LevelCrossing {
  if (!previous) return findLevelCrossing(input);
  try {
    return findLevelCrossing(input, previous);
  } catch (error) {
    beforeRetry?.(error);
    return findLevelCrossing(input);
  }
}

/** A level is asked this long after a horizon, which is more than the resolution of a deadline. */
const BEYOND_HORIZON_MS: Ms = 0.002;

/**
 * Returns the time at which a single level below the threshold proves that a deadline is beyond its horizon, or
 * `UNREAD` if no proof is needed. Returns undefined if the previous timeout suggests that it needs a search.
 */
export function findProofTime(at: Ms, horizon: Ms, previous: LevelCrossing | undefined): Ms | undefined {
  const time = horizon + BEYOND_HORIZON_MS;
  return time - at < (previous?.timeout ?? 0) / TICKS_PER_MS ? time : undefined;
}

/** Returns the times whose levels end a search if the timeout has not changed. */
export function listLikelyProbes(at: Ms, previous: LevelCrossing | undefined): Ms[] {
  if (!previous || previous.timeout === 0 || previous.timeout > MAX_SILENCE_TICKS) return [];
  return [previous.timeout, previous.timeout - 1].map((silence) => at + silence / TICKS_PER_MS);
}

class LevelSearch {
  readonly #input: LevelSearchInput;
  readonly #previous: LevelCrossing | undefined;
  /**
   * The resolution of the program's clock. Many detectors count whole milliseconds, so that their level is a
   * staircase. A previous deadline on a whole millisecond is taken as a sign of that.
   */
  readonly #clockStep: Ticks;
  /** The probes whose levels differ, newest first. */
  readonly #probes: Probe[] = [];
  /** The latest probe below the threshold. */
  #trusted: Probe | undefined;
  /** The earliest probe that has reached the threshold. */
  #suspected: Probe | undefined;
  /** Whether the last probe repeated a level, so that it gives no basis for an interpolation. */
  #isFlat = false;
  #interpolations = 0;
  #stride: Ticks;

  constructor(input: LevelSearchInput, previous: LevelCrossing | undefined) {
    this.#input = input;
    this.#previous = previous;
    this.#clockStep = previous && isWholeMillisecond(previous.deadline) ? TICKS_PER_MS : 1;
    this.#stride = Math.max(this.#clockStep, Math.ceil(2 * (previous?.usualChange ?? 0)));
  }

  run(): LevelCrossing {
    this.#probe(Math.min(this.#roundUpToClock(this.#previous?.timeout ?? 0), MAX_SILENCE_TICKS));
    while (this.#upper - this.#lower > 1 && this.#lower < MAX_SILENCE_TICKS) {
      this.#probe(this.#interpolate() ?? this.#bisectOrWiden());
    }
    const timeout = this.#upper;
    const deadline = this.#input.at + timeout / TICKS_PER_MS;
    const rise = (this.#suspected?.level ?? Number.NaN) - (this.#trusted?.level ?? Number.NaN);
    const slope = rise / (isWholeMillisecond(deadline) ? this.#clockStep : 1);
    return { deadline, timeout, slope, usualChange: this.#averageChange(timeout) };
  }

  #averageChange(timeout: Ticks): Ticks {
    const previous = this.#previous;
    if (!previous) return 0;
    const change = Math.abs(timeout - previous.timeout);
    return previous.usualChange + LATEST_CHANGE_WEIGHT * (change - previous.usualChange);
  }

  get #lower(): Ticks {
    return this.#trusted?.silence ?? -1;
  }

  get #upper(): Ticks {
    return this.#suspected?.silence ?? Number.POSITIVE_INFINITY;
  }

  #probe(silence: Ticks): void {
    const { at, threshold, levelAt } = this.#input;
    const level = levelAt(at + silence / TICKS_PER_MS);
    const probe = { silence, clock: this.#roundUpToClock(silence - this.#clockStep + 1), level };
    this.#isFlat = level === this.#trusted?.level || level === this.#suspected?.level;
    if (!this.#isFlat) this.#probes.unshift(probe);
    if (level >= threshold) this.#suspected = probe;
    else this.#trusted = probe;
  }

  /** Returns the first tick, from `silence` on, at which the program's clock advances. */
  #roundUpToClock(silence: number): Ticks {
    if (this.#clockStep === 1) return Math.ceil(silence);
    const { at } = this.#input;
    const firstStep = Math.ceil((Math.ceil(at) - at) * TICKS_PER_MS);
    return firstStep + Math.ceil((silence - firstStep) / TICKS_PER_MS) * TICKS_PER_MS;
  }

  /** Returns the tick to probe according to the levels so far, or undefined if they suggest none. */
  #interpolate(): Ticks | undefined {
    const suspected = this.#suspected;
    if (!suspected && !this.#previous) return undefined;
    // If the clock advances only once within the bracket, the level can only have changed there.
    if (suspected && this.#trusted && suspected.clock - this.#trusted.clock === this.#clockStep) {
      return suspected.clock < this.#upper ? suspected.clock : this.#upper - 1;
    }
    if (this.#isFlat || this.#interpolations >= MAX_INTERPOLATIONS) return undefined;
    const estimate = estimateCrossing(this.#probes, this.#input.threshold, this.#previous?.slope);
    if (!(estimate >= (this.#trusted?.clock ?? 0) && estimate <= this.#upper)) return undefined;
    const earliest = this.#roundUpToClock(Math.max(estimate, this.#lower + 1));
    const silence = Math.min(earliest, suspected ? suspected.clock - 1 : this.#doubledSilence());
    if (silence <= this.#lower) return undefined;
    this.#interpolations++;
    return silence;
  }

  #bisectOrWiden(): Ticks {
    if (this.#trusted && this.#suspected) return Math.floor((this.#lower + this.#upper) / 2);
    if (!this.#previous) return this.#doubledSilence();
    const stride = this.#stride;
    const minStride = Math.ceil(MIN_SECOND_STRIDE_SHARE * this.#previous.timeout);
    this.#stride = Math.max(STRIDE_GROWTH * stride, minStride);
    if (this.#suspected) return Math.max(0, this.#upper - stride);
    return Math.min(this.#lower + stride, this.#doubledSilence());
  }

  #doubledSilence(): Ticks {
    return Math.min(Math.max(2 * this.#lower, TICKS_PER_MS), MAX_SILENCE_TICKS);
  }
}

function isWholeMillisecond(deadline: Ms): boolean {
  return deadline - Math.floor(deadline) < 1 / TICKS_PER_MS;
}

/**
 * Estimates the silence at which the level reaches the threshold: by Newton's method from one probe, by the
 * secant method from two, and by inverse quadratic interpolation from three. The result can be NaN.
 * @param probes the probes so far, newest first
 */
function estimateCrossing(probes: readonly Probe[], threshold: number, slope = Number.NaN): number {
  const [newest, second, third] = probes;
  if (!newest) return Number.NaN;
  const shortfall = threshold - newest.level;
  if (!second) return newest.clock + shortfall / slope;
  const secant = newest.clock + shortfall * ticksPerLevel(newest, second);
  if (!third) return secant;
  const curvature =
    (ticksPerLevel(newest, second) - ticksPerLevel(second, third)) / (newest.level - third.level);
  return secant + shortfall * (threshold - second.level) * curvature;
}

function ticksPerLevel(a: Probe, b: Probe): number {
  return (a.clock - b.clock) / (a.level - b.level);
}
