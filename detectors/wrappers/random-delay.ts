import * as z from 'zod';
import { defineWrapper, withAdjustedDeadline } from '../../harness/base/detector.ts';
import {
  type DelayQuantiles,
  delayAt,
  formatDelayQuantiles,
  parseDelayQuantiles,
} from '../../harness/base/stats/delays.ts';
import { formatDurationExact } from '../../harness/base/util/format-time.ts';
import { positiveDuration } from '../../harness/base/util/unit-schemas.ts';

/** Multiples of this step spread evenly over [0, 1), and apart from the golden ratio that samples heartbeats. */
const QUANTILE_STEP = Math.SQRT2 - 1;

/** Gives the same number as `% 1`, which would take a fifth of a backtest. */
function stepQuantile(quantile: number): number {
  const sum = quantile + QUANTILE_STEP;
  return sum - Math.floor(sum);
}

/**
 * Models systems whose timeout is random, or that learn of it at a random time. Successive delays follow a
 * low-discrepancy sequence from `DetectorContext.phase`, so the same heartbeats give the same deadlines.
 */
export default defineWrapper<DelayQuantiles>({
  name: 'randomDelay',
  cite: 'client-go’s jittered polls of a lease, memberlist’s probes in random order',
  value: z
    .codec(z.string(), z.custom<DelayQuantiles>(), {
      decode(text, { issues }) {
        const distribution = parseDelayQuantiles(text);
        if (distribution) return distribution;
        const message = `expected increasing durations such as "0s:2s" or "0s:1s@90%:5s", not "${text}"`;
        issues.push({ code: 'custom', message, input: text });
        return z.NEVER;
      },
      encode: (distribution) => formatDelayQuantiles(distribution, formatDurationExact),
    })
    .meta({ examples: ['0s:2s', '0s:1s@90%:5s'] })
    .describe(
      'A random delay that is added to each deadline. `0s:2s` is uniform, and `0s:1s@90%:5s` has a p90 of 1 s and a maximum of 5 s.',
    ),
  wrap: (inner, distribution, { phase = 0 }) => {
    let quantile = phase;
    return withAdjustedDeadline(inner, (deadline) => {
      quantile = stepQuantile(quantile);
      return deadline + delayAt(distribution, quantile);
    });
  },
});

/**
 * Models a random timeout that is drawn again only after a suspicion. All that heartbeats can reveal of it is that
 * it outlasts each silence since then, so each deadline is drawn from the rest of its range. False positives are
 * then as likely as with a single draw, but a link's detection times do not depend on the luck of that draw.
 */
export const keptDelayWrapper = defineWrapper<number>({
  name: 'keptDelay',
  cite: 'etcd-io/raft raft.go, resetRandomizedElectionTimeout',
  value: positiveDuration.describe(
    'A uniformly random delay up to this long, which is drawn again only after a suspicion.',
  ),
  wrap: (inner, longest, { phase = 0 }) => {
    let quantile = phase;
    let undelayed = Number.POSITIVE_INFINITY;
    let outlasted = 0;
    return withAdjustedDeadline(inner, (deadline, at, previous) => {
      outlasted = at >= previous ? 0 : Math.max(outlasted, at - undelayed);
      undelayed = deadline;
      quantile = stepQuantile(quantile);
      return deadline + outlasted + quantile * (longest - outlasted);
    });
  },
});
