/** Recovers the heartbeat size of a stored result or baseline. */
import type { ScenarioResult } from '../../base/result.ts';
import { hashJson } from '../../base/util/hash.ts';

/** The largest `heartbeat.bytes` that any flatline version accepts. */
const MAX_HEARTBEAT_BYTES = 60_000;

/**
 * Recovers the heartbeat size by brute force. A result stores a hash of the `heartbeat` section and every
 * field of that section except the size, so the size is the value that reproduces the hash. This also works
 * for files of released versions, and takes about 0.1 s at worst.
 * @returns undefined if no size matches, as with a real system, whose section has further fields
 */
export function findHeartbeatSize({
  interval,
  pattern,
  transport,
  content,
}: Pick<ScenarioResult, 'interval' | 'pattern' | 'transport' | 'content'>): number | undefined {
  const stored = content['heartbeat'];
  if (!stored) return undefined;
  // A stored `push` is ambiguous: a scenario without a protocol is described as `push` too.
  const patternLists = pattern === 'push' ? [[], ['push']] : [pattern.split(', ')];
  for (let bytes = 1; bytes <= MAX_HEARTBEAT_BYTES; bytes++) {
    for (const patterns of patternLists) {
      if (hashJson({ interval, pattern: patterns, transport, bytes }).startsWith(stored)) return bytes;
    }
  }
  return undefined;
}
