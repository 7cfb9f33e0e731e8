/** Computes the loss, gap and delay statistics of one link, or of several links combined. */
import { linkName, type Ms } from '../../base/model/cluster.ts';
import { finiteOrNull } from '../../base/result/values.ts';
import { Histogram } from '../../base/stats/histogram.ts';
import { wilsonInterval } from '../../base/stats/intervals.ts';
import { roundToMicroseconds } from '../../base/util/units.ts';
import { intersectSpans, subtractSpans, type TimeSpan, totalSpanDuration } from '../timeline.ts';
import { FreshnessFilter, type Observation, type TraceMetadata } from '../trace.ts';
import { HeartbeatIntervalEstimator, type LossBurst, LossBurstCounter } from './regularity.ts';

/** The statistics count the gaps that are longer than 2, 5, 10 and 100 heartbeat intervals. */
const LONG_GAP_INTERVALS = [2, 5, 10, 100] as const;
/** Times are whole microseconds, so smaller differences are rounding errors. */
const ROUNDING_ERROR_MS: Ms = 0.0005;

const NO_COUNTS = {
  observations: 0,
  observedTime: 0,
  heard: 0,
  lost: 0,
  stale: 0,
  duplicates: 0,
  restarts: 0,
};

/** Summary statistics of a set of durations. The nullable fields are null if the set is empty. */
export interface DurationStatistics {
  readonly count: number;
  readonly mean: Ms | null;
  readonly sd: Ms | null;
  readonly min: Ms | null;
  readonly p50: Ms | null;
  readonly p90: Ms | null;
  readonly p99: Ms | null;
  readonly p999: Ms | null;
  readonly max: Ms | null;
  /** Whether there were so many values that they were binned, which makes quantiles accurate to only 0.1%. */
  readonly binned: boolean;
}

export interface LinkInfo {
  readonly link: string;
  /** The number of observations, one per incarnation of the observer. */
  readonly observations: number;
  readonly observedTime: Ms;
  readonly heartbeats: {
    readonly sent: number;
    readonly heard: number;
    readonly lost: number;
    /** The number of reordered heartbeats, which arrived after a later heartbeat. */
    readonly stale: number;
    readonly duplicates: number;
    readonly restarts: number;
  };
  /** The fraction of sent heartbeats that were lost, with its 95% Wilson interval. Null if none were sent. */
  readonly loss: { readonly value: number; readonly low: number; readonly high: number } | null;
  readonly bursts: {
    readonly count: number;
    readonly mean: number | null;
    readonly longest: readonly LossBurst[];
    readonly lengths: Readonly<LossBurstCounter['lengths']>;
  };
  /**
   * The gaps between arrivals. Reordered and duplicate heartbeats are excluded, because detectors ignore
   * them.
   */
  readonly gaps: DurationStatistics & {
    readonly beyond: readonly { readonly intervals: number; readonly count: number }[];
    /** The correlation of each gap with the previous gap; see `HeartbeatIntervalEstimator`. */
    readonly correlation: number | null;
  };
  /**
   * The time from the last arrival to the end of the observation. In a trace of `flatline watch`, it runs to
   * the end of the trace.
   */
  readonly silentAtEnd: Ms | null;
  /** The one-way delays. Null if send times are unknown. */
  readonly delays: DurationStatistics | null;
  /** The measured heartbeat interval. */
  readonly interval: Ms | null;
  /**
   * The longest silence in each time slice of the trace. Null for a slice in which the link was not observed.
   */
  readonly worst: readonly (Ms | null)[];
}

/** When `flatline watch` was not recording (`gaps`), and when its trace ends. */
export interface WatchCoverage {
  readonly gaps: readonly TimeSpan[];
  readonly end: Ms;
}

export class LinkStatsAccumulator {
  readonly gaps = new Histogram();
  readonly #link: string;
  readonly #interval: Ms;
  readonly #sendTimes: TraceMetadata['sendTimes'];
  readonly #silences: LongestSilencePerSlice;
  readonly #watched: WatchCoverage | undefined;
  readonly #delays = new Histogram();
  readonly #beyond: number[] = LONG_GAP_INTERVALS.map(() => 0);
  readonly #bursts = new LossBurstCounter();
  readonly #rhythm: HeartbeatIntervalEstimator;
  readonly #counts = { ...NO_COUNTS };
  /** The silence at the end of the observation that ended last. */
  #silentAtEnd: Ms | undefined;
  #lastEnd: Ms = Number.NEGATIVE_INFINITY;

  constructor(
    link: string,
    { interval, sendTimes }: Pick<TraceMetadata, 'interval' | 'sendTimes'>,
    silences: LongestSilencePerSlice,
    watched?: WatchCoverage,
  ) {
    this.#watched = watched;
    this.#link = link;
    this.#interval = interval;
    this.#sendTimes = sendTimes;
    this.#silences = silences;
    this.#rhythm = new HeartbeatIntervalEstimator(interval);
  }

  add({ link, from, until, heard, lost }: Observation): void {
    const counts = this.#counts;
    counts.observations++;
    const { gaps = [], end = until } = this.#watched ?? {};
    counts.observedTime += until - from - totalSpanDuration(intersectSpans([{ from, until }], gaps));
    counts.heard += heard.at.length;
    counts.lost += lost.seq.length;
    this.#bursts.add(linkName(link), lost);
    const last = this.#addArrivals(heard);
    if (until > this.#lastEnd) {
      this.#lastEnd = until;
      this.#silentAtEnd = Math.max(0, end - (last ?? from));
    }
    this.#addSilence(last ?? from, until);
  }

  /** Adds a silence, without the parts in which nothing was being recorded. */
  #addSilence(from: Ms, until: Ms): void {
    const parts = this.#watched ? subtractSpans([{ from, until }], this.#watched.gaps) : [{ from, until }];
    for (const part of parts) this.#silences.add(part.from, part.until);
  }

  /**
   * Adds the arrivals of one observation. Returns the time of the last arrival that was neither reordered nor
   * a duplicate.
   */
  #addArrivals({ at, seq, sentAt, incarnation }: Observation['heard']): Ms | undefined {
    const filter = new FreshnessFilter();
    const seen = new Map<number, SequenceNumberSet>();
    const rhythm = new HeartbeatIntervalEstimator(this.#interval);
    const stamped = this.#sendTimes === 'stamped';
    const timed = this.#sendTimes !== 'unknown';
    let life = -1;
    let slots = new SequenceNumberSet();
    let last: Ms | undefined;
    const gaps = this.#watched?.gaps ?? [];
    let gap = 0;
    for (let i = 0; i < at.length; i++) {
      const now = at[i]!;
      const slot = seq[i]!;
      const sent = sentAt[i]!;
      const rowIncarnation = incarnation?.[i] ?? 0;
      if (rowIncarnation !== life) {
        life = rowIncarnation;
        slots = seen.get(life) ?? new SequenceNumberSet();
        seen.set(life, slots);
      }
      const first = slots.add(slot);
      if (timed && first) this.#delays.add(now - sent);
      const freshness = filter.judge(rowIncarnation, slot);
      if (freshness === 'stale') {
        this.#counts[first ? 'stale' : 'duplicates']++;
        continue;
      }
      if (freshness === 'restarted') {
        this.#counts.restarts++;
        rhythm.restart();
      }
      const before = gap;
      while (gap < gaps.length && gaps[gap]!.until <= now) gap++;
      if (last !== undefined && gap === before) this.#addGap(last, now);
      else if (last !== undefined) {
        // The recording was interrupted here, so other heartbeats may have arrived in between.
        this.#addSilence(last, now);
        rhythm.restart();
      }
      rhythm.add(slot, now, stamped ? sent : now);
      last = now;
    }
    this.#rhythm.merge(rhythm);
    return last;
  }

  #addGap(from: Ms, until: Ms): void {
    const gap = until - from;
    this.gaps.add(gap);
    for (
      let i = 0;
      i < LONG_GAP_INTERVALS.length && gap > LONG_GAP_INTERVALS[i]! * this.#interval + ROUNDING_ERROR_MS;
      i++
    )
      this.#beyond[i]!++;
    this.#silences.add(from, until);
  }

  merge(other: LinkStatsAccumulator): void {
    for (const name of Object.keys(NO_COUNTS) as (keyof typeof NO_COUNTS)[])
      this.#counts[name] += other.#counts[name];
    this.gaps.merge(other.gaps);
    this.#delays.merge(other.#delays);
    for (const [i, count] of other.#beyond.entries()) this.#beyond[i]! += count;
    this.#bursts.merge(other.#bursts);
    this.#rhythm.merge(other.#rhythm);
    this.#silentAtEnd = Math.max(this.#silentAtEnd ?? 0, other.#silentAtEnd ?? 0);
    this.#silences.merge(other.#silences);
  }

  info(): LinkInfo {
    const { observations, observedTime, ...counts } = this.#counts;
    const sent = counts.heard - counts.duplicates + counts.lost;
    const { count, mean, longest, lengths } = this.#bursts;
    return {
      link: this.#link,
      observations,
      observedTime,
      heartbeats: { sent, ...counts },
      loss: sent === 0 ? null : { value: counts.lost / sent, ...wilsonInterval(counts.lost, sent) },
      bursts: { count, mean: finiteOrNull(mean), longest, lengths },
      gaps: {
        ...summarise(this.gaps),
        beyond: LONG_GAP_INTERVALS.map((intervals, i) => ({ intervals, count: this.#beyond[i]! })),
        correlation: this.#rhythm.correlation ?? null,
      },
      silentAtEnd: roundToMicros(this.#silentAtEnd ?? Number.NaN),
      delays: this.#sendTimes === 'unknown' ? null : summarise(this.#delays),
      interval: this.#rhythm.interval ?? null,
      worst: this.#silences.worst,
    };
  }
}

function summarise(values: Histogram): DurationStatistics {
  const at = (fraction: number): number | null => roundToMicros(values.quantile(fraction));
  return {
    count: values.count,
    mean: roundToMicros(values.mean),
    sd: roundToMicros(values.deviation),
    min: roundToMicros(values.min),
    p50: at(0.5),
    p90: at(0.9),
    p99: at(0.99),
    p999: at(0.999),
    max: roundToMicros(values.max),
    binned: !values.exact,
  };
}

function roundToMicros(ms: Ms): Ms | null {
  return finiteOrNull(roundToMicroseconds(ms));
}

/** Tracks the longest silence in each time slice. */
export class LongestSilencePerSlice {
  readonly #from: Ms;
  readonly #slice: Ms;
  readonly #worst: Float64Array;

  constructor(from: Ms, until: Ms, slices: number) {
    this.#from = from;
    this.#slice = Math.max(until - from, Number.MIN_VALUE) / slices;
    this.#worst = new Float64Array(slices).fill(Number.NaN);
  }

  /** Adds a silence, which counts with its full length in every slice that it touches. */
  add(from: Ms, until: Ms): void {
    const end = this.#worst.length - 1;
    const last = Math.min(end, Math.floor((until - this.#from) / this.#slice));
    const first = Math.min(last, Math.floor((from - this.#from) / this.#slice));
    for (let i = Math.max(0, first); i <= last; i++) {
      // The negated comparison is also true for NaN, the initial value.
      if (!(this.#worst[i]! >= until - from)) this.#worst[i] = until - from;
    }
  }

  merge(other: LongestSilencePerSlice): void {
    other.#worst.forEach((worst, i) => {
      if (worst > this.#worst[i]! || Number.isNaN(this.#worst[i])) this.#worst[i] = worst;
    });
  }

  /** The longest silence in each slice, or null for a slice that was not observed. */
  get worst(): (Ms | null)[] {
    return [...this.#worst].map((worst) => roundToMicros(worst));
  }
}

const PAGE_BITS = 16;

/** A set of sequence numbers. The bitmap is split into pages, because the numbers can be far apart. */
export class SequenceNumberSet {
  readonly #pages = new Map<number, Uint8Array>();
  #pageNumber = -1;
  #page: Uint8Array = new Uint8Array(0);

  /** Adds a sequence number, and returns whether it is new. */
  add(seq: number): boolean {
    const number = seq >>> PAGE_BITS;
    if (number !== this.#pageNumber) this.#openPage(number);
    const index = (seq & (2 ** PAGE_BITS - 1)) >>> 3;
    const bit = 1 << (seq & 7);
    const before = this.#page[index]!;
    this.#page[index] = before | bit;
    return (before & bit) === 0;
  }

  #openPage(number: number): void {
    this.#page = this.#pages.get(number) ?? new Uint8Array(2 ** PAGE_BITS / 8);
    this.#pageNumber = number;
    this.#pages.set(number, this.#page);
  }
}
