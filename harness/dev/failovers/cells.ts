/** What a cell of the tables says: `3.20 s (2.90–3.40, 5)` is the median, the range, and the number of faults. */
import type { Ms } from '../../base/model.ts';
import { greatest, least } from '../../base/stats/arrays.ts';
import { formatMeasuredSeconds } from '../../base/util/format-time.ts';
import { typicalFailovers, typicalOutage } from '../../judge/scoring/real-systems/failovers.ts';
import { SHORTEST_OUTAGE } from '../../trace/writes.ts';
import type { MeasuredFault } from './data.ts';

/** @param faults of one kind, as all others here */
export function outageCell(faults: readonly MeasuredFault[]): string {
  const [typical] = typicalFailovers(faults.map((one) => ({ ...one, trial: 0 })));
  if (!typical?.writes) return NOTHING;
  const { failed } = typical.writes;
  const { typical: time, isLonger } = typicalOutage(typical.writes);
  const cell =
    failed.length === 0
      ? `none (${faults.length})`
      : cellOf(failed, faults.length, `${isLonger ? 'over ' : ''}${formatMeasuredSeconds(time)}`);
  // a member that is cut off may confirm writes that nobody keeps
  const lost = faults.map(({ outage }) => outage!.forgotten).filter((length) => length >= SHORTEST_OUTAGE);
  if (lost.length === 0) return cell;
  const lostText = `${formatMeasuredSeconds(typicalOf(lost))} of writes lost`;
  return failed.length === 0 ? cellOf(lost, faults.length, lostText) : `${cell}, ${lostText}`;
}

/** The same for the client that most programs use. */
export function patientCell(faults: readonly MeasuredFault[]): string {
  return outageCell(faults.map(({ outage: _, patient = [], ...one }) => ({ ...one, outage: patient[0]! })));
}

/** @param timeOf undefined if it never happened */
export function timeCell(
  faults: readonly MeasuredFault[],
  timeOf: (fault: MeasuredFault) => Ms | undefined,
): string {
  const times = faults.flatMap((one) => timeOf(one) ?? []);
  return faults.length === 0
    ? NOTHING
    : cellOf(times, faults.length, formatMeasuredSeconds(typicalOf(times)));
}

/** The same median as that of outages, so that nobody notices later than writes are back. */
function typicalOf(times: readonly Ms[]): Ms | null {
  return typicalOutage({ failed: times, unended: [] }).typical;
}

const NOTHING = 'not measured yet';

function cellOf(times: readonly Ms[], faults: number, typical: string): string {
  if (times.length === 0) return `never (${faults})`;
  const number = times.length === faults ? String(faults) : `${times.length} of ${faults}`;
  const [from, to] = [least(times), greatest(times)].map((time) =>
    formatMeasuredSeconds(time).replace(' s', ''),
  );
  return `${typical} (${times.length > 1 ? `${from}–${to}, ` : ''}${number})`;
}
