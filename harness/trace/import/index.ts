/** The log formats, and the import of a log into a trace. */
import { accessSync, constants } from 'node:fs';
import { dirname } from 'node:path';
import type { Readable } from 'node:stream';
import { linkName, type Ms } from '../../base/model.ts';
import { sumBy } from '../../base/stats/arrays.ts';
import { FlatlineError, writeFailed } from '../../base/util/errors.ts';
import { formatDuration } from '../../base/util/format-time.ts';
import type { About } from '../trace.ts';
import arrivals from './arrivals.ts';
import csv from './csv.ts';
import { explainSkippedHour } from './daylight-saving.ts';
import type { FormatOptions, ImportFormat } from './define.ts';
import delivery from './delivery.ts';
import fping from './fping.ts';
import gcLog from './gc-log.ts';
import leases from './leases.ts';
import { type Log, openLog } from './lines.ts';
import { type OpenOutage, openOutages } from './outages.ts';
import ping from './ping.ts';
import planetlab from './planetlab.ts';
import prometheus from './prometheus.ts';
import { Rows, writeRows } from './rows.ts';
import rtt from './rtt.ts';
import { ScratchFile } from './scratch.ts';
import type { SenderSilence } from './silences.ts';
import { UnusedInput } from './unused.ts';

export const formats = {
  csv,
  arrivals,
  ping,
  rtt,
  planetlab,
  delivery,
  'gc-log': gcLog,
  leases,
  fping,
  prometheus,
} as const satisfies Record<string, ImportFormat>;

/** By name. There are more of them than above: systems can describe their logs. */
export type LogFormats = Readonly<Record<string, ImportFormat>>;

interface ImportRequest {
  /** Recognized from the first lines by default. */
  readonly from?: string | undefined;
  /** Those to choose from (default: `formats`). */
  readonly formats?: LogFormats | undefined;
  /** Path of the trace; an existing file is replaced. */
  readonly out: string;
  readonly name: string;
  readonly licence?: string | undefined;
  readonly interval?: Ms | undefined;
  readonly peer?: string | undefined;
  readonly options: FormatOptions;
  /** Import the log even if unused columns or lines may mark lost heartbeats. */
  readonly ignoreUnread?: boolean | undefined;
}

export interface Imported {
  readonly path: string;
  readonly heard: number;
  readonly lost: number;
  readonly links: number;
  /** From the first heartbeat sent to the last one that arrived or was lost. */
  readonly duration: Ms;
  /** Mean time between heartbeats; null if there was only one. */
  readonly measuredInterval: Ms | null;
  /** Where the nominal interval comes from: `--interval`, the log, or the default for logs that do not contain one. */
  readonly intervalFrom: 'option' | 'log' | 'default';
  /** The longest times without a heartbeat. */
  readonly silences: readonly SenderSilence[];
  /** Heartbeats were lost from the start of the log, until its end, or all the time. */
  readonly openOutages: readonly OpenOutage[];
  readonly about: About;
}

/** Warn if the measured interval differs from the nominal one by more than this share. */
const INTERVAL_TOLERANCE = 0.1;
/** Senders have different intervals if the mean gap of one is so many times that of another. */
const SAME_INTERVAL = 1.5;

/**
 * @param path of the log, for messages
 * @param say receives progress and warnings
 */
export async function importLog(
  source: Readable,
  path: string,
  request: ImportRequest,
  say: (line: string) => void,
  stop: AbortSignal,
): Promise<Imported> {
  const { out, options } = request;
  // without a listener, a file that does not exist would crash the process if a check below fails first
  source.on('error', () => undefined);
  requireWritable(out);
  const log = await openLog(source, path, stop);
  const all: LogFormats = request.formats ?? formats;
  const name = request.from ?? recognizeFormat(log, path, all, say);
  const format = all[name]!;
  checkOptions(name, all, options);
  const scratch = new ScratchFile(`${out}.scratch`);
  try {
    const rows = new Rows(scratch);
    const warn = (text: string): void => say(`warning: ${text}`);
    const unused = new UnusedInput(log.file);
    const conversion = await format.read({ ...request, log, rows, scratch, unused, warn });
    const aboutUnused = unused.account(request.ignoreUnread ?? false);
    if (aboutUnused) warn(aboutUnused);
    const { interval, sendTimes, clock, method, assumesInterval } = conversion;
    const origin = `${oneLine(log.file)}, imported as ${name}: ${method}`;
    const { licence } = request;
    const undated: About = {
      name: request.name,
      interval,
      sendTimes,
      clock,
      origin,
      ...(licence !== undefined && { licence }),
    };
    const measured = rows.meanGap / 1000;
    const gaps = rows.meanGaps.map((gap) => gap / 1000);
    const [shortest = measured, longest = measured] = [gaps[0], gaps.at(-1)];
    if (longest > SAME_INTERVAL * shortest) {
      warn(
        `the senders' intervals range from ${formatDuration(shortest)} to ${formatDuration(longest)}, but a trace has a single interval; import the senders separately`,
      );
    } else if (sendTimes !== 'scheduled' && Math.abs(measured / interval - 1) > INTERVAL_TOLERANCE) {
      const usual = formatDuration(interval);
      const mean = formatDuration(measured);
      warn(
        request.interval === undefined
          ? `heartbeats are irregular: the usual gap is ${usual}, but the mean gap is ${mean}`
          : `the log has a heartbeat every ${mean} on average, not every ${usual}; check --interval`,
      );
    }
    const { about, duration, silences } = await writeRows(
      out,
      undated,
      { file: log.file, rows, conversion },
      stop,
    );
    if (conversion.hasLocalTimes && about.startedAt !== undefined) {
      const { startedAt } = about;
      const causes = silences.flatMap(
        ({ from, length }) => explainSkippedHour(startedAt + from, length) ?? [],
      );
      for (const cause of new Set(causes)) warn(cause);
    }
    return {
      path: out,
      heard: sumBy(rows.peers, ({ heard }) => heard),
      lost: sumBy(rows.peers, ({ lost }) => lost),
      links: new Set(rows.peers.map(({ link }) => linkName(link))).size,
      duration,
      measuredInterval: Number.isNaN(measured) ? null : measured,
      intervalFrom: request.interval !== undefined ? 'option' : assumesInterval ? 'default' : 'log',
      silences,
      openOutages: openOutages(rows),
      about,
    };
  } catch (error) {
    throw asWriteError(error, out);
  } finally {
    scratch.close();
  }
}

/** One line per format, for help texts. */
export function formatList(all: LogFormats = formats): string {
  const width = Math.max(...Object.keys(all).map((name) => name.length));
  return Object.entries(all)
    .map(([name, { description }]) => `  ${name.padEnd(width)}  ${description}`)
    .join('\n');
}

/** Called before the log is read, which may take minutes. */
function requireWritable(out: string): void {
  try {
    accessSync(dirname(out), constants.W_OK);
  } catch (error) {
    throw asWriteError(error, out);
  }
}

function recognizeFormat({ head }: Log, path: string, all: LogFormats, say: (line: string) => void): string {
  const found = Object.keys(all).filter((name) => all[name]!.recognize(head));
  if (found.length === 1) {
    say(`recognized as ${found[0]}`);
    return found[0]!;
  }
  throw new FlatlineError('invalid-file', 'unknown log format', {
    where: path,
    fix: `choose the format with --from:\n${formatList(all)}`,
  });
}

function checkOptions(name: string, all: LogFormats, options: FormatOptions): void {
  const given = Object.keys(options) as (keyof FormatOptions)[];
  const { options: own } = all[name]!;
  const unused = given.find((option) => options[option] !== undefined && !own.includes(option));
  if (unused === undefined) return;
  const others = Object.entries(all)
    .filter(([, other]) => other.options.includes(unused))
    .map(([other]) => other);
  throw new FlatlineError('unsupported', `--${unused} does not apply to the format ${name}`, {
    where: `flag --${unused}`,
    fix: `remove it; it applies to ${others.join(', ')}`,
  });
}

/** Wraps errors of the file system; returns any other error unchanged. */
function asWriteError(error: unknown, out: string): unknown {
  const { code, syscall } = error as NodeJS.ErrnoException;
  if (code === undefined || syscall === undefined) return error;
  return writeFailed('cannot write the trace', error, out, 'choose another path with --out');
}

import { oneLine } from '../../base/util/escape.ts';
