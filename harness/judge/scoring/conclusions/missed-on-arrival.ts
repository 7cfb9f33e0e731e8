/**
 * Warns that the detector `missed` tolerates one lost heartbeat fewer than `misses` suggests, unless it has
 * some `grace`.
 */

import type { Candidate } from '../../../base/model/candidate.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import type { Row } from '../../../base/result/row.ts';
import type { ResultWarning } from '../../../base/result.ts';
import { formatDurationAsFlag } from '../../../base/util/format-time.ts';
import { pluralize } from '../../../base/util/text.ts';

/**
 * Returns a warning for each row of `missed` that had false positives, and whose deadline is the moment at
 * which a heartbeat is due.
 * @param rows the row of each candidate
 */
export function warnOfDeadlinesAtHeartbeatArrival(
  candidates: readonly Candidate[],
  rows: readonly Row[],
  scenarioInterval: Ms,
): ResultWarning[] {
  return candidates.flatMap((candidate, i): ResultWarning | [] => {
    const { label, params, interval = scenarioInterval } = candidate;
    if (!expiresOnArrival(candidate, interval) || !rows[i]?.figures.falsePositives) return [];
    const losses = Number(params['misses']) - 1;
    const after = losses > 0 ? ` after ${pluralize(losses, 'lost heartbeat')}` : '';
    return {
      id: 'missed-on-arrival',
      candidate: label,
      message: `${label} expires just as the next heartbeat is due${after}, so jitter decides whether that is a false positive`,
      advice: `add grace=${formatDurationAsFlag(interval / 2)} to wait for that heartbeat`,
    };
  });
}

function expiresOnArrival({ detector, file, modelledSystem, params }: Candidate, interval: Ms): boolean {
  if (detector !== 'missed' || file !== undefined || modelledSystem !== undefined) return false;
  const { misses: _, reset: __, mode, grace, period = interval, ...wrappers } = params;
  const isWrapped = Object.values(wrappers).some((value) => value !== undefined);
  return mode === 'timer' && grace === 0 && period === interval && !isWrapped;
}
