/** Describes the trial that was in progress when `flatline outage` was killed or its disk filled up. */
import { formatMeasuredSeconds } from '../../../base/util/format-time.ts';
import type { UnfinishedOutageTry } from '../judge/unfinished.ts';

export function describeUnfinishedTry({ number, observed, failed }: UnfinishedOutageTry): string {
  const finding =
    failed > 0 ? `write downtime of at least ${formatMeasuredSeconds(failed)}` : 'no outage up to then';
  return `Trial ${number} did not finish and is not counted: its journal ends ${formatMeasuredSeconds(observed)} after --break started, and shows ${finding}.`;
}
