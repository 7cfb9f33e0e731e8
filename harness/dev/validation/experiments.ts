/**
 * Defines the validation experiments: detector configurations with a known formula, and the networks on which
 * they are measured.
 */
import type { Ms } from '../../base/model/cluster.ts';
import { parseDistribution } from '../../base/stats/distributions.ts';
import { formatDurationExact } from '../../base/util/format-time.ts';
import { formatPercent } from '../../base/util/units.ts';
import { computeNfdQuality } from '../../operations/tune/judge/chen-quality.ts';
import type { ScenarioInput } from '../../run/scenario/schema.ts';
import type { DetectorExperiment, FormulaValidationCase, ValidatedMetricName } from './agreement.ts';
import {
  predictNfdEFalsePositiveRecurrence,
  predictPhiFalsePositiveProbability,
  predictPhiMeanDetectionTime,
  predictTimeoutFalsePositives,
} from './formulas.ts';

/** The network that Chen, Toueg and Aguilera simulate in their paper. */
const PAPER_NETWORK = { interval: 1000, loss: 0.01, delay: 'exponential:mean=20ms' } as const;

interface NetworkModel {
  readonly interval: Ms;
  readonly loss: number;
  readonly delay: string;
}

/**
 * The detection-time bounds at which the mean time between false positives, E(T_MR), rises sharply. These
 * bounds are whole heartbeat intervals. A higher bound has fewer false positives, so it needs more trials.
 */
const STEPS: readonly { readonly step: Ms; readonly trials: number }[] = [
  { step: 1000, trials: 1 },
  { step: 2000, trials: 4 },
  { step: 3000, trials: 9 },
];
/**
 * The offsets above each bound in `STEPS` at which the mean time between false positives is measured. That
 * time rises quickly just above a bound, and then stays flat.
 */
const STEP_OFFSETS_MS: readonly Ms[] = [0, 20, 50, 100, 250, 500];

const OTHER_NETWORKS: readonly (NetworkModel & { readonly delta: Ms })[] = [
  { interval: 1000, delta: 300, loss: 0, delay: 'exponential:mean=100ms' },
  { interval: 100, delta: 150, loss: 0.05, delay: 'exponential:mean=50ms' },
  { interval: 1000, delta: 1500, loss: 0.2, delay: 'exponential:mean=500ms' },
  { interval: 1000, delta: 500, loss: 0.01, delay: 'constant:value=20ms' },
];

/**
 * Builds a star scenario on the given network. Phase and scenario names are part of the random seed, so
 * renaming them changes the results.
 */
function buildStarScenario(
  link: NetworkModel,
  senders: number,
  hours: number,
  trials: number,
): ScenarioInput {
  const { interval, loss, delay } = link;
  return {
    description: 'Independent senders on a network with known loss and delays.',
    topology: { shape: 'star', senders },
    heartbeat: { interval: formatDurationExact(interval) },
    warmup: formatDurationExact(20 * interval),
    background: loss === 0 ? [] : [{ fault: 'loss', rate: formatPercent(loss) }],
    simulated: { delay, lag: '0ms' },
    phases: [{ name: 'all', for: `${hours}h` }],
    trials,
  };
}

/** Builds a star scenario in which each sender crashes every thirty heartbeats. */
function buildCrashScenario(link: NetworkModel, senders: number, crashes: number): ScenarioInput {
  const heartbeats = (count: number): string => formatDurationExact(count * link.interval);
  return {
    ...buildStarScenario(link, senders, 1, 1),
    rewarm: heartbeats(6),
    phases: [
      {
        name: 'all',
        for: heartbeats(30 * crashes),
        faults: [{ fault: 'crash', node: 'senders', every: heartbeats(30), for: heartbeats(8) }],
      },
    ],
  };
}

function buildNfdSCase(
  id: string,
  link: NetworkModel,
  delta: Ms,
  quantities: readonly ValidatedMetricName[],
): FormulaValidationCase {
  return {
    id,
    use: { use: 'nfd-s', with: { delta: formatDurationExact(delta) } },
    expected: () => {
      const { interval, loss, delay } = link;
      const network = { loss, delays: parseDistribution(delay) };
      const { recurrence, duration, accuracy, detectionMean } = computeNfdQuality(
        { interval, delta },
        network,
      );
      const predicted = { recurrence, duration, accuracy, detection: detectionMean };
      return Object.fromEntries(
        quantities.map((quantity) => [quantity, predicted[quantity as keyof typeof predicted]]),
      );
    },
  };
}

const FALSE_POSITIVE_METRICS: readonly ValidatedMetricName[] = ['recurrence', 'duration', 'accuracy'];
const REPLAYED_METRICS: readonly ValidatedMetricName[] = [...FALSE_POSITIVE_METRICS, 'detection'];

const formatBound = (bound: Ms): string => `T_D^U=${(bound / 1000).toFixed(2)}`;

const steps: readonly DetectorExperiment[] = STEPS.map(({ step, trials }) => ({
  id: `nfd-s-stairs-${step / 1000}`,
  title: `NFD-S in the paper’s network: T_D^U from ${step / 1000} s`,
  description:
    'A heartbeat every η = 1 s, 1% loss, and exponential delays with a mean of 20 ms. T_D^U = η + δ is the upper bound of the detection time. Just above each whole interval, E(T_MR) grows a hundredfold; it then stays flat while E(T_M) falls. Simulated scenarios, replayed with a crash at every instant.',
  method: { kind: 'simulated', scenario: buildStarScenario(PAPER_NETWORK, 100, 12, trials) },
  interval: PAPER_NETWORK.interval,
  warmup: 10,
  cases: STEP_OFFSETS_MS.map((offset) =>
    buildNfdSCase(
      `NFD-S ${formatBound(step + offset)}`,
      PAPER_NETWORK,
      step + offset - PAPER_NETWORK.interval,
      REPLAYED_METRICS,
    ),
  ),
}));

const scored: DetectorExperiment = {
  id: 'nfd-s-scored',
  title: 'NFD-S in the paper’s network: scored runs',
  description: 'The same network, simulated and scored as in `flatline run`.',
  method: { kind: 'scored', scenario: buildStarScenario(PAPER_NETWORK, 100, 2, 1) },
  interval: PAPER_NETWORK.interval,
  cases: [1000, 1020, 1500, 2000].map((bound) =>
    buildNfdSCase(`NFD-S scored ${formatBound(bound)}`, PAPER_NETWORK, bound - PAPER_NETWORK.interval, [
      'recurrence',
      'duration',
    ]),
  ),
};

const CRASHES_DESCRIPTION =
  'The `crash` fault repeatedly crashes and restarts every sender, and the trials are scored as in `flatline run`. flatline spreads crashes evenly over the heartbeat period, and `error` takes that into account.';

const crashes: DetectorExperiment = {
  id: 'nfd-s-crashes',
  title: 'NFD-S in the paper’s network: crashes',
  description: CRASHES_DESCRIPTION,
  method: { kind: 'scored', scenario: buildCrashScenario(PAPER_NETWORK, 100, 120) },
  interval: PAPER_NETWORK.interval,
  cases: [1000, 1020, 1500, 2000, 2250, 2500, 3000, 3500].map((bound) =>
    buildNfdSCase(`NFD-S crashes ${formatBound(bound)}`, PAPER_NETWORK, bound - PAPER_NETWORK.interval, [
      'detection',
    ]),
  ),
};

const otherNetworks = OTHER_NETWORKS.flatMap((link): DetectorExperiment[] => {
  const { interval, delta, loss, delay } = link;
  const name = `η=${formatDurationExact(interval)} δ=${formatDurationExact(delta)} p_L=${formatPercent(loss)} D=${delay}`;
  const id = `nfd-s-${interval}-${delta}-${delay.split(':')[0]}`;
  const hours = interval / 1000;
  return [
    {
      id,
      title: `NFD-S, ${name}`,
      description: 'A simulated scenario, replayed.',
      method: { kind: 'simulated', scenario: buildStarScenario(link, 100, 6 * hours, 1) },
      interval,
      warmup: 10,
      cases: [buildNfdSCase(`NFD-S ${name}`, link, delta, REPLAYED_METRICS)],
    },
    {
      id: `${id}-crashes`,
      title: `NFD-S, ${name}: crashes`,
      description: CRASHES_DESCRIPTION,
      method: { kind: 'scored', scenario: buildCrashScenario(link, 100, 60) },
      interval,
      cases: [buildNfdSCase(`NFD-S crashes ${name}`, link, delta, ['detection'])],
    },
  ];
});

/** A network whose mean delay exceeds the interval, so that most heartbeats are reordered. */
const REORDERED = { interval: 100, loss: 0.01, delay: 'exponential:mean=150ms' } as const;
const REORDERED_TEXT = 'A heartbeat every η = 100 ms, 1% loss, and exponential delays with a mean of 150 ms.';
/**
 * A window size for Chen's detector, in heartbeats. It is so large that the heartbeats still in flight hardly
 * affect the estimated mean delay.
 */
const LONG_WINDOW = 10_000;

const reordered: readonly DetectorExperiment[] = [
  {
    id: 'reordered',
    title: 'Reordered heartbeats',
    description: `${REORDERED_TEXT} Half of the heartbeats take longer than an interval. The detectors are NFD-S, and NFD-E with the mean delay of the last ${LONG_WINDOW.toLocaleString('en-US')} heartbeats. A simulated scenario, replayed.`,
    method: { kind: 'simulated', scenario: buildStarScenario(REORDERED, 100, 2, 1) },
    interval: REORDERED.interval,
    warmup: LONG_WINDOW,
    cases: [
      ...[200, 350].map((delta) =>
        buildNfdSCase(`NFD-S reordered δ=${delta / 1000}`, REORDERED, delta, REPLAYED_METRICS),
      ),
      ...[50, 200].map((alpha) =>
        buildNfdECase(`NFD-E reordered α=${alpha / 1000}`, REORDERED, { alpha, window: LONG_WINDOW }),
      ),
    ],
  },
  {
    id: 'reordered-crashes',
    title: 'Reordered heartbeats: crashes',
    description: `${REORDERED_TEXT} ${CRASHES_DESCRIPTION}`,
    method: { kind: 'scored', scenario: buildCrashScenario(REORDERED, 100, 60) },
    interval: REORDERED.interval,
    cases: [200, 350].map((delta) =>
      buildNfdSCase(`NFD-S reordered crashes δ=${delta / 1000}`, REORDERED, delta, ['detection']),
    ),
  },
];

const restarts: DetectorExperiment = {
  id: 'restarts',
  title: 'NFD-S in the paper’s network: frequent restarts',
  description:
    'Every sender restarts once in 30 heartbeats. Each false positive begins at the same point of the heartbeat period, so the rate is right only if scoring resumes at every point of it.',
  method: { kind: 'scored', scenario: buildCrashScenario(PAPER_NETWORK, 100, 120) },
  interval: PAPER_NETWORK.interval,
  cases: [buildNfdSCase('NFD-S restarts T_D^U=1.00', PAPER_NETWORK, 0, ['recurrence', 'duration'])],
};

const GAPS = { mean: 1000, sd: 100 } as const;
const NORMAL_GAPS = {
  interval: '500ms',
  schedule: 'relative',
  sendJitter: 'normal:mean=500ms,sd=100ms',
  delay: '0ms',
  loss: '0%',
} as const;

const paperDelays = parseDistribution(PAPER_NETWORK.delay);

function buildNfdECase(
  id: string,
  link: NetworkModel,
  { alpha, window }: { readonly alpha: Ms; readonly window: number },
): FormulaValidationCase {
  return {
    id,
    use: { use: 'chen', with: { alpha: formatDurationExact(alpha), window } },
    expected: () => ({
      recurrence: predictNfdEFalsePositiveRecurrence({
        ...link,
        delays: parseDistribution(link.delay),
        alpha,
        window,
      }),
    }),
  };
}

const timeouts: DetectorExperiment = {
  id: 'timeout',
  title: 'Plain timeout with a cutoff',
  description:
    'The paper’s network and its two cutoffs c: the detector ignores heartbeats with a delay above c, so T_D^U = timeout + c. Simulated scenarios, replayed.',
  method: { kind: 'simulated', scenario: buildStarScenario(PAPER_NETWORK, 100, 12, 3) },
  interval: PAPER_NETWORK.interval,
  warmup: 10,
  cases: [160, 80].flatMap((cutoff) =>
    [1250, 1500, 2000, 2160, 2500, 3000, 3250].map((bound) => {
      const timeout = bound - cutoff;
      return {
        id: `timeout c=${cutoff / 1000} T_D^U=${(bound / 1000).toFixed(2)}`,
        use: {
          use: 'fixed',
          with: { timeout: formatDurationExact(timeout), cutoff: formatDurationExact(cutoff) },
        },
        expected: () =>
          predictTimeoutFalsePositives({ ...PAPER_NETWORK, mean: paperDelays.mean, timeout, cutoff }),
      };
    }),
  ),
};

const estimated: DetectorExperiment = {
  id: 'nfd-e',
  title: 'NFD-E: estimated arrivals',
  description:
    'The paper’s network and the detector `chen`, which estimates the mean delay E(D) from the last n heartbeats. The formula is that of NFD-S with δ = E(D) + α, averaged over the distribution of the estimate. A short window differs most from NFD-S next to a step, at α = 0.98 s and 1 s. A simulated scenario, replayed.',
  method: { kind: 'simulated', scenario: buildStarScenario(PAPER_NETWORK, 100, 12, 1) },
  interval: PAPER_NETWORK.interval,
  warmup: 1000,
  cases: [1, 32, 1000].flatMap((window) =>
    [50, 250, 980, 1000].map((alpha) =>
      buildNfdECase(`NFD-E n=${window} α=${alpha / 1000}`, PAPER_NETWORK, { alpha, window }),
    ),
  ),
};

const phi = (threshold: number, window: number) => ({
  use: 'phi',
  with: { threshold, window, minStd: '0ms' },
});

const phiChances: DetectorExperiment = {
  id: 'phi-gaps',
  title: 'φ with independent normal gaps: false positives',
  description:
    'Gaps of 1 s ± 0.1 s. φ uses the mean and the standard deviation (÷ W) of the last W gaps, without a minimum deviation. Generated traces in which each gap begins at the previous heartbeat, replayed.',
  method: { kind: 'replayed', model: { ...NORMAL_GAPS, count: '101001' }, senders: 80 },
  interval: GAPS.mean,
  warmup: 1001,
  cases: [10, 30, 100, 1000].flatMap((window) =>
    [1, 2, 3, 4].map((threshold) => ({
      id: `φ W=${window} Φ=${threshold}`,
      use: phi(threshold, window),
      expected: () => ({ chance: predictPhiFalsePositiveProbability(threshold, window) }),
    })),
  ),
};

const phiDetection: DetectorExperiment = {
  id: 'phi-detection',
  title: 'φ with independent normal gaps: detection times',
  description:
    'The same gaps with W = 1000, heartbeats without delay, and a crash at every instant. Generated traces, replayed.',
  method: { kind: 'replayed', model: { ...NORMAL_GAPS, count: '51001' }, senders: 40 },
  interval: GAPS.mean,
  warmup: 1001,
  cases: [1, 3, 8].map((threshold) => ({
    id: `φ detection Φ=${threshold}`,
    use: phi(threshold, 1000),
    expected: () => ({ detection: predictPhiMeanDetectionTime(GAPS, threshold, 1000) }),
  })),
};

/**
 * The probability per heartbeat of a false positive, for φ with a window of 30 gaps. No formula exists, so
 * the values come from an independent simulation. `half` is the rounding error: half a unit of the last
 * digit.
 */
const SIMULATED_CHANCES = [
  { threshold: 1, chance: 0.1105, half: 0.00005 },
  { threshold: 2, chance: 0.01526, half: 0.000005 },
  { threshold: 3, chance: 0.00258, half: 0.000005 },
];

const phiScheduled: DetectorExperiment = {
  id: 'phi-schedule',
  title: 'φ with normal delays on a fixed schedule',
  description:
    'A heartbeat every η = 1 s with normal delays of 200 ± 10 ms. Neighbouring gaps share a delay, so they are correlated (ρ = −½). The correlation makes false positives slightly rarer for a short window and changes almost nothing for a long one. The expected values for W = 30 come from an independent simulation and are as precise as its printed digits; those for W = 1000 come from the formula for independent gaps. A simulated scenario, replayed.',
  method: {
    kind: 'simulated',
    scenario: buildStarScenario({ interval: 1000, loss: 0, delay: 'normal:mean=200ms,sd=10ms' }, 100, 6, 1),
  },
  interval: 1000,
  warmup: 1001,
  cases: [
    ...SIMULATED_CHANCES.map(({ threshold, chance, half }) => ({
      id: `φ schedule W=30 Φ=${threshold}`,
      use: phi(threshold, 30),
      expected: () => ({ chance }),
      precision: half / chance,
    })),
    ...[1, 2, 3].map((threshold) => ({
      id: `φ schedule W=1000 Φ=${threshold}`,
      use: phi(threshold, 1000),
      expected: () => ({ chance: predictPhiFalsePositiveProbability(threshold, 1000) }),
    })),
  ],
};

const timeoutScored: DetectorExperiment = {
  id: 'timeout-scored',
  title: 'Plain timeout and NFD-E: scored runs',
  description: 'Some of the configurations above, simulated and scored as in `flatline run`.',
  method: { kind: 'scored', scenario: buildStarScenario(PAPER_NETWORK, 100, 2, 1) },
  interval: PAPER_NETWORK.interval,
  cases: [
    ...timeouts.cases
      .filter(({ id }) => /T_D\^U=(1.25|2.00)$/.test(id))
      .map((validationCase) => ({ ...validationCase, id: `${validationCase.id} scored` })),
    ...estimated.cases
      .filter(({ id }) => /n=(1|32) α=(0.05|0.25|1)$/.test(id))
      .map((validationCase) => ({ ...validationCase, id: `${validationCase.id} scored` })),
  ],
};

export const detectorExperiments: readonly DetectorExperiment[] = [
  ...steps,
  scored,
  crashes,
  ...otherNetworks,
  ...reordered,
  timeouts,
  estimated,
  timeoutScored,
  phiChances,
  phiDetection,
  phiScheduled,
  restarts,
];
