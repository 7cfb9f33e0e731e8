/** Explains an event in a trace that does not come from a run, such as a trace from `flatline watch`. */
import type { Ms } from '../../base/model/cluster.ts';
import { findMax, sum } from '../../base/stats/arrays.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { formatDuration } from '../../base/util/format-time.ts';
import { formatIsoInTimeZone } from '../../base/util/units.ts';
import { mergeWatchTrace, toWallClockTime } from '../../trace/one-recording.ts';
import type { TimeSpan } from '../../trace/timeline.ts';
import {
  buildExplanationHeader,
  DataVolumeCounter,
  type EventSelectionOptions,
  type Explanation,
  explainEvent,
  findEventInTracePart,
  requireKnownPeer,
  type SearchableTracePart,
  type TraceFileInfo,
} from './explain.ts';
import { findRelevantUnrecordedPeriod, type UnrecordedPeriod } from './gaps.ts';
import { isLocalTimeText, parseAtFlag } from './instant.ts';
import {
  MAX_HEARTBEATS_PER_PERIOD,
  type MultiFileTraceSource,
  splitIntoPeriods,
  type TracePeriod,
} from './period.ts';
import type { EventSearch, EventToExplain } from './search.ts';
import type { ExplainedConfiguration } from './settings.ts';

/**
 * The largest distance between the time in `--at` and an event that is still explained. The value is a
 * judgement call: a larger value forgives a less exact time, but may pick an unrelated event.
 */
const MAX_EVENT_DISTANCE_MS: Ms = 60_000;
/**
 * A heartbeat is a near miss if it used more than this fraction of the time between its expected arrival and
 * the deadline. `flatline watch` uses the same definition.
 */
const NEAR_MISS_FRACTION = 0.5;

interface InUse {
  readonly setting: ExplainedConfiguration;
  readonly interval: Ms;
}

interface PeriodEvent<Event extends EventToExplain = EventToExplain> extends InUse {
  readonly period: TracePeriod;
  readonly event: Event;
}

interface Recording extends MultiFileTraceSource {
  /** Returns the configuration to explain for this file of the trace. */
  inUse(part: TraceFileInfo): Promise<InUse>;
}

type Answer = Omit<Explanation, 'recording'>;

/** Searches the periods of a trace for the requested event, and explains it. */
export async function explainTraceEvent(
  recording: Recording,
  selection: EventSelectionOptions,
): Promise<Answer> {
  const { parts, inUse } = recording;
  const { peer, at } = selection;
  const tally = new DataVolumeCounter();
  const periods = splitIntoPeriods(recording);
  const span = at === undefined ? undefined : parseRequestedSpan(recording, periods, selection);
  const ordered = orderForSearch(periods, span);
  const asked = span && findGapInPeriod(recording, ordered[0]!, peer, span);
  const explainFound = (found: PeriodEvent, evaluatedPeriods: readonly TracePeriod[]): Answer => {
    const { period, event, setting, interval } = found;
    const chapter = period.chapter(interval);
    const answer = explainEvent(
      { event, chapter },
      chaptersAround(period, evaluatedPeriods, interval),
      setting,
      interval,
    );
    const gap = findGapInPeriod(recording, period, peer, span, event);
    return { ...answer, ...(gap && { gap }) };
  };
  let best: PeriodEvent<NonNullable<EventSearch['closest']>> | undefined;
  let nearest: PeriodEvent | undefined;
  const seen = new Set<number | undefined>();
  for (const period of ordered) {
    if (span && nearest && period.distance(span) > nearest.event.away) break;
    const current = await inUse(period.part);
    const wanted = { peer, at: span && shiftSpan(span, -period.offset) };
    // The periods of a short trace all load the same heartbeats, which must be counted only once.
    const periodTally = seen.has(period.startedAt) ? new DataVolumeCounter() : tally;
    seen.add(period.startedAt);
    const { found, closest } = findEventInTracePart(
      period.chapter(current.interval),
      current.setting,
      wanted,
      periodTally,
    );
    if (found?.away === 0) return explainFound({ ...current, period, event: found }, periods);
    if (closest && closest.used > (best?.event.used ?? 0)) best = { ...current, period, event: closest };
    if (found && found.away < (nearest?.event.away ?? Number.POSITIVE_INFINITY))
      nearest = { ...current, period, event: found };
  }
  requireKnownPeer(peer, tally);
  const { basis } = tally;
  const { startedAt } = parts[0]!.about;
  const gap = asked && shiftGap(asked, ordered[0]!.offset);
  if (gap?.isAsked && gap.why === 'off' && span!.from > gap.from + MAX_EVENT_DISTANCE_MS) {
    const from = formatTraceTime(gap.from, startedAt, selection);
    const until = formatTraceTime(gap.until ?? gap.from, startedAt, selection);
    throw notRecordedError(selection, `the watch was off from ${from} to ${until}`);
  }
  // If the requested time was not recorded, do not present another event in its place.
  const isUnknown = gap?.isAsked || gap?.told.some(({ what }) => what !== 'note');
  if (at === undefined && best) return { ...explainFound(best, []), basis };
  if (at !== undefined && !isUnknown && best && isNearMiss(best))
    return { ...explainFound(best, []), basis, nothing: { at } };
  if (!isUnknown && nearest && nearest.event.away <= MAX_EVENT_DISTANCE_MS)
    return explainFound(nearest, periods);
  return {
    ...buildExplanationHeader((nearest ?? (await inUse(parts.at(-1)!))).setting),
    ...(startedAt !== undefined && { startedAt }),
    ...(gap && { gap }),
    outcomes: [],
    basis,
    ...(at !== undefined && {
      nothing: { at, ...(peer !== undefined && { peer }), ...(nearest && { nearest: locateEvent(nearest) }) },
    }),
  };
}

/**
 * Finds the unrecorded time that affects the explanation. Times in the result count from the start of the
 * first file that was loaded for the period.
 * @param span The requested time, relative to the start of the whole trace.
 */
function findGapInPeriod(
  { told = [] }: Recording,
  { recording, offset, span: periodSpan }: TracePeriod,
  peer: string | undefined,
  span: TimeSpan | undefined,
  event?: EventToExplain,
): UnrecordedPeriod | undefined {
  if (!recording) return undefined;
  const silence = event && {
    from: event.story.time(event.story.at[event.row]!),
    until: event.story.time(event.story.at[event.row + 1] ?? event.from),
  };
  return findRelevantUnrecordedPeriod(recording, told, {
    peer: event?.story.link.from ?? peer,
    asked: span && shiftSpan(span, -offset),
    silence,
    next: periodSpan.until - offset,
  });
}

function shiftSpan({ from, until }: TimeSpan, offsetMs: Ms): TimeSpan {
  return { from: from + offsetMs, until: until + offsetMs };
}

function shiftGap(gap: UnrecordedPeriod, offsetMs: Ms): UnrecordedPeriod {
  const told = gap.told.map((event) => ({ ...event, at: event.at + offsetMs }));
  return { ...gap, from: gap.from + offsetMs, until: gap.until === null ? null : gap.until + offsetMs, told };
}

function isNearMiss({ event: { story, judged, row, from }, interval }: PeriodEvent): boolean {
  const due = story.at[row]! + interval;
  return from - due > NEAR_MISS_FRACTION * Math.max(0, judged.deadlines[row]! - due);
}

/** Returns the kind, peer and time of an event. The time is relative to the start of the whole trace. */
function locateEvent({ period, event: { kind, story, from } }: PeriodEvent) {
  return { kind, peer: story.link.from, at: period.offset + story.time(from) };
}

/**
 * Orders periods for the search: closest to the requested time first, or newest first if no time was given.
 */
function orderForSearch(periods: readonly TracePeriod[], span: TimeSpan | undefined): readonly TracePeriod[] {
  const newest = periods.toReversed();
  return span ? newest.sort((a, b) => a.distance(span) - b.distance(span)) : newest;
}

/**
 * Parses `--at` into a span relative to the start of the trace. Throws if the span lies outside the trace.
 */
function parseRequestedSpan(
  { parts, told, read }: Recording,
  periods: readonly TracePeriod[],
  selection: EventSelectionOptions,
): TimeSpan {
  const { startedAt } = parts[0]!.about;
  const lastTold = told?.at(-1) && told.at(-1)!.at - startedAt!;
  const newest = periods.at(-1)!;
  // Read only the newest file: loading a whole period is slow, and the time may be in another period.
  const trace = newest.offset > 0 && newest.part.about.watched ? read([newest.part]) : undefined;
  const last = trace
    ? { recording: mergeWatchTrace(trace), trace, offset: trace.about.startedAt! - startedAt! }
    : newest;
  const end = Math.max(findEndTime(last), lastTold ?? 0);
  // If the clock was set back, a later file can have an earlier start time.
  const start = parts.reduce(
    (least, { began }) => Math.min(least, (began ?? 0) - (began ? startedAt! : 0)),
    0,
  );
  const span = parseAtFlag(selection.at!, startedAt, end + MAX_EVENT_DISTANCE_MS, selection.timeZone);
  const period = periods.findLast(({ span: periodSpan }) => periodSpan.from <= span.until)!;
  // Unrecorded periods inside a trace from `flatline watch` are reported separately, so only the end of the
  // whole trace matters.
  const ownEnd = period.part.about.watched ? end : findEndTime(period);
  if (span.until >= start && span.from <= ownEnd + MAX_EVENT_DISTANCE_MS) return span;
  const from = formatTraceTime(start, startedAt, selection);
  const until = formatTraceTime(end, startedAt, selection);
  throw notRecordedError(selection, `the trace covers ${from} to ${until}`);
}

/** Returns the latest clock time in a period, relative to the start of the whole trace. */
function findEndTime({ recording, trace, offset }: Pick<TracePeriod, 'recording' | 'trace' | 'offset'>): Ms {
  if (recording)
    return (
      offset + findMax([0, ...recording.listened.map(({ until }) => toWallClockTime(recording.clock, until))])
    );
  const lengths = (trace?.trials ?? []).map(({ observations }) =>
    findMax([0, ...observations.map(({ until }) => until)]),
  );
  return sum([offset, ...lengths]);
}

function notRecordedError({ at, timeZone = 'UTC' }: EventSelectionOptions, why: string): FlatlineError {
  return new FlatlineError(
    'invalid-value',
    `nothing was recorded at ${at}${isLocalTimeText(at!) ? ` ${timeZone}` : ''}`,
    {
      where: 'flag --at',
      fix: `${why}; omit --at to see the last event`,
    },
  );
}

function formatTraceTime(
  time: Ms,
  startedAt: number | undefined,
  { timeZone }: EventSelectionOptions,
): string {
  if (startedAt === undefined) return formatDuration(Math.floor(time));
  return `${formatIsoInTimeZone(timeZone ?? 'UTC', startedAt + time).slice(0, 19)}${timeZone === undefined ? 'Z' : ''}`;
}

/**
 * Yields the parts of the trace on which alternative configurations are evaluated, starting with the period
 * that contains the event. A trace from `flatline watch` yields only that period. Other traces continue with
 * the earlier and then the later periods, up to `MAX_HEARTBEATS_PER_PERIOD`.
 */
function* chaptersAround(
  period: TracePeriod,
  periods: readonly TracePeriod[],
  interval: Ms,
): Generator<SearchableTracePart> {
  const index = periods.indexOf(period);
  if (index < 0) return;
  const others = period.part.about.watched
    ? []
    : [...periods.slice(0, index).reverse(), ...periods.slice(index + 1)];
  let heartbeats = 0;
  for (const evaluated of [period, ...others]) {
    if (heartbeats > MAX_HEARTBEATS_PER_PERIOD) return;
    yield evaluated.chapter(interval);
    heartbeats += evaluated.part.heard;
  }
}
