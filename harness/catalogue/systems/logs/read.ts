/** Reads what a system wrote into its log: about its peers, about itself, and perhaps each heartbeat. */
import type { Ms } from '../../../base/model.ts';
import { sum } from '../../../base/stats/arrays.ts';
import { accountForLeftovers } from '../../../base/unread.ts';
import { FlatlineError } from '../../../base/util/errors.ts';
import { shellQuoted } from '../../../base/util/escape.ts';
import { withRecords } from '../../../trace/import/json-records.ts';
import { eachLine, type Fields, type Log } from '../../../trace/import/lines.ts';
import { LogClock, SLACK } from '../../../trace/import/log-clock.ts';
import { systems } from '../index.ts';
import type { System, Values } from '../model/define.ts';
import { familyOf, systemsIn } from '../settings/systems-in.ts';
import { type TimeoutBound, tightenBound } from './bounds.ts';
import type { LogEvent, LoggedPeer, SystemLog } from './events.ts';
import { LogLeftovers, type Recognized } from './leftovers.ts';

export interface SystemLogEvents {
  /** In order, with the time since the first line. */
  readonly events: readonly TimedEvent[];
  /** From the first line to the last. */
  readonly length: Ms;
  /** When the node was slow itself. */
  readonly slow: readonly SlowTime[];
  /** How often another one has taken over from a peer. */
  readonly failovers: number;
  /** The settings that the log states, with their last values. */
  readonly inForce: Values;
  /** By setting: what follows from the times after which it fired. */
  readonly bounds: Readonly<Record<string, TimeoutBound>>;
  /** The first line with a suspicion, which can show the client library that wrote it. */
  readonly firstSuspicion: string | undefined;
  /** A warning about lines with failure words that the reader did not use. */
  readonly unread: string | undefined;
  /** Without dates, days without a line are missing in all times. */
  readonly hasDates: boolean;
  /** Time 0 of the clock of the log, in milliseconds since 1970. NaN if it has no years. */
  readonly epoch: Ms;
}

export type TimedEvent = Extract<LogEvent, { state: 'suspect' | 'trust' | 'late' }> & { readonly at: Ms };
export type SlowTime = Omit<Extract<LogEvent, { state: 'slow' }>, 'state'> & { readonly at: Ms };

/** Takes the heartbeats of a log, with times since 1970 in the time zone of the log. */
interface HeartbeatSink {
  readonly count: number;
  /** Whether the log has a line for each heartbeat. */
  readonly areComplete: boolean;
  heard(peer: string, at: Ms): void;
  /** The next heartbeat is the first one of a new process. */
  started(): void;
  /** Lines are missing. */
  interrupted(): void;
}

interface ReadOptions {
  readonly heartbeats?: HeartbeatSink;
  /** Answer although lines that were not understood could change the answer. */
  readonly ignoreUnread?: boolean | undefined;
}

/** They say what happened to a peer or to the node. A line that only states a setting can still be an unread suspicion. */
const USES_LINE: ReadonlySet<LogEvent['state']> = new Set([
  'suspect',
  'trust',
  'late',
  'named',
  'heartbeat',
  'started',
  'failover',
  'slow',
]);

/** Some systems write whole configurations into one line. */
const MAX_LINE = 16 * 1024 * 1024;

/** @param logs of one node, or of several if it has heartbeats */
export async function readSystemLog(
  system: System,
  logs: AsyncIterable<Log>,
  { heartbeats, ignoreUnread = false }: ReadOptions = {},
): Promise<SystemLogEvents> {
  const reader = system.log;
  if (!reader) throw await unreadable(system, logs);
  const clock = new LogClock();
  const events: TimedEvent[] = [];
  const slow: SlowTime[] = [];
  const inForce: Record<string, number> = {};
  const bounds: Record<string, TimeoutBound> = {};
  const leftovers = new LogLeftovers(reader, (line) => systemReading([line], isSuspicion) !== undefined);
  let firstSuspicion: string | undefined;
  let failovers = 0;
  const files: string[] = [];
  const heads: string[] = [];
  let first = Number.NaN;
  let last = Number.NaN;
  for (const log of await inOrder(logs)) {
    files.push(log.file);
    heads.push(...log.head);
    clock.recognize(log.head);
    let named: LoggedPeer = { peer: log.file };
    const take = (event: LogEvent, fields: Fields): void => {
      if (event.state === 'in force') {
        inForce[event.setting] = event.value;
        return;
      }
      if (event.state === 'fired') {
        bounds[event.setting] = tightenBound(bounds[event.setting], event.after, last);
        return;
      }
      if (Number.isNaN(last)) throw withoutTimes(fields.where);
      if (event.state === 'failover') {
        failovers++;
        return;
      }
      if (event.state === 'slow') {
        const { state: _, ...about } = event;
        slow.push({ ...about, at: last - first });
        return;
      }
      const peer = event.peer || named.peer;
      if (event.state === 'named') {
        const { state: _, ...who } = event;
        named = who;
      } else if (event.state === 'heartbeat') heartbeats?.heard(peer, last);
      else if (event.state === 'started') heartbeats?.started();
      else {
        // as late as it can have been, because a longer suspicion is harder to avoid
        const at = last - first + (event.state === 'trust' ? clock.precision - 1 : 0);
        if (!heartbeats?.count && at < (events.at(-1)?.at ?? 0) - SLACK) throw outOfOrder(fields.where);
        events.push({ ...event, ...(event.peer === '' && named), at });
      }
    };
    const handle = (line: string, fields: Fields): void => {
      // what grep writes between lines that were apart
      if (line === '--') heartbeats?.interrupted();
      last = clock.read(line) ?? last;
      if (Number.isNaN(first)) first = last;
      const message = messageOf(line);
      const found = reader.read(message);
      for (const event of found) take(event, fields);
      leftovers.trackLeader(message);
      if (!found.some(({ state }) => USES_LINE.has(state))) {
        leftovers.inspect({ file: log.file, line: fields.line, text: line, message, at: last });
        return;
      }
      // for some systems, the line that counts is about the node's own slowness
      if (found.some(isSuspicion) || leftovers.resemblesSuspicion(message)) {
        firstSuspicion ??= message;
        leftovers.explain(last);
      }
    };
    await eachLine(log, handle, MAX_LINE);
  }
  const isEmpty = events.length === 0 && slow.length === 0 && failovers === 0 && !heartbeats?.count;
  const hasTimes = !Number.isNaN(last);
  if (isEmpty && !hasTimes && systemsIn(heads.join('\n'), files.join(' ')).length > 0)
    throw settingsAsLog(files);
  let recognized: Recognized = isEmpty ? 'nothing' : 'no suspicion';
  if (firstSuspicion !== undefined || heartbeats?.areComplete) recognized = 'evidence';
  const unused = leftovers.finish(recognized, system.title);
  const settle =
    otherSystem([...unused.lines.map(({ text }) => text), ...(isEmpty ? heads : [])], reader) ??
    `check that the log is from ${system.title} and that its log level includes “${reader.suspicion}”`;
  const unread = accountForLeftovers({ ...unused, settle }, ignoreUnread);
  if (isEmpty && (unread === undefined || !hasTimes)) throw nothingIn(files, heads, system);
  const { hasDates, epoch } = clock;
  events.sort((a, b) => a.at - b.at);
  const length = Math.max(last - first, events.at(-1)?.at ?? 0);
  return { events, length, slow, failovers, inForce, bounds, firstSuspicion, unread, hasDates, epoch };
}

/** `app.log*` names the newest file first. Without years, nobody knows which one that is. */
async function inOrder(logs: AsyncIterable<Log>): Promise<Log[]> {
  const all: { readonly log: Log; readonly start: Ms }[] = [];
  for await (const given of logs) {
    const log = await withRecords(given);
    const clock = new LogClock();
    clock.recognize(log.head);
    const times = log.head.map((line) => clock.read(line)).filter((at) => at !== undefined);
    const steps = times.map((at, i) => Math.sign(at - (times[i - 1] ?? at)));
    if (sum(steps) < Math.min(-1, -steps.filter((step) => step > 0).length)) throw newestFirst(log);
    all.push({ log, start: (times[0] ?? Number.NaN) + clock.epoch });
  }
  if (all.every(({ start }) => Number.isFinite(start))) all.sort((a, b) => a.start - b.start);
  return all.map(({ log }) => log);
}

function newestFirst({ file }: Log): FlatlineError {
  return new FlatlineError('invalid-file', 'this log is in reverse order (newest first)', {
    where: file,
    fix: `reverse it: tac ${shellQuoted(file)} > in-order.log`,
  });
}

/** Docker, journald, stores of logs and some programs keep their lines as JSON. */
const WRAPPED = /^(?:\{.*"(?:log|line|@?message|textPayload|_raw)"\s*:\s*"|\["1\d{18}",)/i;
/** The record itself is in one of these. */
const ENVELOPES = ['_source', 'result', 'jsonPayload'];

/** What the program wrote, without what others have put around it. */
export function messageOf(line: string): string {
  if (!WRAPPED.test(line)) return line;
  try {
    const message = messageIn(JSON.parse(line) as Readonly<Record<string, unknown>>);
    return typeof message === 'string' ? message.trimEnd() : line;
  } catch {
    return line;
  }
}

function messageIn(record: Readonly<Record<string, unknown>>): unknown {
  const { log, line: own = log, MESSAGE = own, message = MESSAGE } = record;
  const { textPayload, _raw = textPayload, '@message': found = _raw } = record;
  // KafkaJS has the error and the member in other fields
  if (record['logger'] === 'kafkajs') return JSON.stringify(record);
  // Loki: a time and a line
  if (Array.isArray(record)) return record[1];
  const inside = ENVELOPES.map((name) => record[name]).find((one) => typeof one === 'object' && one !== null);
  return message ?? found ?? (inside && messageIn(inside as Readonly<Record<string, unknown>>));
}

async function unreadable({ title }: System, logs: AsyncIterable<Log>): Promise<FlatlineError> {
  const heads: string[] = [];
  for await (const { head } of logs) heads.push(...head);
  return new FlatlineError('unsupported', `flatline cannot read logs of ${title}`, {
    where: 'flag --system',
    fix: otherSystem(heads) ?? 'record heartbeats instead: flatline trace record --help',
  });
}

/** Enough to see whether several systems write into the same log. */
const LINES_AFTER_FIRST = 10_000;

/**
 * The names of systems that write such lines about their peers or themselves. Of variants that write the same ones, the first.
 * @param among the names of those that are possible (default: all)
 */
export async function systemsWriting(
  log: Log,
  among: readonly string[] = Object.keys(systems),
): Promise<string[]> {
  const readers = new Map(
    among.toReversed().flatMap((name) => (systems[name]!.log ? [[systems[name]!.log, name]] : [])),
  );
  const found = new Set<string>();
  let left = LINES_AFTER_FIRST;
  const handle = (line: string): void => {
    if (left === 0) return;
    if (found.size > 0) left--;
    const message = messageOf(line);
    const names = [...readers].flatMap(([reader, name]) =>
      reader.read(message).some(({ state }) => OF_ITS_OWN.has(state)) ? [name] : [],
    );
    const families = Map.groupBy(names.toReversed(), familyOf);
    for (const [first] of families.values()) found.add(first!);
  };
  await eachLine(await withRecords(log), handle, MAX_LINE);
  return [...found];
}

/** Programs also write settings of others, and whom they are connected to. */
const OF_ITS_OWN: ReadonlySet<LogEvent['state']> = new Set(['suspect', 'slow', 'heartbeat', 'failover']);

/** The first system that reads such an event in one of the lines. */
function systemReading(lines: readonly string[], counts: (event: LogEvent) => boolean): string | undefined {
  return Object.keys(systems).find((name) =>
    lines.some((line) => systems[name]!.log?.read(line).some(counts)),
  );
}

function isSuspicion({ state }: LogEvent): boolean {
  return state === 'suspect';
}

/** @param given the reader in use. Lines that it reads are no sign of another system, so it is never offered. */
function otherSystem(lines: readonly string[], given?: SystemLog): string | undefined {
  const unread = lines.map(messageOf).filter((line) => !given?.read(line).length);
  const other =
    systemReading(unread, ({ state }) => OF_ITS_OWN.has(state)) ?? systemReading(unread, () => true);
  return other && `this looks like the log of another system: --system ${other}`;
}

function nothingIn(
  files: readonly string[],
  heads: readonly string[],
  { title, log }: System,
): FlatlineError {
  return new FlatlineError('not-enough-data', `found no suspicions by ${title} in this log`, {
    where: files.join(', '),
    fix:
      otherSystem(heads, log) ??
      `check that the log is from this system and that its log level includes “${log!.suspicion}”. If the file lists heartbeats, import it: flatline trace import --help`,
  });
}

function settingsAsLog(files: readonly string[]): FlatlineError {
  return new FlatlineError('invalid-file', 'this is a settings file, not a log', {
    where: files.join(', '),
    fix: 'write --settings before each settings file, as in --settings a.conf --settings b.yaml',
  });
}

function withoutTimes(where: string): FlatlineError {
  return new FlatlineError('invalid-file', 'cannot parse the timestamps in this log', {
    where,
    fix: 'use a log with timestamps such as 2026-12-01 08:00:00.123, for example from kubectl logs --timestamps',
  });
}

function outOfOrder(where: string): FlatlineError {
  return new FlatlineError('invalid-file', 'this line is older than the previous line', {
    where,
    fix: 'pass the logs of a single node, oldest first',
  });
}
