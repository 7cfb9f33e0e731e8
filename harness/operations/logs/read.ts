/**
 * Reads a system's log, and extracts its suspicions of peers, the node's own slow periods and any heartbeats.
 */

import type { Ms } from '../../base/model/cluster.ts';
import { quoteShellArgument } from '../../base/platform/quoting.ts';
import { sum } from '../../base/stats/arrays.ts';
import { rejectOrWarnUnparsedLines } from '../../base/unread.ts';
import { notUtf8Error, REPLACEMENT_CHARACTER } from '../../base/util/encoding.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { systems } from '../../catalogue/systems/index.ts';
import type { LoggedPeer, SystemLogEvent, SystemLogParser } from '../../catalogue/systems/logs/events.ts';
import type { SettingValues, System } from '../../catalogue/systems/model/define.ts';
import { detectSystemsInText, stripVariantFromName } from '../../catalogue/systems/settings/systems-in.ts';
import type { LogCalendar } from '../import/define.ts';
import { forEachLogLine, type LineFieldParser, type TextLogSource } from '../import/lines.ts';
import { LogTimestampParser, MAX_LOG_TIME_REGRESSION_MS } from '../import/log-clock.ts';
import { type TimeoutUpperBound, tightenTimeoutBound } from './bounds.ts';
import { flattenJsonLogExport } from './json-records.ts';
import { type LogRecognitionLevel, UnrecognizedLineTracker } from './leftovers.ts';

/** Everything that `readSystemLog` extracts from a system's log. */
export interface ParsedSystemLog {
  /** The events about peers in chronological order, timed from the first line of the log. */
  readonly events: readonly TimedPeerEvent[];
  /** The time from the first line of the log to the last. */
  readonly length: Ms;
  /** The times at which the logging node itself was slow. */
  readonly slow: readonly SlowNodeEvent[];
  /** The times at which another node took over from a peer. */
  readonly failovers: readonly Ms[];
  /** The times of the lines in which the logging node reports the loss of its own leadership. */
  readonly stepDowns: readonly Ms[];
  readonly failedProbes: number;
  /** The last value that the log states for each setting. */
  readonly inForce: SettingValues;
  /** Upper bounds on timeouts, inferred from how long they took to fire, keyed by setting. */
  readonly bounds: Readonly<Record<string, TimeoutUpperBound>>;
  /**
   * The first line that reports a suspicion. Its wording can identify the client library that wrote the log.
   */
  readonly firstSuspicion: string | undefined;
  /** A warning about lines that mention failures but that the parser did not recognise, if there are any. */
  readonly unread: string | undefined;
  /**
   * Whether the timestamps include dates. Without dates, a whole day that has no log line cannot be noticed,
   * and is missing from all times.
   */
  readonly hasDates: boolean;
  readonly calendar: LogCalendar;
}

/** A suspicion, a recovery or a late heartbeat of a peer, timed from the first line of the log. */
export type TimedPeerEvent = Extract<SystemLogEvent, { state: 'suspect' | 'trust' | 'late' }> & {
  readonly at: Ms;
};
/** A log entry in which the node reports that it was slow itself, timed from the first line of the log. */
export type SlowNodeEvent = Omit<Extract<SystemLogEvent, { state: 'slow' }>, 'state'> & { readonly at: Ms };

export interface LinePosition {
  readonly file: string;
  readonly line: number;
}

/** Receives the heartbeats found in a log. Times are milliseconds since 1970, in the log's time zone. */
interface HeartbeatSink {
  readonly count: number;
  /** Whether the log has a line for each heartbeat. */
  readonly areComplete: boolean;
  heard(peer: string, at: Ms, position: LinePosition): void;
  /** Signals that the next heartbeat is the first from a new process. */
  started(): void;
  /** Signals that lines are missing at this point of the log. */
  interrupted(): void;
}

interface ReadOptions {
  readonly heartbeats?: HeartbeatSink;
  /** Return a result even if unrecognised lines could change it. */
  readonly ignoreUnread?: boolean | undefined;
  /** The zone of the timestamps that have no offset. */
  readonly timeZone?: string | undefined;
}

/**
 * The event types that say what happened to a peer or to the node. A line that only states a setting gets a
 * warning if it also mentions a failure.
 */
const RECOGNIZING_STATES: ReadonlySet<SystemLogEvent['state']> = new Set([
  'suspect',
  'trust',
  'late',
  'named',
  'heartbeat',
  'started',
  'probe failed',
  'failover',
  'stepped down',
  'slow',
]);

/** Some systems log all their settings on one line, and any of them may log bytes that are no text. */
const LINE_READING = { maxLength: 16 * 1024 * 1024, decoding: 'lenient' } as const;

/** A node that resumes its failure detection logs the overdue suspicions within this time. A judgement call. */
const MAX_OVERDUE_DELAY_MS: Ms = 1000;

/**
 * Parses the log files of a system into events. Throws if the logs contain nothing usable.
 * @param logs the logs of one node, or of several nodes if the logs contain heartbeats
 */
export async function readSystemLog(
  system: System,
  logs: AsyncIterable<TextLogSource>,
  { heartbeats, ignoreUnread = false, timeZone }: ReadOptions = {},
): Promise<ParsedSystemLog> {
  const parser = system.log;
  if (!parser) throw await unsupportedLogError(system, logs);
  const clock = new LogTimestampParser(timeZone);
  const events: TimedPeerEvent[] = [];
  const slow: SlowNodeEvent[] = [];
  const inForce: Record<string, number> = {};
  const bounds: Record<string, TimeoutUpperBound> = {};
  const leftovers = new UnrecognizedLineTracker(
    parser,
    (line) => findSystemWithEvent([line], isSuspicion) !== undefined,
  );
  let firstSuspicion: string | undefined;
  const failovers: Ms[] = [];
  const stepDowns: Ms[] = [];
  let failedProbes = 0;
  const files: string[] = [];
  const heads: string[] = [];
  let first = Number.NaN;
  let last = Number.NaN;
  let resumedAt = Number.NEGATIVE_INFINITY;
  for (const log of await sortLogsByStart(logs)) {
    files.push(log.file);
    heads.push(...log.head);
    clock.recognize(log.head);
    let named: LoggedPeer = { peer: log.file };
    const handleEvent = (event: SystemLogEvent, fields: LineFieldParser): void => {
      if (event.state === 'in force') {
        inForce[event.setting] = event.value;
        return;
      }
      if (event.state === 'fired') {
        bounds[event.setting] = tightenTimeoutBound(bounds[event.setting], event.after, last);
        return;
      }
      if (Number.isNaN(last)) throw missingTimestampsError(fields.where);
      if (event.state === 'failover') {
        failovers.push(last - first);
        return;
      }
      if (event.state === 'stepped down') {
        stepDowns.push(last - first);
        leftovers.explain(last);
        return;
      }
      if (event.state === 'probe failed') {
        failedProbes++;
        return;
      }
      if (event.state === 'resumed') {
        resumedAt = last;
        return;
      }
      if (event.state === 'slow') {
        const { state: _, ...about } = event;
        slow.push({ ...about, at: last - first });
        return;
      }
      const peer = event.peer || named.peer;
      if (event.state === 'named') {
        const { state: _, ...loggedPeer } = event;
        named = loggedPeer;
      } else if (event.state === 'heartbeat')
        heartbeats?.heard(peer, last, { file: log.file, line: fields.line });
      else if (event.state === 'started') heartbeats?.started();
      else {
        // A timestamp in whole seconds can be up to 999 ms early, so a recovery gets the latest possible
        // time. That is conservative, because a longer suspicion is harder to avoid by tuning.
        const at = last - first + (event.state === 'trust' ? clock.precision - 1 : 0);
        if (!heartbeats?.count && at < (events.at(-1)?.at ?? 0) - MAX_LOG_TIME_REGRESSION_MS)
          throw outOfOrderError(fields.where);
        const timed = { ...event, ...(event.peer === '' && named), at };
        const hasJustResumed = Math.abs(last - resumedAt) <= MAX_OVERDUE_DELAY_MS;
        events.push(timed.state === 'suspect' && hasJustResumed ? { ...timed, isBelated: true } : timed);
      }
    };
    const handle = (line: string, fields: LineFieldParser): void => {
      // grep prints "--" between groups of lines that were not adjacent.
      if (line === '--') heartbeats?.interrupted();
      last = clock.read(line) ?? last;
      if (Number.isNaN(first)) first = last;
      const message = unwrapLogMessage(line);
      const lineEvents = parser.read(message);
      // Other lines may hold any bytes, but the time and the peer of an event must be read exactly.
      if (lineEvents.length > 0 && line.includes(REPLACEMENT_CHARACTER))
        throw notUtf8Error('log', fields.where);
      for (const event of lineEvents) handleEvent(event, fields);
      leftovers.trackLeader(message);
      if (!lineEvents.some(({ state }) => RECOGNIZING_STATES.has(state))) {
        leftovers.inspect({ file: log.file, line: fields.line, text: line, message, at: last });
        return;
      }
      // The suspicion text is checked too, because for some systems it is a line about the node's own
      // slowness, such as CockroachDB's "slow heartbeat took". Such a line yields no `suspect` event.
      if (lineEvents.some(isSuspicion) || leftovers.resemblesSuspicion(message)) {
        firstSuspicion ??= message;
        leftovers.explain(last);
      }
    };
    await forEachLogLine(log, handle, LINE_READING);
  }
  const isEmpty =
    [events, slow, failovers, stepDowns].every((list) => list.length === 0) &&
    !heartbeats?.count &&
    !failedProbes;
  const hasTimes = !Number.isNaN(last);
  if (isEmpty && !hasTimes && detectSystemsInText(heads.join('\n'), files.join(' ')).length > 0)
    throw settingsFileAsLogError(files);
  let recognized: LogRecognitionLevel = isEmpty ? 'nothing' : 'no suspicion';
  if (firstSuspicion !== undefined || stepDowns.length > 0 || heartbeats?.areComplete)
    recognized = 'evidence';
  const unused = leftovers.finish(recognized, system.title);
  const settle =
    suggestOtherSystem([...unused.lines.map(({ text }) => text), ...(isEmpty ? heads : [])], parser) ??
    `check that the log is from ${system.title} and that its log level includes “${parser.suspicion}”`;
  const unread = rejectOrWarnUnparsedLines({ ...unused, settle }, ignoreUnread);
  const acceptsUnreadLines = ignoreUnread && unread !== undefined;
  if (isEmpty && !(acceptsUnreadLines && hasTimes)) throw noSuspicionsError(files, heads, system);
  events.sort((a, b) => a.at - b.at);
  const length = Math.max(last - first, events.at(-1)?.at ?? 0);
  return {
    events,
    length,
    slow,
    failovers,
    stepDowns,
    failedProbes,
    inForce,
    bounds,
    firstSuspicion,
    unread,
    hasDates: clock.hasDates,
    calendar: clock,
  };
}

/**
 * Sorts log files by their first timestamp, because a glob such as `app.log*` lists the newest file first. If
 * the timestamps have no year, the order is unknown and is left as given.
 */
async function sortLogsByStart(logs: AsyncIterable<TextLogSource>): Promise<TextLogSource[]> {
  const datedLogs: { readonly log: TextLogSource; readonly start: Ms }[] = [];
  for await (const given of logs) {
    const log = await flattenJsonLogExport(given);
    const clock = new LogTimestampParser();
    clock.recognize(log.head);
    const times = log.head.map((line) => clock.read(line)).filter((at) => at !== undefined);
    const steps = times.map((at, i) => Math.sign(at - (times[i - 1] ?? at)));
    if (sum(steps) < Math.min(-1, -steps.filter((step) => step > 0).length)) throw newestFirstError(log);
    datedLogs.push({ log, start: (times[0] ?? Number.NaN) + clock.epoch });
  }
  if (datedLogs.every(({ start }) => Number.isFinite(start))) datedLogs.sort((a, b) => a.start - b.start);
  return datedLogs.map(({ log }) => log);
}

function newestFirstError({ file }: TextLogSource): FlatlineError {
  return new FlatlineError('invalid-file', 'this log is in reverse order (newest first)', {
    where: file,
    fix: `reverse it: tac ${quoteShellArgument(file)} > in-order.log`,
  });
}

/**
 * Matches a log line that is wrapped in a JSON record, as Docker, journald, log stores and some programs
 * write them.
 */
const JSON_RECORD = /^(?:\{.*"(?:log|line|@?message|textPayload|_raw)"\s*:\s*"|\["1\d{18}",)/i;
/** The keys under which a log store may nest the actual record. */
const ENVELOPE_KEYS = ['_source', 'result', 'jsonPayload'];

/**
 * Returns the message that the program logged, without the JSON record in which a log collector may have
 * wrapped it.
 */
export function unwrapLogMessage(line: string): string {
  if (!JSON_RECORD.test(line)) return line;
  try {
    const message = findRecordMessage(JSON.parse(line) as Readonly<Record<string, unknown>>);
    return typeof message === 'string' ? message.trimEnd() : line;
  } catch {
    return line;
  }
}

function findRecordMessage(record: Readonly<Record<string, unknown>>): unknown {
  const { log, line = log, MESSAGE = line, message = MESSAGE } = record;
  const { textPayload, _raw = textPayload, '@message': exportedMessage = _raw } = record;
  // KafkaJS logs the error and the member id in separate fields, so the whole record is kept.
  if (record['logger'] === 'kafkajs') return JSON.stringify(record);
  // Loki exports each entry as a pair of timestamp and line.
  if (Array.isArray(record)) return record[1];
  const inside = ENVELOPE_KEYS.map((name) => record[name]).find(
    (value) => typeof value === 'object' && value !== null,
  );
  return (
    message ?? exportedMessage ?? (inside && findRecordMessage(inside as Readonly<Record<string, unknown>>))
  );
}

async function unsupportedLogError(
  { title }: System,
  logs: AsyncIterable<TextLogSource>,
): Promise<FlatlineError> {
  const heads: string[] = [];
  for await (const { head } of logs) heads.push(...head);
  return new FlatlineError('unsupported', `flatline cannot read logs of ${title}`, {
    where: 'flag --system',
    fix: suggestOtherSystem(heads) ?? 'record heartbeats instead: flatline trace record --help',
  });
}

/**
 * How many more lines are scanned after the first line that identifies a system. This is enough to see
 * whether several systems write to the same log.
 */
const MAX_LINES_AFTER_FIRST_MATCH = 10_000;

/**
 * Returns the names of the systems whose patterns match lines of this log. If several variants of a system
 * match the same line, only the first variant is listed.
 * @param among the names of the systems to consider (default: all)
 */
export async function detectSystemsInLog(
  log: TextLogSource,
  among: readonly string[] = Object.keys(systems),
): Promise<string[]> {
  const readers = new Map(
    among.toReversed().flatMap((name) => (systems[name]!.log ? [[systems[name]!.log, name]] : [])),
  );
  const matchedSystems = new Set<string>();
  let linesLeft = MAX_LINES_AFTER_FIRST_MATCH;
  const handle = (line: string): void => {
    if (linesLeft === 0) return;
    if (matchedSystems.size > 0) linesLeft--;
    const message = unwrapLogMessage(line);
    const names = [...readers].flatMap(([reader, name]) =>
      reader.read(message).some(({ state }) => IDENTIFYING_STATES.has(state)) ? [name] : [],
    );
    const families = Map.groupBy(names.toReversed(), stripVariantFromName);
    for (const [first] of families.values()) matchedSystems.add(first!);
  };
  await forEachLogLine(await flattenJsonLogExport(log), handle, LINE_READING);
  return [...matchedSystems];
}

/**
 * The event types that identify which system wrote a log. Lines about settings or new connections do not,
 * because programs also log those about other systems that they use.
 */
const IDENTIFYING_STATES: ReadonlySet<SystemLogEvent['state']> = new Set([
  'suspect',
  'probe failed',
  'slow',
  'heartbeat',
  'failover',
  'stepped down',
]);

/** Returns the first system whose parser finds an event that satisfies `isRelevant` in any of the lines. */
function findSystemWithEvent(
  lines: readonly string[],
  isRelevant: (event: SystemLogEvent) => boolean,
): string | undefined {
  return Object.keys(systems).find((name) =>
    lines.some((line) => systems[name]!.log?.read(line).some(isRelevant)),
  );
}

function isSuspicion({ state }: SystemLogEvent): boolean {
  return state === 'suspect';
}

/**
 * Returns a hint to pass another `--system` if the lines look like that system's log.
 * @param given the parser in use. The lines that it recognises are ignored, so its own system is never
 * suggested.
 */
function suggestOtherSystem(lines: readonly string[], given?: SystemLogParser): string | undefined {
  const unread = lines.map(unwrapLogMessage).filter((line) => !given?.read(line).length);
  const other =
    findSystemWithEvent(unread, ({ state }) => IDENTIFYING_STATES.has(state)) ??
    findSystemWithEvent(unread, () => true);
  return other && `this looks like the log of another system: --system ${other}`;
}

function noSuspicionsError(
  files: readonly string[],
  heads: readonly string[],
  { title, log }: System,
): FlatlineError {
  return new FlatlineError('not-enough-data', `found no suspicions by ${title} in this log`, {
    where: files.join(', '),
    fix:
      suggestOtherSystem(heads, log) ??
      `check that the log is from this system and that its log level includes “${log!.suspicion}”. If the file lists heartbeats, import it: flatline trace import --help`,
  });
}

function settingsFileAsLogError(files: readonly string[]): FlatlineError {
  return new FlatlineError('invalid-file', 'this is a settings file, not a log', {
    where: files.join(', '),
    fix: 'write --settings before each settings file, as in --settings a.conf --settings b.yaml',
  });
}

function missingTimestampsError(where: string): FlatlineError {
  return new FlatlineError('invalid-file', 'cannot parse the timestamps in this log', {
    where,
    fix: 'use a log with timestamps such as 2026-12-01 08:00:00.123, for example from kubectl logs --timestamps',
  });
}

function outOfOrderError(where: string): FlatlineError {
  return new FlatlineError('invalid-file', 'this line is older than the previous line', {
    where,
    fix: 'pass the logs of a single node, oldest first',
  });
}
