/** A recording in periods that fit into memory, each with one setting in use. Most recordings are one period. */
import { isDeepStrictEqual } from 'node:util';
import type { Ms } from '../../base/model.ts';
import { sumBy } from '../../base/stats/arrays.ts';
import { type OneRecording, oneRecording } from '../../trace/one-recording.ts';
import { type Span, total } from '../../trace/timeline.ts';
import type { Trace } from '../../trace/trace.ts';
import type { WatchEvent } from '../watch/peer.ts';
import type { Chapter, TracePart } from './explain.ts';
import { storiesIn } from './stories.ts';
import { watchedStories } from './watched-stories.ts';

/** So many heartbeats are read at once: a week of a hundred senders. */
export const MOST_HEARTBEATS = 60_000_000;
/** Of them, so many before and after a period show what detectors had learned, and how its last silences ended. */
const MARGIN = 10_000_000;

export interface RecordingSource {
  /** In order. */
  readonly parts: readonly TracePart[];
  /** What a watch has told so far. Its last heartbeats may not be saved yet. */
  readonly told?: readonly WatchEvent[] | undefined;
  /** Parts that follow one another, as one trace. Undefined if they are damaged and there are others. */
  read(parts: readonly TracePart[]): Trace | undefined;
  /** Whether each part is explained with the setting that its watch was told. */
  readonly isAsWatched: boolean;
}

/** Positions in the parts. */
interface Range {
  readonly first: number;
  readonly last: number;
}

interface Read {
  readonly trace: Trace | undefined;
  /** Of a watch. */
  readonly recording?: OneRecording;
}

export class Period {
  /** Its newest one. */
  readonly part: TracePart;
  /** Since the start of the recording, until the next one begins. */
  readonly span: Span;
  readonly #source: RecordingSource;
  readonly #range: Range;
  readonly #read: (range: Range) => Read;

  constructor(source: RecordingSource, own: Range, read: (range: Range) => Read) {
    const { parts } = source;
    const since = (part: TracePart): Ms => (part.began ?? 0) - (parts[0]!.about.startedAt ?? 0);
    const next = parts[own.last + 1];
    this.part = parts[own.last]!;
    this.span = {
      from: own.first === 0 ? Number.NEGATIVE_INFINITY : since(parts[own.first]!),
      until: next ? since(next) : Number.POSITIVE_INFINITY,
    };
    this.#source = source;
    this.#range = withMargins(parts, own);
    this.#read = read;
  }

  /** Time 0 of its chapter, in ms since 1970. */
  get startedAt(): number | undefined {
    return this.#source.parts[this.#range.first]!.about.startedAt;
  }

  /** The same since the start of the recording. */
  get offset(): Ms {
    return (this.startedAt ?? 0) - (this.#source.parts[0]!.about.startedAt ?? 0);
  }

  get trace(): Trace | undefined {
    return this.#read(this.#range).trace;
  }

  /** Of a watch, with the margins. */
  get recording(): OneRecording | undefined {
    return this.#read(this.#range).recording;
  }

  /** Zero within it. */
  distance({ from, until }: Span): Ms {
    return Math.max(0, this.span.from - until, from - this.span.until);
  }

  chapter(interval: Ms): Chapter {
    const { startedAt, offset, span, part } = this;
    const { parts, told, isAsWatched } = this.#source;
    const own = { from: span.from - offset, until: span.until - offset };
    const isNewest = this.#range.last === parts.length - 1;
    const read = (): Read => this.#read(this.#range);
    const { recording } = read();
    return {
      startedAt,
      ...(recording && { own, length: total(recording.listened) }),
      stories() {
        const { trace, recording } = read();
        if (!recording) return trace ? storiesIn(trace, part.path, interval) : [];
        const watched = isAsWatched ? own : undefined;
        return watchedStories(recording, part.path, interval, told && { events: told, isNewest, watched });
      },
    };
  }
}

/** In order. Only the heartbeats of one are in memory. */
export function periodsOf(source: RecordingSource): Period[] {
  const { parts, isAsWatched } = source;
  let latest: { readonly range: Range; readonly read: Read } | undefined;
  const read = (range: Range): Read => {
    if (isDeepStrictEqual(latest?.range, range)) return latest!.read;
    latest = undefined;
    const trace = source.read(parts.slice(range.first, range.last + 1));
    latest = { range, read: { trace, ...(trace?.about.watched && { recording: oneRecording(trace) }) } };
    return latest.read;
  };
  const all = sumBy(parts, ({ heard }) => heard);
  const most = all > MOST_HEARTBEATS ? MOST_HEARTBEATS - 2 * MARGIN : all;
  const periods: Period[] = [];
  for (let last = parts.length - 1; last >= 0; ) {
    let first = last;
    let heard = parts[last]!.heard;
    for (; first > 0 && goesOn(parts, first); first--) {
      heard += parts[first - 1]!.heard;
      const isSame = isDeepStrictEqual(parts[first - 1]!.about.setting, parts[last]!.about.setting);
      if (heard > most || (isAsWatched && !isSame)) break;
    }
    periods.push(new Period(source, { first, last }, read));
    last = first - 1;
  }
  return periods.reverse();
}

/** Whether a part and the one before it are one recording. */
function goesOn(parts: readonly TracePart[], place: number): boolean {
  const before = parts[place - 1]?.about;
  const after = parts[place]?.about;
  return before?.watched === true && after?.watched === true && before.interval === after.interval;
}

/** A margin after it, and then as much as fits: first before it. */
function withMargins(parts: readonly TracePart[], own: Range): Range {
  let { first, last } = own;
  let heard = sumBy(parts.slice(first, last + 1), (part) => part.heard);
  const fits = (place: number, most: number): boolean =>
    place === own.first - 1 || place === own.last + 1 || heard + parts[place]!.heard <= most;
  const later = (most: number): void => {
    while (goesOn(parts, last + 1) && fits(last + 1, most)) heard += parts[++last]!.heard;
  };
  later(heard + MARGIN);
  while (goesOn(parts, first) && fits(first - 1, MOST_HEARTBEATS)) heard += parts[--first]!.heard;
  later(MOST_HEARTBEATS);
  return { first, last };
}
