/** Explains an event in the recording of a watch, or in any other recording from elsewhere. */
import type { Ms } from '../../base/model.ts';
import { greatest, sum } from '../../base/stats/arrays.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { formatDuration } from '../../base/util/format-time.ts';
import { writtenIn } from '../../base/util/units.ts';
import { clockTime, oneRecording } from '../../trace/one-recording.ts';
import type { Span } from '../../trace/timeline.ts';
import {
  aboutSetting,
  BasisTally,
  type Chapter,
  type Explanation,
  explainEvent,
  findIn,
  type NamedEvent,
  requirePeer,
  type TracePart,
} from './explain.ts';
import { type Gap, gapFor } from './gaps.ts';
import { isOnClock, readInstant } from './instant.ts';
import { MOST_HEARTBEATS, type Period, periodsOf, type RecordingSource } from './period.ts';
import type { FoundEvent, Search } from './search.ts';
import type { ExplainedSetting } from './settings.ts';

/** People mean an event by a time that is so close to it. */
const CLOSE: Ms = 60_000;
/** As in a watch: a heartbeat that came when more than so much of the time from when it was due to the deadline was gone. */
const NEAR_MISS = 0.5;

interface InUse {
  readonly setting: ExplainedSetting;
  readonly interval: Ms;
}

interface PeriodEvent<Event extends FoundEvent = FoundEvent> extends InUse {
  readonly period: Period;
  readonly event: Event;
}

interface Recording extends RecordingSource {
  /** The setting to explain in this part. */
  inUse(part: TracePart): Promise<InUse>;
}

type Answer = Omit<Explanation, 'recording'>;

export async function explainPeriods(recording: Recording, named: NamedEvent): Promise<Answer> {
  const { parts, inUse } = recording;
  const { peer, at } = named;
  const tally = new BasisTally();
  const periods = periodsOf(recording);
  const span = at === undefined ? undefined : recordedSpan(recording, periods, named);
  const ordered = inOrder(periods, span);
  const asked = span && gapIn(recording, ordered[0]!, peer, span);
  const explained = (found: PeriodEvent, all: readonly Period[]): Answer => {
    const { period, event, setting, interval } = found;
    const chapter = period.chapter(interval);
    const answer = explainEvent({ event, chapter }, around(period, all, interval), setting, interval);
    const gap = gapIn(recording, period, peer, span, event);
    return { ...answer, ...(gap && { gap }) };
  };
  let best: PeriodEvent<NonNullable<Search['closest']>> | undefined;
  let nearest: PeriodEvent | undefined;
  const seen = new Set<number | undefined>();
  for (const period of ordered) {
    if (span && nearest && period.distance(span) > nearest.event.away) break;
    const own = await inUse(period.part);
    const wanted = { peer, at: span && moved(span, -period.offset) };
    // periods of a short recording have the same heartbeats
    const counted = seen.has(period.startedAt) ? new BasisTally() : tally;
    seen.add(period.startedAt);
    const { found, closest } = findIn(period.chapter(own.interval), own.setting, wanted, counted);
    if (found?.away === 0) return explained({ ...own, period, event: found }, periods);
    if (closest && closest.used > (best?.event.used ?? 0)) best = { ...own, period, event: closest };
    if (found && found.away < (nearest?.event.away ?? Number.POSITIVE_INFINITY))
      nearest = { ...own, period, event: found };
  }
  requirePeer(peer, tally);
  const { basis } = tally;
  const { startedAt } = parts[0]!.about;
  const gap = asked && movedGap(asked, ordered[0]!.offset);
  if (gap?.isAsked && gap.why === 'off' && span!.from > gap.from + CLOSE) {
    const [from, until] = [gap.from, gap.until ?? gap.from].map((time) => written(time, startedAt, named));
    throw notRecorded(named, `the watch was off from ${from} to ${until}`);
  }
  // no other event stands for what nobody has recorded
  const isUnknown = gap?.isAsked || gap?.told.some(({ what }) => what !== 'note');
  if (at === undefined && best) return { ...explained(best, []), basis };
  if (at !== undefined && !isUnknown && best && isNearMiss(best))
    return { ...explained(best, []), basis, nothing: { at } };
  if (!isUnknown && nearest && nearest.event.away <= CLOSE) return explained(nearest, periods);
  return {
    ...aboutSetting((nearest ?? (await inUse(parts.at(-1)!))).setting),
    ...(startedAt !== undefined && { startedAt }),
    ...(gap && { gap }),
    outcomes: [],
    basis,
    ...(at !== undefined && {
      nothing: { at, ...(peer !== undefined && { peer }), ...(nearest && { nearest: placeOf(nearest) }) },
    }),
  };
}

/** With times as in the chapter of the period. @param span since the start of the recording */
function gapIn(
  { told = [] }: Recording,
  { recording, offset, span: own }: Period,
  peer: string | undefined,
  span: Span | undefined,
  event?: FoundEvent,
): Gap | undefined {
  if (!recording) return undefined;
  const silence = event && {
    from: event.story.time(event.story.at[event.row]!),
    until: event.story.time(event.story.at[event.row + 1] ?? event.from),
  };
  return gapFor(recording, told, {
    peer: event?.story.link.from ?? peer,
    asked: span && moved(span, -offset),
    silence,
    next: own.until - offset,
  });
}

function moved({ from, until }: Span, by: Ms): Span {
  return { from: from + by, until: until + by };
}

function movedGap(gap: Gap, by: Ms): Gap {
  const told = gap.told.map((event) => ({ ...event, at: event.at + by }));
  return { ...gap, from: gap.from + by, until: gap.until === null ? null : gap.until + by, told };
}

function isNearMiss({ event: { story, judged, row, from }, interval }: PeriodEvent): boolean {
  const due = story.at[row]! + interval;
  return from - due > NEAR_MISS * Math.max(0, judged.deadlines[row]! - due);
}

/** Since the start of the recording. */
function placeOf({ period, event: { kind, story, from } }: PeriodEvent) {
  return { kind, peer: story.link.from, at: period.offset + story.time(from) };
}

/** The newest first, or the closest. */
function inOrder(periods: readonly Period[], span: Span | undefined): readonly Period[] {
  const newest = periods.toReversed();
  return span ? newest.sort((a, b) => a.distance(span) - b.distance(span)) : newest;
}

/** Since the start of the recording. Throws if it is before that, or after its end. */
function recordedSpan({ parts, told, read }: Recording, periods: readonly Period[], named: NamedEvent): Span {
  const { startedAt } = parts[0]!.about;
  const lastTold = told?.at(-1) && told.at(-1)!.at - startedAt!;
  const newest = periods.at(-1)!;
  // reading all of a period takes long, and the time may be in another one
  const trace = newest.offset > 0 && newest.part.about.watched ? read([newest.part]) : undefined;
  const last = trace
    ? { recording: oneRecording(trace), trace, offset: trace.about.startedAt! - startedAt! }
    : newest;
  const end = Math.max(endOf(last), lastTold ?? 0);
  // if the clock was set back, a later part is earlier
  const start = parts.reduce(
    (least, { began }) => Math.min(least, (began ?? 0) - (began ? startedAt! : 0)),
    0,
  );
  const span = readInstant(named.at!, startedAt, end + CLOSE, named.timeZone);
  const period = periods.findLast(({ span: own }) => own.from <= span.until)!;
  // a watch knows its gaps
  const ownEnd = period.part.about.watched ? end : endOf(period);
  if (span.until >= start && span.from <= ownEnd + CLOSE) return span;
  const [from, until] = [start, end].map((time) => written(time, startedAt, named));
  throw notRecorded(named, `the trace covers ${from} to ${until}`);
}

/** The latest time that the clock showed, since the start of the recording. */
function endOf({ recording, trace, offset }: Pick<Period, 'recording' | 'trace' | 'offset'>): Ms {
  if (recording)
    return (
      offset + greatest([0, ...recording.listened.map(({ until }) => clockTime(recording.clock, until))])
    );
  const lengths = (trace?.trials ?? []).map(({ observations }) =>
    greatest([0, ...observations.map(({ until }) => until)]),
  );
  return sum([offset, ...lengths]);
}

function notRecorded({ at, timeZone = 'UTC' }: NamedEvent, why: string): FlatlineError {
  return new FlatlineError(
    'invalid-value',
    `nothing was recorded at ${at}${isOnClock(at!) ? ` ${timeZone}` : ''}`,
    {
      where: 'flag --at',
      fix: `${why}; omit --at to see the last event`,
    },
  );
}

function written(time: Ms, startedAt: number | undefined, { timeZone }: NamedEvent): string {
  if (startedAt === undefined) return formatDuration(Math.floor(time));
  return `${writtenIn(timeZone ?? 'UTC', startedAt + time).slice(0, 19)}${timeZone === undefined ? 'Z' : ''}`;
}

/** What the price of other settings rests on. The period of a watch has its margins; of other recordings, those before it follow, then those after it. */
function* around(period: Period, periods: readonly Period[], interval: Ms): Generator<Chapter> {
  const place = periods.indexOf(period);
  if (place < 0) return;
  const others = period.part.about.watched
    ? []
    : [...periods.slice(0, place).reverse(), ...periods.slice(place + 1)];
  let heartbeats = 0;
  for (const one of [period, ...others]) {
    if (heartbeats > MOST_HEARTBEATS) return;
    yield one.chapter(interval);
    heartbeats += one.part.heard;
  }
}
