/** Writes and reads event logs: a line of JSON with the header, and then one for each event. */
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { EVENT_LOG_SCHEMA, type EventLog, type TrialEvent } from '../../../base/event-log.ts';
import { FlatlineError, getErrorMessage } from '../../../base/util/errors.ts';
import { ensureFolder } from '../../../base/util/files.ts';

const EVENT_LOGS_FOLDER = 'event-logs';
/** The file in a trial's directory whose events become part of the trace. */
const SUMMARY_FILE = 'summary-events.json';

/** Returns the path of a trial's event log in its run, given the trial's directory in `traces/`. */
export function getEventLogPath(trialFolder: string): string {
  return join(dirname(dirname(trialFolder)), EVENT_LOGS_FOLDER, `${basename(trialFolder)}.jsonl`);
}

export function writeEventLog(path: string, { events, ...header }: EventLog): void {
  ensureFolder(dirname(path));
  writeFileSync(path, [header, ...events].map((line) => `${JSON.stringify(line)}\n`).join(''));
}

/** Returns undefined if the file does not exist. */
export function readEventLog(path: string): EventLog | undefined {
  if (!existsSync(path)) return undefined;
  const lines = readFileSync(path, 'utf8').trim().split('\n');
  const [header, ...events] = lines.map((line, i): unknown => {
    try {
      return JSON.parse(line);
    } catch (error) {
      throw new FlatlineError('invalid-file', `the event log is damaged: ${getErrorMessage(error)}`, {
        where: `${path}:${i + 1}`,
        fix: 'run the scenario again',
      });
    }
  });
  if ((header as Partial<EventLog> | null)?.schema !== EVENT_LOG_SCHEMA)
    throw new FlatlineError('invalid-file', `this is not an event log in the format ${EVENT_LOG_SCHEMA}`, {
      where: path,
      fix: 'use the version of flatline that wrote it',
    });
  return { ...(header as Omit<EventLog, 'events'>), events: events as TrialEvent[] };
}

/** Removes the event logs of a run, except for some. */
export function removeEventLogs(runFolder: string, keptPaths: ReadonlySet<string>): void {
  const folder = join(runFolder, EVENT_LOGS_FOLDER);
  if (!existsSync(folder)) return;
  for (const name of readdirSync(folder)) if (!keptPaths.has(join(folder, name))) rmSync(join(folder, name));
  if (readdirSync(folder).length === 0) rmSync(folder, { recursive: true });
}

export function writeSummaryEvents(trialFolder: string, events: readonly TrialEvent[]): void {
  writeFileSync(join(trialFolder, SUMMARY_FILE), JSON.stringify(events));
}

/** Returns undefined if the trial was killed before it had written them. */
export function readSummaryEvents(trialFolder: string): TrialEvent[] | undefined {
  try {
    return JSON.parse(readFileSync(join(trialFolder, SUMMARY_FILE), 'utf8')) as TrialEvent[];
  } catch {
    return undefined;
  }
}
