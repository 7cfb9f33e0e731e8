/** Reads a system's own logs for `tune`, as an alternative to a trace. */

import { closeSync, openSync, readSync, statSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import type { Ms } from '../../base/model/cluster.ts';
import type { UnreadInputOptions } from '../../base/unread.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { ensureFolder } from '../../base/util/files.ts';
import { formatDuration } from '../../base/util/format-time.ts';
import { flatlineVersion } from '../../base/util/host.ts';
import type { SettingValues } from '../../catalogue/systems/model/define.ts';
import { findSettingsProblem } from '../../catalogue/systems/settings/check.ts';
import {
  detectSystemsInFile,
  loadSystemWithCurrentValues,
} from '../../catalogue/systems/settings/current.ts';
import { formatSettingValue } from '../../catalogue/systems/settings/value.ts';
import { LOG_ANALYSIS_SCHEMA, type LogAnalysisResult } from '../../judge/tuning/result.ts';
import { TRACE_FILE_SIGNATURE } from '../../trace/format.ts';
import type { LogOptions } from '../import/define.ts';
import { createLogReadStream, openTextLog } from '../import/lines.ts';
import { ProbeCollector } from '../import/probes/collector.ts';
import { writeProbesAsTrace } from '../import/probes/index.ts';
import { ScratchFile } from '../import/scratch.ts';
import { UnusedInputTracker } from '../import/unused.ts';
import { analyzeLoggedSuspicions } from './analysis.ts';
import { inferEffectiveTimeout } from './bounds.ts';
import { describeHeartbeatLog, LogHeartbeatCollector } from './heartbeats.ts';
import { detectSystemsInLog, type ParsedSystemLog, readSystemLog } from './read.ts';

export interface ReadSystemLogsOptions extends Pick<LogOptions, 'timeZone' | 'longGaps'> {
  /**
   * The log files, optionally gzipped. They must all come from one node, unless they have a line for every
   * heartbeat.
   */
  readonly logs: readonly string[];
  /** The name or path of the system, in the same syntax as the `system` option of `tune()`. */
  readonly system: string;
  readonly settings?: string | undefined;
  readonly reading?: UnreadInputOptions | undefined;
  readonly signal: AbortSignal;
  /** The path at which to write a trace if the logs contain a line for every heartbeat. */
  readonly out: string;
  readonly warn?: (text: string) => void;
}

/** Extracts the history of suspicions from the logs. If they record every heartbeat, also writes a trace. */
export async function analyzeSystemLogs({
  logs,
  system: systemSpec,
  settings,
  reading,
  signal,
  out,
  timeZone,
  longGaps,
  warn = () => undefined,
}: ReadSystemLogsOptions) {
  const current = await loadSystemWithCurrentValues(systemSpec, settings, { reading });
  const open = async function* () {
    for (const path of logs) yield await openTextLog(createLogReadStream(path), path, signal);
  };
  ensureFolder(dirname(out));
  using scratch = new ScratchFile(`${out}.scratch`);
  const probes = new ProbeCollector(scratch);
  const heartbeats = new LogHeartbeatCollector(probes);
  const log = await readSystemLog(current.system, open(), {
    heartbeats,
    ignoreUnread: reading?.ignoreUnread,
    timeZone,
  });
  const history = buildHistory(log, logs, current);
  if (!heartbeats.areComplete) return { history };
  const file = logs.map((path) => basename(path)).join(', ');
  const job = { file, probes, unused: new UnusedInputTracker(file), timeZone, longGaps, warn };
  const description = describeHeartbeatLog(current.system, log.calendar);
  const { about, heard, links } = await writeProbesAsTrace(
    job,
    description,
    { path: out, name: file, origin: file },
    signal,
  );
  const system = appendLoggedSettings(systemSpec, current, history, about.interval);
  return { history, recording: { path: out, heard, senders: links, system } };
}

/**
 * Infers the system if the user did not name it: either the only system in the settings file, or the system
 * whose log format matches. Returns undefined if neither identifies a system, and throws if several match.
 */
export async function inferSystemFromLogs(
  logs: readonly string[],
  settings: string | undefined,
  signal: AbortSignal,
): Promise<string | undefined> {
  const possible = settings === undefined ? undefined : detectSystemsInFile(settings).flat();
  if (possible?.length === 1) return possible[0];
  const matches = new Set<string>();
  for (const path of logs) {
    // Skip pipes, which can be read only once.
    if (!statSync(path).isFile()) continue;
    const log = await openTextLog(createLogReadStream(path), path, signal);
    for (const name of await detectSystemsInLog(log, possible)) matches.add(name);
  }
  const names = matches.size > 0 ? [...matches] : (possible ?? []);
  if (names.length < 2) return names[0];
  throw new FlatlineError('missing-value', 'these logs match several systems', {
    where: logs.join(', '),
    fix: `choose one: ${names.map((name) => `--system ${name}`).join(' or ')}`,
  });
}

type CurrentSystem = Awaited<ReturnType<typeof loadSystemWithCurrentValues>>;

/**
 * Appends settings that the log reveals to the value of `--system`, as in `name:key=value`. Settings that the
 * user or the settings file already specifies are not appended.
 */
function appendLoggedSettings(
  systemSpec: string,
  current: CurrentSystem,
  { stated = [], today }: LogAnalysisResult,
  interval: Ms,
): string {
  const { system, values, settingsFile } = current;
  const given = new Set([...Object.keys(values), ...(settingsFile?.set ?? [])]);
  const effective = new Map(stated.map((name) => [name, today[name]!]));
  const name = system.log!.heartbeats!;
  const assumedInterval = effective.get(name) ?? current.today[name]!;
  if (Math.abs(interval / assumedInterval - 1) > INTERVAL_TOLERANCE)
    effective.set(name, roundToConfiguredInterval(interval));
  const added = [...effective].filter(([key]) => !given.has(key));
  const effectiveValues = { ...current.today, ...Object.fromEntries(added) };
  const problem = findSettingsProblem(system, effectiveValues);
  if (problem !== undefined)
    throw new FlatlineError(
      'invalid-value',
      `the heartbeat interval in the log (${formatDuration(interval)}) conflicts with the other settings: ${problem}`,
      {
        where: 'flag --system',
        fix: 'name the matching variant, as in kubernetes:cert-manager, or add --settings',
      },
    );
  rejectIntervalMismatch(current, effectiveValues, interval);
  const texts = added.map(([key, value]) => `${key}=${formatSettingValue(system.settings[key]!, value)}`);
  if (texts.length === 0) return systemSpec;
  return `${systemSpec}${Object.keys(values).length > 0 ? ',' : ':'}${texts.join(',')}`;
}

/**
 * Throws if the settings imply a shorter heartbeat interval than the log shows. With such settings, the
 * system would have logged more heartbeats.
 */
function rejectIntervalMismatch(
  { system, settingsFile }: CurrentSystem,
  values: SettingValues,
  interval: Ms,
): void {
  const impliedInterval = system.model(values).interval;
  if (impliedInterval >= (1 - INTERVAL_TOLERANCE) * interval) return;
  const { initial } = system.file ?? {};
  const [what, where] = settingsFile?.set.length
    ? [`the settings in ${settingsFile.path}`, settingsFile.path]
    : ['these settings', 'flag --system'];
  throw new FlatlineError(
    settingsFile?.set.length ? 'invalid-file' : 'invalid-value',
    `${what} do not match this log: its heartbeat interval is ${formatDuration(interval)}, but the settings imply ${formatDuration(impliedInterval)}`,
    {
      where,
      fix: `pass the effective settings with --settings${initial ? `, as printed by: ${initial.inForce}` : ''}`,
    },
  );
}

/**
 * The relative difference up to which a heartbeat interval in a log matches the configured interval. Some
 * difference is normal, because a heartbeat loop does work in addition to its configured sleep. The value is
 * a judgement call: a smaller value would reject correct settings, and a larger value would accept wrong
 * settings.
 */
const INTERVAL_TOLERANCE = 0.2;

/**
 * Rounds a measured interval to the value that was probably configured: whole seconds, or tenths of a second
 * below 1 s.
 */
function roundToConfiguredInterval(interval: Ms): Ms {
  return interval >= 1000
    ? 1000 * Math.max(1, Math.floor(interval / 1000 + 0.1))
    : Math.round(interval / 100) * 100;
}

/**
 * Returns the default settings of the client library that wrote the log. The library is recognised by the
 * wording of the first logged suspicion. Returns undefined if no library matches, or if the user gave a
 * settings file.
 */
function findLibraryDefaults(
  { firstSuspicion = '' }: ParsedSystemLog,
  { system, settingsFile }: CurrentSystem,
): SettingValues | undefined {
  if (settingsFile) return undefined;
  return system.libraries?.find(({ used }) => used.test(firstSuspicion))?.defaults;
}

function inferTimeouts(
  { bounds }: ParsedSystemLog,
  configured: SettingValues,
  { system, settingsFile }: CurrentSystem,
): SettingValues {
  const inferred: Record<string, number> = {};
  for (const [name, bound] of Object.entries(bounds)) {
    const setting = system.settings[name];
    if (!setting) continue;
    const isGiven = settingsFile?.set.includes(name) ?? false;
    const value = inferEffectiveTimeout(bound, { value: configured[name]!, isGiven, usual: setting.values });
    if (value !== undefined) inferred[name] = value;
  }
  return inferred;
}

function buildHistory(
  log: ParsedSystemLog,
  logs: readonly string[],
  current: CurrentSystem,
): LogAnalysisResult {
  const { name, system, values, settingsFile } = current;
  const clientDefaults = findLibraryDefaults(log, current);
  const configured = { ...current.today, ...(clientDefaults && { ...clientDefaults, ...values }) };
  const effective = { ...inferTimeouts(log, configured, current), ...log.inForce };
  // The log may show that other values were in effect than the settings file has. The logged suspicions
  // resulted from the log's values, so those take precedence.
  const stated = Object.keys(effective).filter((key) => Object.hasOwn(configured, key) && !(key in values));
  const today = { ...configured, ...Object.fromEntries(stated.map((key) => [key, effective[key]!])) };
  const contradicted = (settingsFile?.set ?? []).filter((key) => today[key] !== configured[key]);
  return {
    schema: LOG_ANALYSIS_SCHEMA,
    flatline: flatlineVersion(),
    system: name,
    title: system.title,
    logs,
    ...analyzeLoggedSuspicions(system, today, log),
    ...(clientDefaults && { clientDefaults }),
    ...(stated.length > 0 && { stated }),
    ...(log.unread !== undefined && { unread: log.unread }),
    ...(settingsFile && {
      settingsFile: {
        ...settingsFile,
        set: settingsFile.set.filter((key) => !contradicted.includes(key)),
        lines: Object.fromEntries(
          Object.entries(settingsFile.lines).filter(([key]) => !contradicted.includes(key)),
        ),
        notes: [
          ...settingsFile.notes,
          ...contradicted.map((key) => {
            const inFile = formatSettingValue(system.settings[key]!, configured[key]!);
            const inLog = formatSettingValue(system.settings[key]!, today[key]!);
            return `${settingsFile.path} sets ${key} to ${inFile}, but the log shows an effective value of ${inLog}.`;
          }),
        ],
      },
    }),
  };
}

/**
 * Returns whether the path could be a log: either a pipe, or a file that does not start with the trace
 * signature.
 */
export function isLogInput(path: string): boolean {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (!stats?.isFile()) return stats?.isFIFO() ?? false;
  const start = Buffer.alloc(TRACE_FILE_SIGNATURE.length - 1);
  const file = openSync(path, 'r');
  try {
    readSync(file, start, 0, start.length, 0);
  } finally {
    closeSync(file);
  }
  return !TRACE_FILE_SIGNATURE.subarray(0, start.length).equals(start);
}

/**
 * Returns the names of the systems whose log format matches the file. The list is empty if the file is not a
 * log or matches no system.
 */
export async function listSystemsMatchingLog(path: string): Promise<string[]> {
  if (!isLogInput(path)) return [];
  try {
    return await detectSystemsInLog(
      await openTextLog(createLogReadStream(path), path, new AbortController().signal),
    );
  } catch {
    // The file is unreadable as a log (an image, for example). The code that opens it later reports the
    // error.
    return [];
  }
}
