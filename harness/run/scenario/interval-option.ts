/**
 * Parses and formats the `interval` option of flags, projects, suites and `run()`. The CLI's help imports
 * this file, so keep its imports light.
 */
import * as z from 'zod';
import type { Ms } from '../../base/model/cluster.ts';
import { formatDurationExact } from '../../base/util/format-time.ts';
import { parseDuration } from '../../base/util/units.ts';

/**
 * The maximum number of heartbeat intervals in a sweep. Each interval reruns every scenario, and its default
 * timeouts are also tested at all shorter intervals.
 */
export const MAX_SWEEP_INTERVALS = 16;

/** Timers have a resolution of one millisecond. */
const MIN_INTERVAL_MS: Ms = 1;

const EXPECTED = "expected a heartbeat interval such as 100ms, or several such as '50ms|100ms|1s'";

/**
 * Parses heartbeat intervals and returns them in the given order, or returns the first problem.
 * @param values numbers of milliseconds, or strings, which may list several intervals separated by `|`
 */
export function parseIntervals(values: readonly (string | Ms)[]): Ms[] | { problem: string } {
  const listed = values.flatMap((value): (string | Ms)[] =>
    typeof value === 'string' ? value.split('|') : [value],
  );
  if (listed.length === 0) return { problem: `${EXPECTED}, not an empty list` };
  if (listed.length > MAX_SWEEP_INTERVALS)
    return { problem: `too many intervals: ${listed.length} (maximum: ${MAX_SWEEP_INTERVALS})` };

  const intervals: Ms[] = [];
  for (const value of listed) {
    const interval = typeof value === 'number' ? value : parseInterval(value);
    if (interval === undefined || !Number.isFinite(interval))
      return { problem: describeInvalidInterval(String(value)) };
    const text = formatDurationExact(interval);
    if (interval < MIN_INTERVAL_MS)
      return { problem: `an interval must be at least 1ms (the timer resolution), not ${text}` };
    if (intervals.map(formatDurationExact).includes(text)) return { problem: `${text} is listed twice` };
    // Keep the value as it is printed, so that the command that repeats a run parses exactly the same number.
    intervals.push(parseDuration(text) ?? interval);
  }
  return intervals;
}

/**
 * Parses one interval. Rejects `50ms 100ms`, which `parseDuration` would add up although the user means two
 * intervals.
 */
function parseInterval(text: string): Ms | undefined {
  return /[a-z]\s+\d|s\d/.test(text) ? undefined : parseDuration(text);
}

function describeInvalidInterval(input: string): string {
  const text = input.trim();
  if (/^\d+(\.\d+)?$/.test(text)) return `${text} has no unit: write ${text}ms or ${text}s`;
  const reason = text === '' ? 'an interval is missing' : `"${text}" is not an interval`;
  return `${reason}: write a time such as 100ms, or several such as '50ms|100ms|1s'`;
}

/** Formats intervals in the syntax that `parseIntervals` reads, as in `50ms|100ms|1s`. */
export function formatIntervals(intervals: readonly Ms[]): string {
  return intervals.map(formatDurationExact).join('|');
}

/** Formats an interval for a title, as in `every 250 ms`. */
export function formatIntervalTitle(interval: Ms): string {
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

/** The schema of the `interval` option in a file, where every duration needs a unit. */
export const fileIntervalsSchema = z
  .union([z.string(), z.array(z.string())], { error })
  .transform(toIntervals);

/** The schema of the `interval` option in code, where a number means milliseconds. */
export const apiIntervalsSchema = z
  .union([z.string(), z.number(), z.array(z.union([z.string(), z.number()]))], { error })
  .transform(toIntervals);
