/** Decides whether a log has the time at which each probe was sent, or the time at which its reply arrived. */
import { normalizeColumnName } from './column-names.ts';
import { QuantileSampler } from './sample.ts';
import type { ScratchFile } from './scratch.ts';
import { ExternalRowSorter } from './sort.ts';

export type TimeRole = 'sent' | 'arrived';

const SEND_NAME = /(?:^|_)(?:sen[td](?:time)?|start(?:ed|time)?|begin|request(?:ed)?|tx)(?:_|$)/;
const ARRIVAL_NAME =
  /(?:^|_)(?:arriv|receiv|recv|heard|seen|finish|complet|respon|repl[iy]|(?:end(?:ed|time)?|rx)(?:_|$))/;

/** Returns the role that a name such as `sent_at` states. Names such as `timestamp` state none. */
export function findTimeRoleInName(name: string): TimeRole | undefined {
  const plain = normalizeColumnName(name);
  // `request_received_at` is an arrival.
  if (ARRIVAL_NAME.test(plain)) return 'arrived';
  return SEND_NAME.test(plain) ? 'sent' : undefined;
}

/** Most logs have no finer times than milliseconds, so a smaller rise in latency cannot show in them. */
const MIN_RISE_MICROS = 1000;
/**
 * Only the largest rises in latency are examined, because they stand out from the jitter of the schedule and
 * decide the longest gaps. These three values are judgement calls.
 */
const MAX_EXAMINED_RISES = 20;
const MIN_FRACTION_OF_LARGEST_RISE = 0.25;
const MIN_AGREEING_FRACTION = 0.8;
/** A gap is on schedule if it is off by less than this fraction of the rise and of the interval. */
const SCHEDULE_TOLERANCE = 0.25;
const NO_REPLY = -1;

/** A reply that took longer than the one before. Both values are in microseconds. */
interface LatencyRise {
  readonly size: number;
  /** The difference between the logged times of the two probes. */
  readonly gap: number;
}

/**
 * Infers the role of the times from the slow replies. A slow reply makes its arrival time late by the rise in
 * latency, but leaves its send time on schedule.
 */
export class TimeRoleEstimator {
  readonly #sorter: ExternalRowSorter;

  constructor(scratch: ScratchFile) {
    this.#sorter = new ExternalRowSorter(scratch);
  }

  /** Adds a probe, in any order. Its time and latency are in microseconds. */
  add(peer: number, time: number, latency: number | undefined): void {
    this.#sorter.push(peer, time, latency ?? NO_REPLY, 0);
  }

  /** Returns undefined if the latency never rises, or if its rises disagree. This can be called only once. */
  async estimate(): Promise<TimeRole | undefined> {
    const { rises, interval } = await this.#findLargestRises();
    const votes = rises
      .filter(({ size }) => size >= MIN_FRACTION_OF_LARGEST_RISE * rises[0]!.size)
      .map((rise) => classifyRise(rise, interval));
    return (['sent', 'arrived'] as const).find(
      (role) => votes.filter((vote) => vote === role).length > MIN_AGREEING_FRACTION * votes.length,
    );
  }

  async #findLargestRises(): Promise<{ rises: LatencyRise[]; interval: number }> {
    const gaps = new QuantileSampler();
    const rises: LatencyRise[] = [];
    let previous = { peer: -1, time: 0, latency: NO_REPLY };
    for await (const block of this.#sorter.blocks()) {
      for (let i = 0; i < block.length; i += 4) {
        const probe = { peer: block[i]!, time: block[i + 1]!, latency: block[i + 2]! };
        const gap = probe.time - previous.time;
        if (probe.peer === previous.peer) {
          gaps.push(gap);
          if (previous.latency !== NO_REPLY)
            keepIfLarge(rises, { size: probe.latency - previous.latency, gap });
        }
        previous = probe;
      }
    }
    return { rises, interval: gaps.quantile(0.5) };
  }
}

/** Adds a rise to the list of the largest, which is sorted by descending size. */
function keepIfLarge(rises: LatencyRise[], rise: LatencyRise): void {
  if (rise.size < MIN_RISE_MICROS || rise.size <= (rises[MAX_EXAMINED_RISES - 1]?.size ?? 0)) return;
  rises.push(rise);
  rises.sort((a, b) => b.size - a.size);
  rises.length = Math.min(rises.length, MAX_EXAMINED_RISES);
}

function classifyRise({ size, gap }: LatencyRise, interval: number): TimeRole | undefined {
  const lateness = gap - interval;
  if (Math.abs(lateness) < SCHEDULE_TOLERANCE * Math.min(size, interval)) return 'sent';
  return Math.abs(lateness - size) < size / 2 ? 'arrived' : undefined;
}
