/** Parses the `--at` flag: an offset into the trace (`3h12m`), a time of day (`03:12`) or an ISO time. */
import type { Ms } from '../../base/model/cluster.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { formatDateIso } from '../../base/util/format-time.ts';
import {
  DAY,
  HOUR,
  MINUTE,
  parseDuration,
  utcToWallClock,
  wallClockToUtcTimes,
} from '../../base/util/units.ts';
import type { TimeSpan } from '../../trace/timeline.ts';

const WHERE = 'flag --at';

/** Whether the text is a local time, whose meaning depends on the time zone. */
export function isLocalTimeText(text: string): boolean {
  return parseDuration(text) === undefined && !/(?:Z|[+-]\d\d:?\d\d)$/.test(text);
}

/**
 * Parses `--at` into a span relative to the start of the trace. A clock time covers the whole day, minute or
 * second that it names. A time of day, such as `03:12`, means its last occurrence in the trace.
 * @param startedAt The start of the trace, in ms since the epoch, if known.
 * @param end The end of the trace, relative to its start.
 */
export function parseAtFlag(
  text: string,
  startedAt: number | undefined,
  end: Ms,
  timeZone = 'UTC',
): TimeSpan {
  const offset = parseDuration(text);
  if (offset !== undefined) return { from: offset, until: offset };
  const [, hours, minutes, seconds] = /^([01]?\d|2[0-3]):([0-5]\d)(?::([0-5]\d))?$/.exec(text.trim()) ?? [];
  const length = seconds === undefined ? MINUTE : 1000;
  const isDate = /^\d{4}-\d\d-\d\d/.test(text);
  const hasTime = /\d:\d/.test(text);
  const date = isDate
    ? Date.parse(isLocalTimeText(text) && hasTime ? `${text.replace(' ', 'T')}Z` : text)
    : Number.NaN;
  if (hours === undefined && Number.isNaN(date))
    throw new FlatlineError('invalid-value', `"${text}" is not a valid time`, {
      where: WHERE,
      fix: `use an offset into the trace (3h12m), a time of day in ${timeZone} (03:12) or an ISO time (2026-12-24T03:12)`,
    });
  if (startedAt === undefined)
    throw new FlatlineError('invalid-value', 'this trace has no wall-clock start time', {
      where: WHERE,
      fix: 'use an offset from the start of the trace, such as 3h12m',
    });
  if (hours === undefined) {
    const zone = isLocalTimeText(text) ? timeZone : 'UTC';
    if (!hasTime)
      return { from: startOfDay(zone, date) - startedAt, until: startOfDay(zone, date + DAY) - startedAt };
    const from = requireUnambiguousDate(text, zone, date) - startedAt;
    return { from, until: from + (/\d:\d\d:\d/.test(text) ? 1000 : MINUTE) };
  }
  const time = (Number(hours) * 60 + Number(minutes)) * MINUTE + Number(seconds ?? 0) * 1000;
  const last = startedAt + end;
  const today = Math.floor(utcToWallClock(timeZone, last) / DAY) * DAY + time;
  const dates = [today - 2 * DAY, today - DAY, today].flatMap((shown) =>
    wallClockToUtcTimes(timeZone, shown),
  );
  const from = dates.findLast((candidate) => candidate <= last)! - startedAt;
  return { from, until: from + length };
}

/**
 * Returns the start of a local day. Where daylight saving time skips midnight, the day starts an hour later.
 */
function startOfDay(timeZone: string, shown: number): number {
  return wallClockToUtcTimes(timeZone, shown)[0] ?? wallClockToUtcTimes(timeZone, shown + HOUR)[0] ?? shown;
}

function requireUnambiguousDate(text: string, timeZone: string, shown: number): number {
  const dates = wallClockToUtcTimes(timeZone, shown);
  if (dates.length === 1) return dates[0]!;
  const alternatives = dates.map((date) => `${formatDateIso(date)}Z`).join(' or ');
  throw new FlatlineError(
    'invalid-value',
    `clocks in ${timeZone} ${alternatives ? `showed ${text} twice` : `skipped ${text}`}`,
    {
      where: WHERE,
      fix: alternatives
        ? `use ${alternatives}`
        : 'use a time before or after the change to daylight saving time',
    },
  );
}
