/**
 * Formats the cells of the failover tables. In `3.20 s (2.90–3.40, 5)`, the numbers are the median, the range
 * and the number of faults.
 */
import type { Ms } from '../../base/model.ts';
import { findMax, findMin } from '../../base/stats/arrays.ts';
import { formatMeasuredSeconds } from '../../base/util/format-time.ts';
import { computeMedianOutage, summarizeFailoversByKind } from '../../judge/scoring/real-systems/failovers.ts';
import { MIN_WRITE_OUTAGE_MS } from '../../trace/writes.ts';
import type { MeasuredFailover } from './data.ts';

/**
 * Formats a table cell with the write downtime and the lost writes. All `faults` must be of the same kind,
 * such as crashes.
 */
export function formatWriteDowntimeCell(faults: readonly MeasuredFailover[]): string {
  const [typical] = summarizeFailoversByKind(faults.map((fault) => ({ ...fault, trial: 0 })));
  if (!typical?.writes) return NOT_MEASURED;
  const { failed } = typical.writes;
  const { typical: time, isLonger } = computeMedianOutage(typical.writes);
  const cell =
    failed.length === 0
      ? `none (${faults.length})`
      : formatCell(failed, faults.length, `${isLonger ? 'over ' : ''}${formatMeasuredSeconds(time)}`);
  // A partitioned node may acknowledge writes that are later lost.
  const lost = faults
    .map(({ outage }) => outage!.forgotten)
    .filter((length) => length >= MIN_WRITE_OUTAGE_MS);
  if (lost.length === 0) return cell;
  const lostText = `${formatMeasuredSeconds(computeMedian(lost))} of writes lost`;
  return failed.length === 0 ? formatCell(lost, faults.length, lostText) : `${cell}, ${lostText}`;
}

/**
 * Formats a table cell with the write downtime of a second client, which uses the default request timeout of
 * a common client library.
 */
export function formatDefaultClientDowntimeCell(faults: readonly MeasuredFailover[]): string {
  return formatWriteDowntimeCell(
    faults.map(({ outage: _, patient = [], ...fault }) => ({ ...fault, outage: patient[0]! })),
  );
}

/**
 * Formats the time from a fault to some event, such as the first suspicion.
 * @param getTime returns undefined if the event never happened
 */
export function formatEventTimeCell(
  faults: readonly MeasuredFailover[],
  getTime: (fault: MeasuredFailover) => Ms | undefined,
): string {
  const times = faults.flatMap((fault) => getTime(fault) ?? []);
  return faults.length === 0
    ? NOT_MEASURED
    : formatCell(times, faults.length, formatMeasuredSeconds(computeMedian(times)));
}

/**
 * Returns the median of some detection times. It uses the same method as the median write downtime, so that a
 * table never shows the detection later than the recovery of writes.
 */
function computeMedian(times: readonly Ms[]): Ms | null {
  return computeMedianOutage({ failed: times, unended: [] }).typical;
}

const NOT_MEASURED = 'not measured yet';

function formatCell(times: readonly Ms[], faults: number, typical: string): string {
  if (times.length === 0) return `never (${faults})`;
  const number = times.length === faults ? String(faults) : `${times.length} of ${faults}`;
  const from = formatMeasuredSeconds(findMin(times)).replace(' s', '');
  const to = formatMeasuredSeconds(findMax(times)).replace(' s', '');
  return `${typical} (${times.length > 1 ? `${from}–${to}, ` : ''}${number})`;
}
