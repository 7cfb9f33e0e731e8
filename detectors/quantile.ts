import * as z from 'zod';
import { defineDetector } from '../harness/base/detector.ts';
import { duration } from '../harness/base/util/unit-schemas.ts';
import { GapQuantileState } from './shared/arrivals.ts';
import type { DetectorListing } from './shared/listing.ts';
import { createQuantileWindow } from './shared/moving-quantile.ts';
import { gapWindowParam } from './shared/params.ts';

/**
 * Sets the timeout to a high quantile of the gaps plus a margin. Unlike φ, it assumes no distribution. The
 * quantile is exact, accurate to 1% (`hdr`), or estimated by the P² algorithm (`p2`), which needs almost no
 * memory and never forgets old gaps.
 */
export default defineDetector({
  name: 'quantile',
  title: 'empirical quantile',
  cite: 'Hyndman, Fan, Sample Quantiles in Statistical Packages, The American Statistician 50(4), 1996, type 7; Jain, Chlamtac, The P² Algorithm, CACM 28(10), 1985',
  rule: 'suspect when the silence exceeds (1 + `margin`) times the quantile `p` of the last `window` gaps, plus `extra`',
  formula: 'τ = T_last + extra + (1 + margin) · Q(p)',
  params: {
    margin: z
      .number()
      .min(0)
      .max(1000)
      .default(0.5)
      .describe(
        'Safety margin, as a fraction of the quantile. Higher: fewer false positives, slower detection.',
      ),
    p: z
      .number()
      .positive()
      .max(1)
      .default(0.99)
      .describe('Quantile of past gaps to use. Higher: fewer false positives. 1 selects the longest gap.'),
    extra: duration
      .prefault('0ms')
      .describe('Fixed safety margin. Longer: fewer false positives with little jitter, slower detection.'),
    mode: z
      .enum(['exact', 'hdr', 'p2'])
      .default('exact')
      .describe(
        '`exact` is the most expensive, `hdr` is accurate to 1%, `p2` needs the least memory but never forgets.',
      ),
    window: gapWindowParam(2),
  },
  memory: ({ mode, window }) => (mode === 'p2' ? Number.POSITIVE_INFINITY : window),
  grid: ({ interval }) => ({
    margin: [0, 0.1, 0.25, 0.5, 1, 2, 4],
    p: [0.9, 0.95, 0.99, 0.999],
    extra: [0, 0.1, 0.5, 1].map((beats) => beats * interval),
  }),
  family: {
    param: 'margin',
    margin: ({ margin }) => 1 + margin,
    create: ({ mode, p, window, extra }, { interval }) =>
      new GapQuantileState(createQuantileWindow(mode, p, window), interval, extra),
  },
});

export const listing: DetectorListing = {
  typicalParams: () => ({ margin: 1 }),
  standings: { title: 'quantile of gaps', approach: 'learn the gap distribution', row: 20 },
  suiteParams: { 300: 'margin=1.5,p=0.9,extra=0ms', 500: 'margin=3.5,p=0.9,extra=0ms' },
  papers: [
    {
      key: 'hyndman1996',
      author: 'Hyndman, Rob J. and Fan, Yanan',
      title: 'Sample Quantiles in Statistical Packages',
      year: 1996,
      journal: 'The American Statistician',
      issue: '50(4)',
    },
  ],
};
