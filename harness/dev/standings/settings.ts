/** The detection-time limits of the standings, and the sweeps that they show without tuning. */
import { FIXED_TIMEOUT_SWEEP_LABEL, PHI_AS_PUBLISHED_LABEL } from './data.ts';

/**
 * The limits on the detection time, in seconds. Heartbeats are one second apart, so each limit ends in .5. At
 * a whole second, a few milliseconds would decide whether one more lost heartbeat is tolerated.
 */
export const DETECTION_TIME_LIMITS_SECONDS: readonly number[] = [
  1.5, 2.5, 3.5, 4.5, 5.5, 7.5, 10.5, 15.5, 20.5, 30.5, 60.5,
];

/**
 * The parameter sweeps whose configurations all appear in the standings. For other detectors, only the best
 * configuration per detection time limit appears.
 */
export const FULLY_SHOWN_SWEEPS: Readonly<Record<string, readonly string[]>> = {
  // Sweep the threshold, with the window size from the paper.
  [PHI_AS_PUBLISHED_LABEL]: ['phi:threshold=0.5|1|2|3|5|8|12|16|30|50|100|200|300,window=1000,minStd=0ms'],
  [FIXED_TIMEOUT_SWEEP_LABEL]: [
    `fixed:timeout=${Array.from({ length: 50 }, (_, i) => `${(i + 11) * 100}ms`).join('|')}`,
  ],
};
