/** Finds what is valid in the file of a connection system, but probably not what its author meant. */
import type { Ms } from '../../../base/model/cluster.ts';
import { findMisspeltExports } from './misspelt-exports.ts';

export interface ConnectionFileSlip {
  readonly message: string;
  /** The settings that the slip is about. It no longer applies once `--system` overrides all of them. */
  readonly settings: readonly string[];
}

/**
 * A heartbeat setting up to this many milliseconds is more likely a number of seconds. A judgement call: 60 is
 * a common keep-alive in seconds, and hardly anybody pings a connection that often.
 */
export const MAX_LIKELY_SECONDS: Ms = 60;

export function findConnectionFileSlips(
  exports: Readonly<Record<string, unknown>>,
  settings: Readonly<Record<string, unknown>>,
): ConnectionFileSlip[] {
  const misspelt = findMisspeltExports(exports).map((message) => ({ message, settings: [] }));
  return [...findLikelySeconds(settings), ...misspelt];
}

function findLikelySeconds(settings: Readonly<Record<string, unknown>>): ConnectionFileSlip[] {
  const names = ['interval', 'timeout'].filter((name) => {
    const value = settings[name];
    return typeof value === 'number' && value <= MAX_LIKELY_SECONDS;
  });
  if (names.length === 0) return [];
  const write = (unit: string): string =>
    names.map((name) => `${name}: '${settings[name]}${unit}'`).join(', ');
  const values = names.map((name) => `settings.${name} is ${settings[name]} ms`).join(' and ');
  const message = `${values}. If you meant seconds, write ${write('s')}; otherwise write ${write('ms')}`;
  return [{ message, settings: names }];
}

/** Throws a `TypeError` for an export that no server would have as so few milliseconds. */
export function rejectLikelySeconds(name: string, value: unknown): void {
  if (typeof value === 'number' && value <= MAX_LIKELY_SECONDS)
    throw new TypeError(`${name} is ${value} ms; if you meant seconds, write '${value}s'`);
}

/** Returns the warnings for the slips that still apply, given the settings that were overridden. */
export function formatConnectionFileWarnings(
  file: string,
  slips: readonly ConnectionFileSlip[],
  overridden: readonly string[],
): string[] {
  return slips
    .filter(({ settings }) => settings.length === 0 || !settings.every((name) => overridden.includes(name)))
    .map(({ message }) => `warning: ${file}: ${message}`);
}
