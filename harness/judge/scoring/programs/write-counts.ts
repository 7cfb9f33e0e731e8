/** Sums the counts of acknowledged and lost writes, without hiding a loss or an incomplete read-back. */
import { sum } from '../../../base/stats/arrays.ts';
import type { ClientWriteSummary } from '../../../trace/trace.ts';

export type WriteCounts = Pick<ClientWriteSummary, 'confirmed' | 'lost' | 'unread'>;

/**
 * Sums write counts. Known losses are always reported. If there are none, `lost` is 0 only if every write was
 * read back, and null otherwise.
 */
export function sumWriteCounts(parts: readonly WriteCounts[]): WriteCounts {
  const unread = sum(parts.map(({ confirmed, lost, unread }) => unread ?? (lost === null ? confirmed : 0)));
  const knownLost = sum(parts.map(({ lost }) => lost ?? 0));
  const isComplete = unread === 0 && parts.every(({ lost }) => lost !== null);
  return {
    confirmed: sum(parts.map(({ confirmed }) => confirmed)),
    lost: knownLost > 0 || isComplete ? knownLost : null,
    ...(unread > 0 && { unread }),
  };
}
