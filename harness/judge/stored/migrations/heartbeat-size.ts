/** Recovers the heartbeat size, which results and baselines did not store up to 0.10. */
import type { ScenarioResult } from '../../../base/result.ts';
import { hashJson } from '../../../base/util/hash.ts';

/** The largest `heartbeat.bytes` that those releases accepted. */
const MAX_HEARTBEAT_BYTES = 60_000;

type Hashed = Pick<ScenarioResult, 'cluster' | 'interval' | 'pattern' | 'transport' | 'content'>;

/**
 * The hash of the `heartbeat` section was stored, and so were its other fields. The size is therefore the
 * value that reproduces the hash. Trying all sizes takes about 0.1 s.
 */
export function recoverHeartbeatSize(scenario: Hashed): Pick<ScenarioResult, 'heartbeatBytes'> {
  const { cluster, interval, pattern, transport, content } = scenario;
  const stored = content['heartbeat'];
  if (!stored || cluster === 'real') return {};
  // A stored `push` is ambiguous: a scenario without a protocol is described as `push` too.
  const patternLists = pattern === 'push' ? [[], ['push']] : [pattern.split(', ')];
  for (let bytes = 1; bytes <= MAX_HEARTBEAT_BYTES; bytes++) {
    for (const patterns of patternLists) {
      if (hashJson({ interval, pattern: patterns, transport, bytes }).startsWith(stored))
        return { heartbeatBytes: bytes };
    }
  }
  return {};
}
