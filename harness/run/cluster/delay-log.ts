/** Collects the unplanned delays of a live trial from its processes and threads, on the host's clock. */
import type { Ms } from '../../base/model/cluster.ts';
import { MIN_HOST_DELAY_MS } from '../../trace/lag.ts';
import type { TimeSpan } from '../../trace/timeline.ts';
import type { HostDelay, HostDelaySource } from '../../trace/trace.ts';
import { readHostTime } from './host-time.ts';

/** A meter adds at most 20 delays a second, and the harness reads them every second. */
const MAX_RECENT_DELAYS = 100;

/** The latest delays that one meter has seen. */
export class RecentDelays {
  readonly spans: TimeSpan[] = [];

  add(length: Ms, until: Ms = readHostTime()): void {
    if (length < MIN_HOST_DELAY_MS) return;
    this.spans.push({ from: until - length, until });
    if (this.spans.length > MAX_RECENT_DELAYS) this.spans.shift();
  }
}

/** All delays of one part of a trial. A delay that appears in several readings is kept once. */
export class DelayLog {
  readonly #part: HostDelaySource;
  readonly #byEnd = new Map<Ms, TimeSpan>();

  constructor(part: HostDelaySource) {
    this.#part = part;
  }

  add(reading: readonly TimeSpan[]): void {
    for (const span of reading) this.#byEnd.set(span.until, span);
  }

  /** Returns the delays in the time of a trial whose time 0 is `origin`. */
  listSince(origin: Ms): HostDelay[] {
    return [...this.#byEnd.values()]
      .filter(({ until }) => until > origin)
      .map(({ from, until }) => ({
        ...this.#part,
        from: Math.round(from - origin),
        until: Math.round(until - origin),
      }));
  }
}
