/**
 * Selects the write downtime that reports show: the time until any client could write. Where that was not
 * measured, they show the outage of the first client.
 */

import type {
  Failover,
  MedianFailover,
  WriteDowntimes,
  WriteInterruption,
} from '../../harness/base/result/failovers.ts';
import type { Figures } from '../../harness/base/result/row.ts';
import { computeMedianOutage } from '../../harness/judge/scoring/programs/failovers.ts';
import { formatMedianDowntime } from '../wording/text.ts';

export interface CountedDowntimes extends WriteDowntimes {
  /** The number of faults that count, including those that interrupted no write. */
  readonly faults: number;
}

export function getShownDowntimes(writes: Required<Figures>['writes']): CountedDowntimes {
  return writes.anyClient ?? writes;
}

/** Returns undefined if the system accepts no writes. */
export function getShownDowntimesOfKind({
  anyClient,
  writes,
  faults,
  unreplaced,
}: MedianFailover): (CountedDowntimes & Pick<MedianFailover, 'unreplaced'>) | undefined {
  return anyClient ?? (writes && { ...writes, faults, unreplaced });
}

/** Returns undefined if the system accepts no writes. */
export function getShownInterruption({ downtime, outage }: Failover): WriteInterruption | undefined {
  return downtime ?? outage;
}

/** Formats the median. Faults that were all left out give `not measured`, never `none`. */
export function formatDowntimes(downtimes: CountedDowntimes): string {
  if (downtimes.faults === 0) return 'not measured';
  return downtimes.failed.length === 0 ? 'none' : formatMedianDowntime(computeMedianOutage(downtimes));
}
