/** Helps to replace the clock of `Temporal`. */
import type { Ms } from './model/cluster.ts';

/** Returns replacements for the methods of `Temporal.Now` that read the clock. They use `readWallClock`. */
export function createTemporalNowMethods(readWallClock: () => Ms): object {
  const instant = () => Temporal.Instant.fromEpochMilliseconds(readWallClock());
  const zoned = (zone: Temporal.TimeZoneLike = Temporal.Now.timeZoneId()) =>
    instant().toZonedDateTimeISO(zone);
  return {
    instant,
    zonedDateTimeISO: zoned,
    plainDateTimeISO: (zone?: Temporal.TimeZoneLike) => zoned(zone).toPlainDateTime(),
    plainDateISO: (zone?: Temporal.TimeZoneLike) => zoned(zone).toPlainDate(),
    plainTimeISO: (zone?: Temporal.TimeZoneLike) => zoned(zone).toPlainTime(),
  };
}
