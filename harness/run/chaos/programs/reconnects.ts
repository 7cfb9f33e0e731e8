/** Finds the moments of a trial in which a program connected again. */
import { linkName, type Ms } from '../../../base/model/cluster.ts';
import type { TimeSpan } from '../../../trace/timeline.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';

/** The first requests follow a handshake, so its span is extended by this factor. A judgement call. */
const HANDSHAKE_MARGIN = 1.25;

/**
 * A slow reconnect mostly waits for a retransmission, so only this much of its end counts. A judgement call:
 * five round trips on the default network.
 */
const MAX_HANDSHAKE_MS: Ms = 10;

/**
 * Returns the first moments of each reconnect that succeeded, in order. A span covers the handshake, and ends
 * soon after the program trusted its peer. Times count from the end of the warm-up, like
 * those of faults.
 */
export function listReconnects({ plan, opened, observations }: RecordedTrial): TimeSpan[] {
  const { warmup } = plan.scenario;
  const reconnects = observations.flatMap(({ link, from: start, opinions }) => {
    const attempts = opened[linkName({ from: link.to, to: link.from })] ?? [];
    const changes = opinions[0] ?? [];
    return changes.flatMap(({ state, at }, i): TimeSpan[] => {
      const distrustedSince: Ms = changes[i - 1]?.at ?? start;
      const attempt = attempts.findLast((time) => time >= distrustedSince && time < at);
      if (state !== 'trust' || attempt === undefined || attempt < warmup) return [];
      const length = Math.min(at - attempt, MAX_HANDSHAKE_MS);
      const from = at - length - warmup;
      return [{ from, until: from + HANDSHAKE_MARGIN * length }];
    });
  });
  return reconnects.sort((a, b) => a.from - b.from);
}
