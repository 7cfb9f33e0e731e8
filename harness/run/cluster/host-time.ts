/** The monotonic clock of the host, which all its processes and threads share. */
import type { Ms } from '../../base/model/cluster.ts';

/** The user's code may replace the function. */
const readNanoseconds = process.hrtime.bigint;

export function toHostTime(nanoseconds: bigint): Ms {
  return Number(nanoseconds) / 1e6;
}

export function readHostTime(): Ms {
  return toHostTime(readNanoseconds());
}
