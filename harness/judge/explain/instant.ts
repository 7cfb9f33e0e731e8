/** Reads which event of a recording is meant: `3h12m` after its start, `03:12` by the clock, or an ISO time. */
import type { Ms } from '../../base/model.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { formatDateIso } from '../../base/util/format-time.ts';
import { DAY, datesShown, HOUR, MINUTE, parseDuration, shownIn } from '../../base/util/units.ts';
import type { Span } from '../../trace/timeline.ts';

const WHERE = 'flag --at';

/** Whether it depends on the time zone what this means. */
export function isOnClock(text: string): boolean {
  return parseDuration(text) === undefined && !/(?:Z|[+-]\d\d:?\d\d)$/.test(text);
}

/**
 * @param startedAt of the recording, in ms since 1970, if known
 * @param end of the recording, since its start; a time of day means the last one before it
 * @returns since the start of the recording: the whole minute or second that was named
 */
export function readInstant(text: string, startedAt: number | undefined, end: Ms, timeZone = 'UTC'): Span {
  const after = parseDuration(text);
  if (after !== undefined) return { from: after, until: after };
  const [, hours, minutes, seconds] = /^([01]?\d|2[0-3]):([0-5]\d)(?::([0-5]\d))?$/.exec(text.trim()) ?? [];
  const length = seconds === undefined ? MINUTE : 1000;
  const isDate = /^\d{4}-\d\d-\d\d/.test(text);
  const hasTime = /\d:\d/.test(text);
  const date = isDate
    ? Date.parse(isOnClock(text) && hasTime ? `${text.replace(' ', 'T')}Z` : text)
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
    const zone = isOnClock(text) ? timeZone : 'UTC';
    if (!hasTime)
      return { from: midnight(zone, date) - startedAt, until: midnight(zone, date + DAY) - startedAt };
    const from = onlyDate(text, zone, date) - startedAt;
    return { from, until: from + (/\d:\d\d:\d/.test(text) ? 1000 : MINUTE) };
  }
  const time = (Number(hours) * 60 + Number(minutes)) * MINUTE + Number(seconds ?? 0) * 1000;
  const last = startedAt + end;
  const today = Math.floor(shownIn(timeZone, last) / DAY) * DAY + time;
  const dates = [today - 2 * DAY, today - DAY, today].flatMap((shown) => datesShown(timeZone, shown));
  const from = dates.findLast((one) => one <= last)! - startedAt;
  return { from, until: from + length };
}

/** In some places, summer time begins at midnight. */
function midnight(timeZone: string, shown: number): number {
  return datesShown(timeZone, shown)[0] ?? datesShown(timeZone, shown + HOUR)[0] ?? shown;
}

function onlyDate(text: string, timeZone: string, shown: number): number {
  const dates = datesShown(timeZone, shown);
  if (dates.length === 1) return dates[0]!;
  const both = dates.map((date) => `${formatDateIso(date)}Z`).join(' or ');
  throw new FlatlineError(
    'invalid-value',
    `clocks in ${timeZone} ${both ? `showed ${text} twice` : `skipped ${text}`}`,
    {
      where: WHERE,
      fix: both ? `use ${both}` : 'use a time before or after the change to daylight saving time',
    },
  );
}
