/**
 * Formats the cells of the failover tables. In `3.20 s (2.90–3.40, 5)`, the numbers are the median, the range
 * and the number of faults. The faults of one cell must be of the same kind, such as crashes.
 */
import type { Ms } from '../../base/model/cluster.ts';
import type { Failover } from '../../base/result/failovers.ts';
import { findMax, findMin } from '../../base/stats/arrays.ts';
import { formatMeasuredSeconds } from '../../base/util/format-time.ts';
import {
  computeMedianOutage,
  type DowntimeSelector,
  selectAnyClient,
  summarizeWriteDowntimes,
} from '../../judge/scoring/programs/failovers.ts';
import { MIN_WRITE_OUTAGE_MS } from '../../trace/programs/writes.ts';
import type { FailoverWithLoss } from './data.ts';

const NOT_MEASURED = 'not measured yet';

/** Why the systems that lose acknowledged writes do so with their default settings. */
const LOSS_CAUSES: Readonly<Record<string, string>> = {
  patroni: 'asynchronous replication',
  'redis-sentinel': 'asynchronous replication',
  'redis-sentinel:valkey': 'asynchronous replication',
};

function formatLossCause(system: string | undefined): string {
  const cause = LOSS_CAUSES[system ?? ''];
  return cause === undefined ? '' : ` (cause: ${cause})`;
}

/** Formats the time until any client could write again, and the lost writes. */
export function formatWriteDowntimeCell(faults: readonly FailoverWithLoss[], system?: string): string {
  const downtime = formatClientDowntimeCell(faults, selectAnyClient);
  const losses = [formatLostWrites(faults), formatTotalLosses(faults)].flatMap((text) => text ?? []);
  // Bold type keeps a short downtime from looking like a good result.
  const cell = [downtime, ...losses.map((text) => `**${text}**`)].join('; ');
  return losses.length > 0 ? `${cell}${formatLossCause(system)}` : cell;
}

/** Formats the downtime of one client. A short one misleads if the cluster lost writes, so the cell says so. */
export function formatSingleClientCell(
  faults: readonly FailoverWithLoss[],
  select: DowntimeSelector,
  system?: string,
): string {
  const hasLoss = (formatLostWrites(faults) ?? formatTotalLosses(faults)) !== undefined;
  const downtime = formatClientDowntimeCell(faults, select);
  return hasLoss ? `${downtime}; **writes were lost**${formatLossCause(system)}` : downtime;
}

/** Formats the time until the selected client could write again. */
function formatClientDowntimeCell(faults: readonly Failover[], select: DowntimeSelector): string {
  const summary = summarizeWriteDowntimes(faults, limitToFaultLength(select));
  if (!summary) return NOT_MEASURED;
  const leftOut = summary.duringOutage > 0 ? `; ${summary.duringOutage} left out` : '';
  if (summary.faults === 0) return `${NOT_MEASURED}${leftOut}`;
  if (summary.failed.length === 0) {
    // A single client has no outage if its write only waits for the failover, however long that takes.
    const text = select === selectAnyClient ? `under ${MIN_WRITE_OUTAGE_MS / 1000} s` : 'no outage';
    return `${text} (${summary.faults})${leftOut}`;
  }
  const { typical, isLonger } = computeMedianOutage(summary);
  const median = `${isLonger ? 'over ' : ''}${formatMeasuredSeconds(typical)}`;
  return `${median} ${formatRange(summary.failed, summary.faults)}${leftOut}`;
}

/**
 * Ends an outage that lasted to the end of the trial with its fault. Otherwise its lower bound would show
 * only how much of the trial was left.
 */
function limitToFaultLength(select: DowntimeSelector): DowntimeSelector {
  return (failover) => {
    const downtime = select(failover);
    const { healed = Number.POSITIVE_INFINITY } = failover;
    return downtime?.end === 'open' && downtime.time >= healed ? { ...downtime, end: 'healed' } : downtime;
  };
}

function hasLostAllData({ loss }: FailoverWithLoss): boolean {
  return loss !== undefined && loss.lostBefore > 0 && loss.lostBefore === loss.storedBefore;
}

/** Counts the faults that lost all earlier writes. Their amount would show only when the fault struck. */
function formatTotalLosses(faults: readonly FailoverWithLoss[]): string | undefined {
  const count = faults.filter(hasLostAllData).length;
  return count === 0 ? undefined : `lost all data (${count} of ${faults.length})`;
}

/** States the lost writes together with the length of the fault, on which their amount can depend. */
function formatLostWrites(faults: readonly FailoverWithLoss[]): string | undefined {
  const losses = faults
    .filter((fault) => !hasLostAllData(fault))
    .map(({ loss, healed }) => ({ lost: loss ? loss.until - loss.from : 0, length: healed! }))
    .filter(({ lost }) => lost >= MIN_WRITE_OUTAGE_MS);
  if (losses.length === 0) return undefined;
  const length = formatMeasuredSeconds(computeMedian(losses.map((loss) => loss.length)));
  const fault = `the ${length} ${faults[0]!.kind === 'isolated' ? 'partition' : 'fault'}`;
  const outlastsFault = losses.every((loss) => loss.lost >= loss.length);
  const times = losses.map((loss) => (outlastsFault ? loss.lost - loss.length : loss.lost));
  const median = formatMeasuredSeconds(computeMedian(times));
  const range = formatRange(times, faults.length);
  return outlastsFault
    ? `lost all writes during ${fault} and ${median} more ${range}`
    : `lost ${median} ${range} of writes in ${fault}`;
}

/**
 * Formats the time from a fault to some event, such as the first suspicion.
 * @param getTime returns undefined if the event never happened
 */
export function formatEventTimeCell(
  faults: readonly Failover[],
  getTime: (fault: Failover) => Ms | undefined,
): string {
  if (faults.length === 0) return NOT_MEASURED;
  const times = faults.flatMap((fault) => getTime(fault) ?? []);
  if (times.length === 0) return `never (${faults.length})`;
  return `${formatMeasuredSeconds(computeMedian(times))} ${formatRange(times, faults.length)}`;
}

/**
 * Returns the median of some times. It uses the same method as the median write downtime, so that a table
 * never shows the detection later than the recovery of writes.
 */
function computeMedian(times: readonly Ms[]): Ms | null {
  return computeMedianOutage({ failed: times, unended: [] }).typical;
}

function formatRange(times: readonly Ms[], faults: number): string {
  const number = times.length === faults ? String(faults) : `${times.length} of ${faults}`;
  const from = formatMeasuredSeconds(findMin(times)).replace(' s', '');
  const to = formatMeasuredSeconds(findMax(times)).replace(' s', '');
  return `(${times.length > 1 ? `${from}–${to}, ` : ''}${number})`;
}
