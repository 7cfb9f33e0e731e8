/** The help texts, value parsers and defaults of options that several commands share. */

import { relative, resolve } from 'node:path';
import { InvalidArgumentError, Option } from '@commander-js/extra-typings';
import type * as z from 'zod';
import { builtInReporters, type ReporterName, validateReporterName } from '../../../reports/index.ts';
import type { Shard } from '../../base/model/planned-scenario.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { HOUR, parseDuration } from '../../base/util/units.ts';
import { DEFAULT_OUTPUT_FOLDER, type RunRetention } from '../../trace/run-folder.ts';
import type { LoadedConfig } from '../config/config.ts';
import { runOptionDefinitions } from '../config/run-options.ts';
import type { Terminal } from './terminal.ts';

// Help texts of shared options.

export const CONFIG_FLAG_HELP = 'config file to use (default: the nearest flatline.config.ts)';
export const NO_CONFIG_FLAG_HELP = 'do not load a config file';
export const OUT_FLAG_HELP = 'directory to save the run in (default: .flatline, next to the config file)';
export const NAME_FLAG_HELP =
  'name for the run; named runs are never deleted (default: an id based on the start time)';
export const KEEP_FLAG_HELP =
  'number of runs to keep, or "all"; older unnamed runs are deleted (default: 20 live runs and 20 simulated runs)';
export const VERBOSE_FLAG_HELP =
  'also print the method, the conditions, hints, and the metrics of each scenario';
export const REPORTER_FLAG_HELP = `comma-separated reporters: ${Object.keys(builtInReporters).join(', ')}, or a file such as ./my-reporter.ts (default: terminal, html, csv and markdown, plus junit and github in CI)`;
export const [, WORKERS_FLAG_HELP] = runOptionDefinitions.workers.flag;
export const OPEN_FLAG_HELP = 'open the HTML report in the browser';
export const [, IGNORE_UNREAD_FLAG_HELP] = runOptionDefinitions.ignoreUnread.flag;
export const [, USE_DEFAULTS_FLAG_HELP] = runOptionDefinitions.useDefaults.flag;
export const UPDATE_BASELINE_FLAG_HELP =
  'save the result as a baseline for later comparisons (default: flatline-baseline.json)';

// Parsers for option values.

export function wholeNumberParser(min: number): (text: string) => number {
  return (text) => {
    const value = Number(text);
    if (/^\d+$/.test(text) && value >= min && Number.isSafeInteger(value)) return value;
    throw new InvalidArgumentError(`Expected a whole number of at least ${min}.`);
  };
}

/**
 * Returns a parser for a whole-number flag such as `--trials`. The flag gets the same minimum as the matching
 * option of `run()`.
 */
export function runOptionNumberParser({ code }: { readonly code: z.ZodNumber }): (text: string) => number {
  return wholeNumberParser(code.minValue!);
}

export function parseKeepFlag(text: string): RunRetention {
  if (text === 'all') return text;
  if (/^[1-9]\d{0,8}$/.test(text)) return Number(text);
  throw new InvalidArgumentError('Expected a whole number of at least 1, or "all".');
}

export function parseDurationFlag(text: string): number {
  const ms = parseDuration(text);
  if (ms !== undefined && ms > 0) return ms;
  throw new InvalidArgumentError('Expected a duration, such as 100ms or 2s.');
}

const BYTES_PER_UNIT = { kB: 1e3, MB: 1e6, GB: 1e9, TB: 1e12 } as const;

/** Parses a size such as `500MB` into bytes. */
export function parseByteSizeFlag(text: string): number {
  const [, amount, unit] = /^(\d+(?:\.\d+)?) ?(kB|MB|GB|TB)$/i.exec(text) ?? [];
  const name = Object.keys(BYTES_PER_UNIT).find(
    (knownUnit) => knownUnit.toLowerCase() === unit?.toLowerCase(),
  );
  if (name !== undefined && Number(amount) > 0)
    return Number(amount) * BYTES_PER_UNIT[name as keyof typeof BYTES_PER_UNIT];
  throw new InvalidArgumentError('Expected a size, such as 500MB or 1GB.');
}

export function parseRegExpFlag(text: string): RegExp {
  try {
    return new RegExp(text);
  } catch (error) {
    throw new InvalidArgumentError(`${(error as Error).message}.`);
  }
}

export function parseShardFlag(text: string): Shard {
  const [, index, count] = /^(\d+)\/(\d+)$/.exec(text) ?? [];
  const parsed = { index: Number(index), count: Number(count) };
  if (parsed.index >= 1 && parsed.index <= parsed.count && Number.isSafeInteger(parsed.count)) return parsed;
  throw new InvalidArgumentError('Expected a shard such as 1/4.');
}

export function parseNameListFlag(text: string): string[] {
  const parsed = text.split(',');
  if (parsed.every((name) => name !== '')) return parsed;
  throw new InvalidArgumentError('Expected names separated by commas.');
}

/** Adds the names of a repeated flag to those of its earlier uses. */
export function collectNameListFlag(text: string, earlier: readonly string[] = []): string[] {
  return [...earlier, ...parseNameListFlag(text)];
}

export function parseReporterFlag(text: string): ReporterName[] {
  return parseNameListFlag(text).map((name) => {
    const problem = validateReporterName(name);
    if (problem === undefined) return name;
    throw new InvalidArgumentError(`${problem[0]!.toUpperCase()}${problem.slice(1)}.`);
  });
}

/** Returns the error for a flag that was passed without another flag that it requires. */
export function missingCompanionFlagError(flag: string, needed: string, fix: string): FlatlineError {
  return new FlatlineError('missing-value', `--${flag} needs --${needed}`, { where: `flag --${flag}`, fix });
}

/**
 * Throws if any of `flags` is set, because they have no effect in the current mode.
 * @param beside The mode to name in the error, as in "--flag has no effect with …".
 */
export function rejectConflictingFlags(flags: Readonly<Record<string, unknown>>, beside: string): void {
  const unused = Object.entries(flags).find(([, value]) => value !== undefined);
  if (!unused) return;
  const [name] = unused;
  throw new FlatlineError(
    'conflicting-options',
    `${name === 'trace' ? 'a trace' : `--${name}`} has no effect with ${beside}`,
    { where: `flag --${name}`, fix: 'remove one of them' },
  );
}

// Defaults that come from the config file.

/**
 * Loads the config file that `--config` names, or else the nearest config file.
 * @param flag The path given to `--config`, or false for `--no-config`.
 */
export async function loadConfigFromFlag(
  flag: string | boolean | undefined,
): Promise<LoadedConfig | undefined> {
  if (flag === false) return undefined;
  const { findAndLoadConfig } = await import('../config/config.ts');
  return findAndLoadConfig(typeof flag === 'string' ? flag : undefined, process.cwd());
}

/**
 * Returns the directory where commands look for runs and traces, and save new ones. `--out` changes only
 * where a command writes. To read a run from another directory, the user passes its path.
 */
export function resolveRunsFolder(config: LoadedConfig | undefined): string {
  return config === undefined
    ? DEFAULT_OUTPUT_FOLDER
    : relative('.', resolve(config.folder, config.out ?? DEFAULT_OUTPUT_FOLDER));
}

/**
 * Returns the reporters from `--reporter`, or else from the config file, or else the defaults for this
 * environment.
 */
export function selectReporters(
  flag: readonly ReporterName[] | undefined,
  config: LoadedConfig | undefined,
  { CI, GITHUB_ACTIONS }: Terminal['env'],
): readonly ReporterName[] {
  return (
    flag ??
    config?.reporters ?? [
      ...(['terminal', 'html', 'csv', 'markdown'] as const),
      ...(CI || GITHUB_ACTIONS ? (['junit'] as const) : []),
      ...(GITHUB_ACTIONS ? (['github'] as const) : []),
    ]
  );
}

export function parseTimeZoneFlag(text: string): string {
  try {
    return new Intl.DateTimeFormat('en', { timeZone: text }).resolvedOptions().timeZone;
  } catch {
    throw new InvalidArgumentError('Expected a time zone such as Europe/Berlin or UTC.');
  }
}

export function createLogTimeZoneOption() {
  return new Option(
    '--time-zone <name>',
    'time zone of the times in a log that have no offset, such as Europe/Berlin (default: one whose clocks never change)',
  ).argParser(parseTimeZoneFlag);
}

export function createLongGapsOption() {
  return new Option(
    '--long-gaps <meaning>',
    'what it means if a log has no row for over an hour and 100 intervals: the links were down (outages), or the logger was off (breaks), whose time is then left out (default: outages, or an error if the log suggests a break)',
  ).choices(['outages', 'breaks'] as const);
}

export function parseHeartbeatInterval(text: string): number {
  const interval = parseDurationFlag(text);
  if (interval >= 1 && interval <= HOUR) return interval;
  throw new InvalidArgumentError('Expected an interval from 1ms to 1h, such as 5s.');
}
