/** Formats the times in the output of `flatline explain`. */
import type { Ms } from '../../harness/base/model/cluster.ts';
import { formatMeasuredSeconds } from '../../harness/base/util/format-time.ts';
import { formatIsoInTimeZone } from '../../harness/base/util/units.ts';

/** Formats an incident's times as wall-clock times, or as offsets into the trace or trial. */
export interface IncidentTimeFormatter {
  /** Formats a time for use in a sentence, as in `on 24 December at 03:12:05 UTC`. */
  on(at: Ms): string;
  /** Formats a time without its date, for a table column. */
  short(at: Ms): string;
  /** Whether the incident comes from a run, where flatline injected the faults itself. */
  readonly isRun: boolean;
}

export interface IncidentTrial {
  /** Such as `trial 2`. */
  readonly name: string;
  /** Times count from its end, as in scenario files and timelines. */
  readonly warmup: Ms;
}

/**
 * Creates the time formatter for the event that `flatline explain` describes.
 * @param startedAt the start of the trace in ms since 1970; if undefined, times are shown as offsets
 */
export function createIncidentTimeFormatter(
  startedAt: number | undefined,
  interval: Ms,
  trial?: IncidentTrial,
  timeZone = 'UTC',
): IncidentTimeFormatter {
  const digits = interval < 1000 ? 2 : 0;
  if (startedAt === undefined) {
    const origin = trial?.warmup ?? 0;
    const since = (at: Ms): string => formatMeasuredSeconds(at - origin, { decimals: Math.max(1, digits) });
    const start = trial?.name ?? 'the trace';
    return {
      on: (at) => `at ${since(at)} in ${start}`,
      short: since,
      isRun: trial !== undefined,
    };
  }
  const time = (at: Ms): string =>
    formatIsoInTimeZone(timeZone, startedAt + at).slice(11, digits === 0 ? 19 : 22);
  const date = new Intl.DateTimeFormat('en-GB', { day: 'numeric', month: 'long', timeZone });
  return {
    on: (at) => `on ${date.format(startedAt + at)} at ${time(at)} ${timeZone}`,
    short: time,
    isRun: false,
  };
}
