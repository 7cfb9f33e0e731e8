import * as z from 'zod';
import { defineWrapper, withAdjustedDeadline } from '../../harness/base/detector.ts';
import { type DelayDistribution, delayAt, parseDelayDistribution } from '../../harness/base/stats/delays.ts';

/** Multiples of this step spread evenly over [0, 1), and apart from the golden ratio that samples heartbeats. */
const QUANTILE_STEP = Math.SQRT2 - 1;

/**
 * Models systems whose timeout is random, or that learn of it at a random time. Successive delays follow a
 * low-discrepancy sequence from `DetectorContext.phase`, so the same heartbeats give the same deadlines.
 */
export default defineWrapper<DelayDistribution>({
  name: 'randomDelay',
  cite: 'client-go’s jittered polls of a lease, memberlist’s probes in random order',
  value: z
    .union([
      z.string().transform((text, context): DelayDistribution => {
        const distribution = parseDelayDistribution(text);
        if (distribution) return distribution;
        context.addIssue({
          code: 'custom',
          message: `expected increasing durations such as "0s:2s" or "0s:1s@90%:5s", not "${text}"`,
        });
        return z.NEVER;
      }),
    ])
    .meta({ examples: ['0s:2s', '0s:1s@90%:5s'] })
    .describe(
      'A random delay that is added to each deadline. `0s:2s` is uniform, and `0s:1s@90%:5s` has a p90 of 1 s and a maximum of 5 s.',
    ) as unknown as z.ZodType<DelayDistribution>,
  wrap: (inner, distribution, { phase = 0 }) => {
    let quantile = phase;
    return withAdjustedDeadline(inner, (deadline) => {
      quantile = (quantile + QUANTILE_STEP) % 1;
      return deadline + delayAt(distribution, quantile);
    });
  },
});
