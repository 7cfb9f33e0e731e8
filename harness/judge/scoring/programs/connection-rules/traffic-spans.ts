/** When the application sent messages in a trial, which leaves the other parts of the trial to be judged. */
import { countSentMessages, getSendingNode } from '../../../../base/effects.ts';
import type { Ms } from '../../../../base/model/cluster.ts';
import type { FaultEffect } from '../../../../base/model/fault.ts';
import { sumBy } from '../../../../base/stats/arrays.ts';
import type { TimeSpan } from '../../../../trace/timeline.ts';

/** Requests that were held up may still be waiting for this many promises. A judgement call. */
export const BACKLOG_PROMISES = 5;
/** On a healthy link, the last request has its answer within this time. A judgement call. */
const MAX_ANSWER_TIME_MS: Ms = 1000;

interface SendingSpan extends TimeSpan {
  readonly messages: number;
}

export class TrafficSpans {
  readonly #spans: readonly SendingSpan[];
  readonly #backlog: Ms;

  /** @param injected the faults of a trial in the order of their start, of which only `traffic` counts */
  constructor(injected: readonly (TimeSpan & { readonly effect: FaultEffect })[], promise: Ms) {
    this.#backlog = BACKLOG_PROMISES * promise;
    this.#spans = injected.flatMap(({ effect, from, until }) => {
      if (getSendingNode(effect) === undefined) return [];
      return { from, until, messages: countSentMessages(effect, until - from) };
    });
  }

  /** The start of the first traffic, or Infinity. */
  get firstAt(): Ms {
    return this.#spans[0]?.from ?? Infinity;
  }

  /** The end of the last traffic, or -Infinity. */
  get lastAt(): Ms {
    return Math.max(...this.#spans.map(({ until }) => until));
  }

  /** The times of the traffic, each with its backlog. */
  get busySpans(): TimeSpan[] {
    return this.#spans.map(({ from, until }) => ({ from, until: until + this.#backlog }));
  }

  /** Whether neither traffic nor its backlog touches a time, or the span from it to `until`. */
  isIdle(from: Ms, until: Ms = from): boolean {
    return this.#spans.every((span) => until < span.from || from >= span.until + this.#backlog);
  }

  /** Whether requests may be waiting for their answers at a time. Only traffic that met a fault has a backlog. */
  mayAwaitAnswers(time: Ms, faults: readonly TimeSpan[]): boolean {
    return this.#spans.some(({ from, until }) => {
      const answeredBy = until + MAX_ANSWER_TIME_MS;
      const metFault = faults.some((fault) => fault.from <= answeredBy && fault.until >= from);
      return from <= time && time < (metFault ? until + this.#backlog : answeredBy);
    });
  }

  /** Whether all traffic had its answers by a time. */
  isOverBy(time: Ms): boolean {
    return this.lastAt + MAX_ANSWER_TIME_MS < time;
  }

  /** Counts the messages of all traffic that has begun by a time. */
  countMessages(time: Ms): number {
    const begun = this.#spans.filter(({ from }) => from <= time);
    return sumBy(begun, ({ messages }) => messages);
  }

  /** Returns the longest part of a span without traffic or its backlog. It is empty if there is none. */
  findLongestIdleSpan({ from, until }: TimeSpan): TimeSpan {
    let longest: TimeSpan = { from, until: from };
    let idleFrom = from;
    for (const span of [...this.#spans, { from: Infinity, until: Infinity }]) {
      // A count at the very start of the traffic may already include a burst.
      const idleUntil = Math.min(span.from - 1, until);
      if (idleUntil - idleFrom > longest.until - longest.from) longest = { from: idleFrom, until: idleUntil };
      idleFrom = Math.max(idleFrom, span.until + this.#backlog);
    }
    return longest;
  }
}
