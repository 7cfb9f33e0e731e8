/**
 * The parameter values that the standings try for each detector. The default ranges of `tune` are not used
 * for most detectors, because they do not include slow enough configurations.
 */
import { FIXED_TIMEOUT_SWEEP_LABEL, PHI_AS_PUBLISHED_LABEL } from './data.ts';

/**
 * The limits on the detection time, in seconds. Heartbeats are one second apart, so each limit ends in .5. At
 * a whole second, a few milliseconds would decide whether one more lost heartbeat is tolerated.
 */
export const DETECTION_TIME_LIMITS_SECONDS: readonly number[] = [
  1.5, 2.5, 3.5, 4.5, 5.5, 7.5, 10.5, 15.5, 20.5, 30.5, 60.5,
];

type Values = readonly (number | string)[];

const joinSweep = (values: Values): string => [...new Set(values)].join('|');
const roundToThreeDigits = (value: number): number => Number(value.toPrecision(3));

/**
 * Returns the `--detector` specs to try, by detector name. Anything not listed keeps the values that `tune`
 * tries by default.
 * @param delay the network delay in seconds. The heartbeat interval is one second.
 */
export function buildDetectorSweeps(delay: number): Readonly<Record<string, readonly string[]>> {
  /** For each detection time limit, the timeout in seconds that meets it, counted from the last arrival. */
  const after = DETECTION_TIME_LIMITS_SECONDS.map((limit) => roundToThreeDigits(limit - delay));
  /** The same timeouts as in `after`, counted from the time at which the next heartbeat is due. */
  const late = DETECTION_TIME_LIMITS_SECONDS.map((limit) => roundToThreeDigits(limit - delay - 1));
  const seconds = (values: readonly number[], factor = 1): string =>
    joinSweep(values.map((value) => `${roundToThreeDigits(value * factor)}s`));
  const logarithms = joinSweep(after.map((value) => roundToThreeDigits(value / Math.LN10)));
  const deviations = joinSweep([1, 2, 4, 8, 16, 30, 100, 300]);
  /** A normal distribution reaches φ = 8 at this many standard deviations. */
  const PHI_8 = 5.612;
  return {
    fixed: [`fixed:timeout=${seconds(after)}`],
    missed: [`missed:misses=${joinSweep([1, ...DETECTION_TIME_LIMITS_SECONDS.map(Math.floor)])}`],
    increasing: ['increasing:timeout=1.5s|2.4s|4s|8s|15s|30s,increment=100ms|1s'],
    'nfd-s': [`nfd-s:delta=${seconds(DETECTION_TIME_LIMITS_SECONDS.map((limit) => limit - 1))}`],
    'nfd-u': [`nfd-u:alpha=${seconds(late)}`],
    chen: [`chen:alpha=${seconds(late)},window=1|10|100|1000`],
    'two-window': [`two-window:alpha=${seconds(late)}`],
    kappa: [
      `kappa:threshold=${joinSweep(late)},shape=ramp,window=10|1000`,
      `kappa:threshold=${joinSweep(DETECTION_TIME_LIMITS_SECONDS.map(Math.floor))},shape=step,window=10|1000`,
    ],
    sfd: [`sfd:detectWithin=${seconds(DETECTION_TIME_LIMITS_SECONDS)},step=200ms,window=10|1000`],
    bertier: [`bertier:phi=${deviations},gamma=0.01|0.1,beta=0|1`],
    rto: [`rto:k=${deviations}`, `rto:k=4,a=0.125,minVar=${seconds(late, 1 / 4)}`],
    phi: [
      `phi:threshold=1|2|3|5|8|12|16,window=100|1000,minStd=50ms|100ms|250ms`,
      `phi:threshold=8,window=1000,minStd=${seconds(late, 1 / PHI_8)}`,
      // This variant does not learn gaps during which it suspected the peer, so an outage does not slow it
      // down afterwards.
      `phi:threshold=8,window=1000,samples=skip-if-suspected,minStd=${seconds(late, 1 / PHI_8)}`,
    ],
    akka: [`akka:threshold=8,pause=${seconds([0, ...late.map((value) => Math.max(0, value - 0.56))])}`],
    hazelcast: [
      `hazelcast:threshold=8,pause=${seconds([0, ...late.map((value) => Math.max(0, value - 0.56))])}`,
    ],
    cassandra: [`cassandra:threshold=${logarithms}`],
    exponential: [`exponential:threshold=${logarithms},window=100|1000`],
    weibull: ['weibull:threshold=2|8|16|30|100|300,window=100|1000'],
    satzger: [`satzger:scale=${joinSweep(after)},theta=0.5|0.9,window=1000`],
    aten: [`aten:scale=${joinSweep(after)},theta=0.5|0.9,window=1000`],
    quantile: [`quantile:margin=${joinSweep(late)},p=0.9|0.99,extra=0ms`],
    ewma: [`ewma:l=${deviations},lambda=0.1`, `ewma:l=6,lambda=0.1,minStd=${seconds(late, 1 / 6)}`],
    'control-chart': [
      `control-chart:l=${deviations}`,
      `control-chart:l=6,lambda=0.1,minStd=${seconds(late, 1 / 6)}`,
    ],
    'pull-score': ['pull-score:most=4|6|8|12|17'],
  };
}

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
