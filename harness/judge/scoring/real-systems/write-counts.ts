/** Adds up lost writes so that neither a loss nor a gap in the read-back disappears. */
import { sum } from '../../../base/stats/arrays.ts';
import type { Writes } from '../../../trace/writes.ts';

export type WriteCounts = Pick<Writes, 'confirmed' | 'lost' | 'unread'>;

/** Known losses always count. Without any, `lost` is null unless every write was read back. */
export function sumOfWrites(parts: readonly WriteCounts[]): WriteCounts {
  const unread = sum(parts.map(({ confirmed, lost, unread }) => unread ?? (lost === null ? confirmed : 0)));
  const knownLost = sum(parts.map(({ lost }) => lost ?? 0));
  const isComplete = unread === 0 && parts.every(({ lost }) => lost !== null);
  return {
    confirmed: sum(parts.map(({ confirmed }) => confirmed)),
    lost: knownLost > 0 || isComplete ? knownLost : null,
    ...(unread > 0 && { unread }),
  };
}
