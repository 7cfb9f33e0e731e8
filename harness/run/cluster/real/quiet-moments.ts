import type { FaultEvent, Ms } from '../../../base/model.ts';

/** How long before a fault a read starts. This is enough time to read back what a client has written. */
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
