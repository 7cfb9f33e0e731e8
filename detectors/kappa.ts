import * as z from 'zod';
import { defineDetector } from '../harness/base/detector.ts';
import { duration } from '../harness/base/util/unit-schemas.ts';
import { ExpectedArrivalState } from './shared/arrivals.ts';
import type { DetectorListing } from './shared/listing.ts';
import { arrivalWindowParam } from './shared/params.ts';

/**
 * κ accrual counts overdue heartbeats. Each contributes 0 to 1, depending on how late it is: 1 as soon as it
 * is `from` late (step), or a fraction that rises between `from` and `to` (ramp).
 */
export default defineDetector({
  name: 'kappa',
  title: 'κ accrual',
  cite: 'Hayashibara, Défago, Katayama, Flexible Failure Detection with κ-FD, JAIST IS-RR-2004-006; Défago et al., Definition and Specification of Accrual Failure Detectors, DSN 2005',
  rule: 'suspect when `threshold` heartbeats are overdue, where a slightly late heartbeat counts as a fraction',
  formula: 'κ(now) = sum over j > ℓ of c(now − EA(j));  τ = EA(ℓ+1) + x with κ = threshold after x',
  params: {
    threshold: z
      .number()
      .positive()
      .max(1000)
      .default(2)
      .describe(
        'Number of missed heartbeats. A late heartbeat counts as a fraction of a miss. Higher: fewer false positives, slower detection.',
      ),
    shape: z
      .enum(['step', 'ramp'])
      .default('ramp')
      .describe('How a late heartbeat counts: `step` in full at once, `ramp` gradually.'),
    from: duration
      .prefault('0ms')
      .describe(
        'Lateness at which a heartbeat starts to count. Longer: tolerates more jitter, slower detection.',
      ),
    to: duration
      .optional()
      .describe('Lateness at which a heartbeat counts in full, for `ramp` (default: `from` + one interval).'),
    window: arrivalWindowParam,
  },
  problem: ({ from, to }) =>
    to !== undefined && to <= from ? { param: 'to', message: 'must be longer than `from`' } : undefined,
  memory: ({ window }) => window,
  needsFixedSchedule: ({ window }) => window > 1,
  grid: () => ({ threshold: [0.5, 1, 1.5, 2, 3, 5, 10, 20], shape: ['step', 'ramp'] as const }),
  family: {
    param: 'threshold',
    margin: (params, { interval }) => findThresholdCrossing(buildRamp(params, interval), params.threshold),
    level: (late, params, { interval }) => kappaAfter(buildRamp(params, interval), late),
    create: ({ window }, { interval }) => new ExpectedArrivalState(window, interval),
  },
});

/** Describes how a late heartbeat's contribution to the suspicion level κ rises from 0 to 1. */
interface Ramp {
  readonly from: number;
  /** The time over which a heartbeat's contribution rises from 0 to 1, in milliseconds. 0 for a step. */
  readonly width: number;
  readonly interval: number;
}

function buildRamp(params: { shape: string; from: number; to?: number | undefined }, interval: number): Ramp {
  const { shape, from, to = from + interval } = params;
  return { from, width: shape === 'step' ? 0 : to - from, interval };
}

/**
 * Returns κ when the first missing heartbeat is `late` milliseconds overdue: the number of heartbeats that
 * count in full, plus the partial contributions of later heartbeats.
 */
function kappaAfter({ from, width, interval }: Ramp, late: number): number {
  if (late < from) return 0;
  const due = Math.floor((late - from) / interval) + 1;
  const full = late < from + width ? 0 : Math.floor((late - from - width) / interval) + 1;
  let level = full;
  for (let j = full; j < due; j++) level += (late - from - j * interval) / width;
  return level;
}

/**
 * Returns the lateness at which κ reaches `threshold`. κ is linear between the points where a heartbeat
 * starts to count or counts in full.
 */
function findThresholdCrossing(ramp: Ramp, threshold: number): number {
  const { from, width, interval } = ramp;
  const whole = Math.ceil(threshold) - 1;
  if (width === 0) return from + whole * interval;
  const breakpoints: number[] = [];
  for (let j = 0; j <= whole + Math.ceil(width / interval) + 1; j++) {
    breakpoints.push(from + j * interval, from + width + j * interval);
  }
  breakpoints.sort((a, b) => a - b);
  const after = breakpoints.findIndex((late) => kappaAfter(ramp, late) >= threshold);
  const low = breakpoints[after - 1]!;
  const high = breakpoints[after]!;
  const below = kappaAfter(ramp, low);
  const above = kappaAfter(ramp, high);
  return low + ((threshold - below) / (above - below)) * (high - low);
}

export const listing: DetectorListing = {
  typicalParams: () => ({ threshold: 2 }),
  standings: { title: 'κ accrual', approach: 'predict the next heartbeat', row: 9 },
  suiteParams: { 300: 'threshold=1.5', 500: 'threshold=3.5' },
  papers: [
    {
      key: 'defago2005',
      author: 'Défago, Xavier and Urbán, Péter and Hayashibara, Naohiro and Katayama, Takuya',
      title: 'Definition and Specification of Accrual Failure Detectors',
      year: 2005,
      booktitle: 'International Conference on Dependable Systems and Networks (DSN)',
    },
    {
      key: 'hayashibara2004kappa',
      author: 'Hayashibara, Naohiro and Défago, Xavier and Katayama, Takuya',
      title: 'Flexible Failure Detection with κ-FD',
      year: 2004,
      institution: 'Japan Advanced Institute of Science and Technology',
      number: 'IS-RR-2004-006',
    },
  ],
};
