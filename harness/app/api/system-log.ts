/** What `tune` does with the logs of a system instead of recorded heartbeats. */
import { closeSync, openSync, readSync, statSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import type { Ms } from '../../base/model.ts';
import type { Reading } from '../../base/unread.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { makeFolder } from '../../base/util/files.ts';
import { formatDuration } from '../../base/util/format-time.ts';
import { version } from '../../base/util/host.ts';
import { timeoutInForce } from '../../catalogue/systems/logs/bounds.ts';
import { conversionOf, LogHeartbeats } from '../../catalogue/systems/logs/heartbeats.ts';
import { readSystemLog, type SystemLogEvents, systemsWriting } from '../../catalogue/systems/logs/read.ts';
import type { Values } from '../../catalogue/systems/model/define.ts';
import { problemOf } from '../../catalogue/systems/settings/check.ts';
import { systemsInFile, systemToday } from '../../catalogue/systems/settings/current.ts';
import { writeValue } from '../../catalogue/systems/settings/value.ts';
import { HISTORY_SCHEMA, type HistoryResult } from '../../judge/tuning/result.ts';
import { historyOf } from '../../judge/tuning/system-log.ts';
import { SIGNATURE } from '../../trace/format.ts';
import { logFile, openLog } from '../../trace/import/lines.ts';
import { Rows, writeRows } from '../../trace/import/rows.ts';
import { nominalInterval } from '../../trace/import/schedule.ts';
import { ScratchFile } from '../../trace/import/scratch.ts';

export interface LogOptions {
  /** Logs of one node, or of several if they have heartbeats. They can be compressed with gzip. */
  readonly logs: readonly string[];
  /** As for `tune()`. */
  readonly system: string;
  readonly settings?: string | undefined;
  readonly reading?: Reading | undefined;
  readonly signal: AbortSignal;
  /** Path for the heartbeats, if the logs have a line for each. */
  readonly out: string;
}

export async function readLogs({ logs, system: written, settings, reading, signal, out }: LogOptions) {
  const own = await systemToday(written, settings, { reading });
  const open = async function* () {
    for (const path of logs) yield await openLog(logFile(path), path, signal);
  };
  makeFolder(dirname(out));
  const scratch = new ScratchFile(`${out}.scratch`);
  try {
    const rows = new Rows(scratch);
    const heartbeats = new LogHeartbeats(rows);
    const log = await readSystemLog(own.system, open(), { heartbeats, ignoreUnread: reading?.ignoreUnread });
    const history = historyIn(log, logs, own);
    if (!heartbeats.areComplete) return { history };
    const file = logs.map((path) => basename(path)).join(', ');
    const interval = nominalInterval({ interval: undefined, rows, log: { file } });
    const conversion = conversionOf(own.system, interval, log.epoch);
    const { sendTimes, clock, method } = conversion;
    const about = { name: file, interval, sendTimes, clock, origin: `${file}: ${method}` };
    await writeRows(out, about, { file, rows, conversion }, signal);
    const senders = new Set(rows.peers.map(({ link }) => link.from)).size;
    const system = withStated(written, own, history, interval);
    return { history, recording: { path: out, heard: heartbeats.count, senders, system } };
  } finally {
    scratch.close();
  }
}

/**
 * The system whose logs these are, for people who have not named it: the only one of their settings file, or the one that writes such lines.
 * Undefined if nothing says so.
 */
export async function systemOfLogs(
  logs: readonly string[],
  settings: string | undefined,
  signal: AbortSignal,
): Promise<string | undefined> {
  const possible = settings === undefined ? undefined : systemsInFile(settings).flat();
  if (possible?.length === 1) return possible[0];
  const found = new Set<string>();
  for (const path of logs) {
    // a pipe can be read only once
    if (!statSync(path).isFile()) continue;
    const log = await openLog(logFile(path), path, signal);
    for (const name of await systemsWriting(log, possible)) found.add(name);
  }
  const names = found.size > 0 ? [...found] : (possible ?? []);
  if (names.length < 2) return names[0];
  throw new FlatlineError('missing-value', 'these logs match several systems', {
    where: logs.join(', '),
    fix: `choose one: ${names.map((name) => `--system ${name}`).join(' or ')}`,
  });
}

type Today = Awaited<ReturnType<typeof systemToday>>;

/** Adds what the log says of settings that neither the user nor the settings file gives. */
function withStated(
  written: string,
  own: Today,
  { stated = [], today }: HistoryResult,
  interval: Ms,
): string {
  const { system, values, settingsFile } = own;
  const given = new Set([...Object.keys(values), ...(settingsFile?.set ?? [])]);
  const inForce = new Map(stated.map((name) => [name, today[name]!]));
  const name = system.log!.heartbeats!;
  const usual = inForce.get(name) ?? own.today[name]!;
  if (Math.abs(interval / usual - 1) > SAME_INTERVAL) inForce.set(name, asChosen(interval));
  const added = [...inForce].filter(([one]) => !given.has(one));
  const all = { ...own.today, ...Object.fromEntries(added) };
  const problem = problemOf(system, all);
  if (problem !== undefined)
    throw new FlatlineError(
      'invalid-value',
      `the heartbeat interval in the log (${formatDuration(interval)}) conflicts with the other settings: ${problem}`,
      {
        where: 'flag --system',
        fix: 'name the matching variant, as in kubernetes:cert-manager, or add --settings',
      },
    );
  rejectOtherIntervals(own, all, interval);
  const texts = added.map(([one, value]) => `${one}=${writeValue(system.settings[one]!, value)}`);
  if (texts.length === 0) return written;
  return `${written}${Object.keys(values).length > 0 ? ',' : ':'}${texts.join(',')}`;
}

/** With the settings in force, the system would have written as many heartbeats as the log has. */
function rejectOtherIntervals({ system, settingsFile }: Today, all: Values, interval: Ms): void {
  const own = system.model(all).interval;
  if (own >= (1 - SAME_INTERVAL) * interval) return;
  const { initial } = system.file ?? {};
  const [what, where] = settingsFile?.set.length
    ? [`the settings in ${settingsFile.path}`, settingsFile.path]
    : ['these settings', 'flag --system'];
  throw new FlatlineError(
    settingsFile?.set.length ? 'invalid-file' : 'invalid-value',
    `${what} do not match this log: its heartbeat interval is ${formatDuration(interval)}, but the settings imply ${formatDuration(own)}`,
    {
      where,
      fix: `pass the effective settings with --settings${initial ? `, as printed by: ${initial.inForce}` : ''}`,
    },
  );
}

/** Each loop takes a little longer than its pause. */
const SAME_INTERVAL = 0.2;

/** People choose whole seconds, or tenths. */
function asChosen(interval: Ms): Ms {
  return interval >= 1000
    ? 1000 * Math.max(1, Math.floor(interval / 1000 + 0.1))
    : Math.round(interval / 100) * 100;
}

/** Without a settings file, the log shows which client library is in use. */
function libraryDefaults(
  { firstSuspicion = '' }: SystemLogEvents,
  { system, settingsFile }: Today,
): Values | undefined {
  if (settingsFile) return undefined;
  return system.libraries?.find(({ used }) => used.test(firstSuspicion))?.defaults;
}

function inferredTimeouts(
  { bounds }: SystemLogEvents,
  configured: Values,
  { system, settingsFile }: Today,
): Values {
  const inferred: Record<string, number> = {};
  for (const [name, bound] of Object.entries(bounds)) {
    const setting = system.settings[name];
    if (!setting) continue;
    const isGiven = settingsFile?.set.includes(name) ?? false;
    const value = timeoutInForce(bound, { value: configured[name]!, isGiven, usual: setting.values });
    if (value !== undefined) inferred[name] = value;
  }
  return inferred;
}

function historyIn(log: SystemLogEvents, logs: readonly string[], own: Today): HistoryResult {
  const { name, system, values, settingsFile } = own;
  const clientDefaults = libraryDefaults(log, own);
  const configured = { ...own.today, ...(clientDefaults && { ...clientDefaults, ...values }) };
  const inForce = { ...inferredTimeouts(log, configured, own), ...log.inForce };
  // the suspicions followed from what was in force then
  const stated = Object.keys(inForce).filter((one) => Object.hasOwn(configured, one) && !(one in values));
  const today = { ...configured, ...Object.fromEntries(stated.map((one) => [one, inForce[one]!])) };
  const others = (settingsFile?.set ?? []).filter((one) => today[one] !== configured[one]);
  return {
    schema: HISTORY_SCHEMA,
    flatline: version(),
    system: name,
    title: system.title,
    logs,
    ...historyOf(system, today, log),
    ...(clientDefaults && { clientDefaults }),
    ...(stated.length > 0 && { stated }),
    ...(log.unread !== undefined && { unread: log.unread }),
    ...(settingsFile && {
      settingsFile: {
        ...settingsFile,
        set: settingsFile.set.filter((one) => !others.includes(one)),
        lines: Object.fromEntries(
          Object.entries(settingsFile.lines).filter(([one]) => !others.includes(one)),
        ),
        notes: [
          ...settingsFile.notes,
          ...others.map((one) => {
            const [own, used] = [configured, today].map((from) =>
              writeValue(system.settings[one]!, from[one]!),
            );
            return `${settingsFile.path} sets ${one} to ${own}, but the log shows an effective value of ${used}.`;
          }),
        ],
      },
    }),
  };
}

/** Whether this is a file or a pipe, but no trace. */
export function isLog(path: string): boolean {
  const about = statSync(path, { throwIfNoEntry: false });
  if (!about?.isFile()) return about?.isFIFO() ?? false;
  const start = Buffer.alloc(SIGNATURE.length - 1);
  const file = openSync(path, 'r');
  try {
    readSync(file, start, 0, start.length, 0);
  } finally {
    closeSync(file);
  }
  return !SIGNATURE.subarray(0, start.length).equals(start);
}

/** The names of systems that write such a log. None if nobody can tell, or if it is no log. */
export async function systemsThatWrote(path: string): Promise<string[]> {
  if (!isLog(path)) return [];
  try {
    return await systemsWriting(await openLog(logFile(path), path, new AbortController().signal));
  } catch {
    // such as an image: whoever reads it says what is wrong
    return [];
  }
}
