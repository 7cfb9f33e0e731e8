/** Times of an incident. */
import type { Ms } from '../../harness/base/model.ts';
import { formatSeconds } from '../../harness/base/util/format-time.ts';
import { writtenIn } from '../../harness/base/util/units.ts';

/** How people read the times of an incident: by the clock, or since a start. */
export interface IncidentClock {
  /** In a sentence, with the date: `on 24 December at 03:12:05 UTC`. */
  on(at: Ms): string;
  /** In a column. */
  short(at: Ms): string;
  /** In a run, flatline itself caused the trouble. */
  readonly isRun: boolean;
}

/** @param startedAt in ms since 1970 */
export function clockFrom(
  startedAt: number | undefined,
  interval: Ms,
  trial?: number,
  timeZone = 'UTC',
): IncidentClock {
  const digits = interval < 1000 ? 2 : 0;
  if (startedAt === undefined) {
    const since = (at: Ms): string => formatSeconds(at, Math.max(1, digits));
    const start = trial === undefined ? 'the trace' : `trial ${trial + 1}`;
    return {
      on: (at) => `at ${since(at)} in ${start}`,
      short: since,
      isRun: trial !== undefined,
    };
  }
  const time = (at: Ms): string => writtenIn(timeZone, startedAt + at).slice(11, digits === 0 ? 19 : 22);
  const date = new Intl.DateTimeFormat('en-GB', { day: 'numeric', month: 'long', timeZone });
  return {
    on: (at) => `on ${date.format(startedAt + at)} at ${time(at)} ${timeZone}`,
    short: time,
    isRun: false,
  };
}
