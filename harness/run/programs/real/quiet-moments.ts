import type { Ms } from '../../../base/model/cluster.ts';
import type { FaultEvent } from '../../../base/model/fault.ts';

/**
 * How long before each fault the client starts to read back its writes. The value is a judgement call: the
 * read should finish before the fault begins.
 */
const READ_LEAD_MS: Ms = 500;

/**
 * Returns the times at which to read writes back: shortly before each fault, provided that no other fault is
 * active then.
 */
export function findQuietTimesBeforeFaults(faultEvents: readonly Pick<FaultEvent, 'from' | 'until'>[]): Ms[] {
  const moments = new Set(faultEvents.map(({ from }) => from - READ_LEAD_MS));
  return [...moments]
    .filter((at) => at > 0 && !faultEvents.some(({ from, until }) => from <= at && at < until))
    .sort((a, b) => a - b);
}
