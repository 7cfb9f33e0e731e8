/** Reads and writes the `interval` option of flags, projects, suites and `run()`. The help of commands imports it, so it loads little. */
import * as z from 'zod';
import type { Ms } from '../../base/model.ts';
import { formatDurationExact } from '../../base/util/format-time.ts';
import { parseDuration } from '../../base/util/units.ts';

/** Each interval repeats every scenario, and adds its default timeouts to all shorter intervals. */
export const MAX_INTERVALS = 16;

/** The resolution of timers. */
const MIN_INTERVAL: Ms = 1;

const EXPECTED = "expected a heartbeat interval such as 100ms, or several such as '50ms|100ms|1s'";

/**
 * The intervals in the order given, or what is wrong with them.
 * @param values texts, which may list several intervals separated by `|`, or milliseconds
 */
export function parseIntervals(values: readonly (string | Ms)[]): Ms[] | { problem: string } {
  const listed = values.flatMap((value): (string | Ms)[] =>
    typeof value === 'string' ? value.split('|') : [value],
  );
  if (listed.length === 0) return { problem: `${EXPECTED}, not an empty list` };
  if (listed.length > MAX_INTERVALS)
    return { problem: `too many intervals: ${listed.length} (maximum: ${MAX_INTERVALS})` };

  const intervals: Ms[] = [];
  for (const value of listed) {
    const interval = typeof value === 'number' ? value : parseInterval(value);
    if (interval === undefined || !Number.isFinite(interval)) return { problem: unreadable(String(value)) };
    const text = formatDurationExact(interval);
    if (interval < MIN_INTERVAL)
      return { problem: `an interval must be at least 1ms (the timer resolution), not ${text}` };
    if (intervals.map(formatDurationExact).includes(text)) return { problem: `${text} is listed twice` };
    // `again` commands must read back the same number
    intervals.push(parseDuration(text) ?? interval);
  }
  return intervals;
}

/** `parseDuration` reads `50ms 100ms` as their sum, but whoever writes that here means two intervals. */
function parseInterval(text: string): Ms | undefined {
  return /[a-z]\s+\d|s\d/.test(text) ? undefined : parseDuration(text);
}

function unreadable(written: string): string {
  const text = written.trim();
  if (/^\d+(\.\d+)?$/.test(text)) return `${text} has no unit: write ${text}ms or ${text}s`;
  const what = text === '' ? 'an interval is missing' : `"${text}" is not an interval`;
  return `${what}: write a time such as 100ms, or several such as '50ms|100ms|1s'`;
}

/** The text that `parseIntervals` reads: `50ms|100ms|1s`. */
export function formatIntervals(intervals: readonly Ms[]): string {
  return intervals.map(formatDurationExact).join('|');
}

/** As titles name an interval: `every 250 ms`. */
export function intervalTitle(interval: Ms): string {
  return `every ${formatDurationExact(interval).replace(/m?s$/, ' $&')}`;
}

function toIntervals(given: string | Ms | readonly (string | Ms)[], context: z.core.$RefinementCtx): Ms[] {
  const parsed = parseIntervals([given].flat());
  if (Array.isArray(parsed)) return parsed;
  context.addIssue({ code: 'custom', message: parsed.problem });
  return z.NEVER;
}

const error = ({ input }: { readonly input?: unknown }): string =>
  `${EXPECTED}, not ${JSON.stringify(input)}`;

/** In files, where every time has a unit. */
export const intervalsInFile = z.union([z.string(), z.array(z.string())], { error }).transform(toIntervals);

/** In code, where a number is milliseconds. */
export const intervalsInCode = z
  .union([z.string(), z.number(), z.array(z.union([z.string(), z.number()]))], { error })
  .transform(toIntervals);
