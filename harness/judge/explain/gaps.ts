/** Time of which the recording of a watch knows nothing, and what the watch has told about it. */
import type { Ms } from '../../base/model.ts';
import { clockTime, gapsIn, type OneRecording } from '../../trace/one-recording.ts';
import type { Span } from '../../trace/timeline.ts';
import type { WatchEvent } from '../watch/peer.ts';

/** Events have whole milliseconds. */
export const SAME_TIME: Ms = 2;
/** So many events are shown. */
const MOST_TOLD = 6;

export interface Gap {
  /** `not recorded`: it ran for some of the time, such as with a full disk. */
  readonly why: 'off' | 'paused' | 'not recorded';
  readonly from: Ms;
  /** null: nothing was recorded after it. */
  readonly until: Ms | null;
  /** Whether it includes all of the time that was asked about. */
  readonly isAsked: boolean;
  /** The events nearest to that time, with `at` like other times here. */
  readonly told: readonly WatchEvent[];
}

/** @param next when the recording goes on after its end, which is a gap too */
export function gapsByClock(recording: OneRecording, next?: Ms): Span[] {
  const { clock, end } = recording;
  const gaps = gapsIn(recording).map(({ from, until }) => ({
    from: clockTime(clock, from),
    until: clockTime(clock, until),
  }));
  // where the clock was set back, it showed both
  const both = gaps.map(({ from, until }) =>
    until < from
      ? [
          { from, until: from },
          { from: until, until },
        ]
      : { from, until },
  );
  return [...both.flat(), ...(next === undefined ? [] : [{ from: clockTime(clock, end), until: next }])];
}

/** With a heartbeat of the same process, as far as anybody knows. */
export function endsSuspicion({ what }: WatchEvent): boolean {
  return what === 'false positive' || what === 'came back';
}

/** Whether the recording lacks some of the silence that an event tells of. */
export function reachesInto({ at, silence }: WatchEvent, { from, until }: Span): boolean {
  return at > from + SAME_TIME && at - silence <= until + SAME_TIME;
}

/** How the notes about a full disk or a clock change begin: as `WatchSession` writes them, and as flatline 0.3.0 and earlier did. */
const ABOUT_RECORDING: readonly string[] = [
  'stopped recording',
  'resumed recording',
  'detected that the system clock ',
  'records ',
  'the clock ',
];

/** A note that says nothing about the recording, such as the last words of a watch that ends. */
function isAside({ what, text = '' }: WatchEvent): boolean {
  return what === 'note' && !ABOUT_RECORDING.some((start) => text.startsWith(start));
}

interface Question {
  readonly peer: string | undefined;
  /** The time that was asked about. */
  readonly asked: Span | undefined;
  /** The silence that is explained. */
  readonly silence: Span | undefined;
  /** When the recording goes on after its end. */
  readonly next: Ms;
}

/** The one that matters to the answer. All times count from the start of this recording. */
export function gapFor(
  recording: OneRecording,
  told: readonly WatchEvent[],
  { peer, asked, silence, next }: Question,
): Gap | undefined {
  const events = told.map((one) => ({ ...one, at: one.at - recording.about.startedAt! }));
  const own = events.filter((one) => peer === undefined || one.peer === peer || one.what === 'note');
  const overlaps = (a: Span, b: Span | undefined): boolean =>
    b !== undefined && a.from < b.until && b.from < a.until;
  const includes = ({ from, until }: Span): boolean =>
    asked !== undefined && from <= asked.from && asked.until <= until;
  const gaps = gapsByClock(recording, next);
  const inner = gaps.slice(0, -1).sort((a, b) => b.until - b.from - (a.until - a.from));
  // without a silence to explain, one that the watch has told of may have begun in a gap
  const returns = silence
    ? []
    : own.filter(
        (one) => endsSuspicion(one) && overlaps({ from: one.at - one.silence, until: one.at + 1 }, asked),
      );
  const gap =
    gaps.find(includes) ??
    inner.find((one) => overlaps(one, asked)) ??
    inner.find((one) => overlaps(one, silence)) ??
    gaps.find((one) => returns.some((event) => reachesInto(event, one)));
  if (!gap) {
    const pauses = recording.pauses.map(({ from, until }) => {
      const by = clockTime(recording.clock, from) - from;
      return { from: from + by, until: until + by };
    });
    const pause = pauses.find(includes);
    return pause && { why: 'paused', ...pause, isAsked: true, told: [] };
  }
  const isWithin = ({ at, what }: WatchEvent): boolean =>
    what === 'note'
      ? at >= gap.from - SAME_TIME && at <= gap.until + SAME_TIME
      : at > gap.from + SAME_TIME && at < gap.until - SAME_TIME;
  const away = ({ at }: WatchEvent): Ms => Math.max(0, (asked ?? gap).from - at, at - (asked ?? gap).until);
  return {
    why: events.some((one) => isWithin(one) && !isAside(one)) ? 'not recorded' : 'off',
    from: gap.from,
    until: Number.isFinite(gap.until) ? gap.until : null,
    isAsked: includes(gap),
    told: own
      .filter((one) => (isWithin(one) && !isAside(one)) || returns.includes(one))
      .sort((a, b) => away(a) - away(b))
      .slice(0, MOST_TOLD)
      .sort((a, b) => a.at - b.at),
  };
}
