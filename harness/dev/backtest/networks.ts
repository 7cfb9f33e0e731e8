/** Generates heartbeat traces for the backtest, on networks with different kinds of faults. */
import type { Link, Ms } from '../../base/model/cluster.ts';
import { lowerBound } from '../../base/stats/arrays.ts';
import { createDistribution } from '../../base/stats/distributions.ts';
import { Rng } from '../../base/stats/random.ts';
import { HOUR } from '../../base/util/units.ts';
import { generateHeartbeats } from '../../trace/generate/generate.ts';
import type { TraceModel } from '../../trace/generate/models.ts';
import {
  allocateSharedFloat64,
  allocateSharedUint32,
  type ReceivedHeartbeats,
  type Trace,
  type TraceMetadata,
} from '../../trace/trace.ts';

export interface BacktestNetwork {
  readonly kind: string;
  /** The recommendation is computed from the first half of the trace, and evaluated on the second. */
  readonly halves: readonly [Trace, Trace];
}

export interface GeneratedNetworkSpec {
  readonly seed: number;
  /** The length of the whole trace, before it is split in half. */
  readonly days: number;
}

/**
 * The networks of a plain `npm run backtest`: the first seed, the number of networks and their length in days.
 * These seeds were not used to develop tune. Choose new seeds if you change tune because of their results.
 */
export const HELD_OUT_NETWORKS = { first: 4000, networks: 36, days: 14 } as const;

const INTERVAL_MS: Ms = 1000;
const DAY_MS: Ms = 24 * HOUR;

type FaultModel = (random: Rng) => Partial<TraceModel> & { readonly drift?: Ms };

const drawLogUniform = (random: Rng, low: number, high: number): number =>
  low * (high / low) ** random.float();

/** The fault model of each kind of network. Each function draws a random severity. */
const FAULT_MODELS: Readonly<Record<string, FaultModel>> = {
  quiet: () => ({}),
  jitter: (random) => ({
    delay: createDistribution('lognormal', {
      median: drawLogUniform(random, 5, 100),
      sigma: drawLogUniform(random, 0.5, 1.2),
    }),
    correlation: 0.9,
  }),
  'burst loss': (random) => {
    const length = drawLogUniform(random, 1.5, 6);
    return {
      bursts: { kind: 'gilbert', enter: drawLogUniform(random, 0.0001, 0.005) / length, leave: 1 / length },
    };
  },
  pauses: (random) => ({
    stalls: {
      every: drawLogUniform(random, HOUR / 2, 12 * HOUR),
      for: createDistribution('lognormal', { median: drawLogUniform(random, 500, 15_000), sigma: 0.5 }),
    },
  }),
  outages: (random) => ({
    outages: [
      {
        every: drawLogUniform(random, 0.5 * DAY_MS, 4 * DAY_MS),
        for: createDistribution('lognormal', { median: drawLogUniform(random, 10_000, 120_000), sigma: 1 }),
      },
    ],
  }),
  'drifting delay': (random) => ({ drift: drawLogUniform(random, 50, 1000) }),
};

/**
 * The kinds of network, from which the seed selects one. `outages` appears three times, because
 * recommendations go wrong most easily on such networks.
 */
const NETWORK_KINDS: readonly string[] = [...Object.keys(FAULT_MODELS), 'outages', 'outages'];

/**
 * Generates the trace of one network. The seed decides the kind of fault and its severity.
 * @param days the length of the whole trace, before it is split in half
 */
export function generateBacktestNetwork(seed: number, days: number): BacktestNetwork {
  const kind = NETWORK_KINDS[seed % NETWORK_KINDS.length]!;
  const random = new Rng(seed, 'network');
  const { drift = 0, ...faults } = FAULT_MODELS[kind]!(random);
  const model: TraceModel = {
    interval: INTERVAL_MS,
    schedule: 'absolute',
    delay: createDistribution('lognormal', { median: drawLogUniform(random, 0.2, 40), sigma: 0.3 }),
    correlation: 0,
    loss: 0,
    fifo: true,
    ...faults,
  };
  const count = Math.round((days * DAY_MS) / INTERVAL_MS);
  const heard = {
    at: allocateSharedFloat64(count),
    seq: allocateSharedUint32(count),
    sentAt: allocateSharedFloat64(count),
  };
  let rows = 0;
  // The delay follows a daily cycle, on top of a slow upward trend.
  const driftAt = (time: Ms): Ms =>
    drift * (1 + Math.sin((2 * Math.PI * time) / DAY_MS) + time / (days * DAY_MS));
  const link = { from: 'sender', to: 'observer' };
  const generator = generateHeartbeats(model, count, link, new Rng(seed), {
    heard(seq, sentAt, at) {
      heard.at[rows] = at + driftAt(at);
      heard.seq[rows] = seq;
      heard.sentAt[rows++] = sentAt;
    },
    lost: () => undefined,
  });
  let step = generator.next();
  while (!step.done) step = generator.next();
  const columns = {
    at: heard.at.subarray(0, rows),
    seq: heard.seq.subarray(0, rows),
    sentAt: heard.sentAt.subarray(0, rows),
  };
  const about: TraceMetadata = {
    name: `${kind} ${seed}`,
    interval: INTERVAL_MS,
    sendTimes: 'stamped',
    clock: 'of the generator',
    origin: 'generated',
    seed,
  };
  return { kind, halves: splitTraceInHalf(link, columns, step.value.until, about) };
}

/** Splits the heartbeats of one link into two traces at the midpoint in time. */
export function splitTraceInHalf(
  link: Link,
  { at, seq, sentAt }: ReceivedHeartbeats,
  until: Ms,
  about: TraceMetadata,
): [Trace, Trace] {
  const middle = lowerBound(at, until / 2);
  const half = (from: number, to: number, end: Ms): Trace => ({
    about,
    trials: [
      {
        observations: [
          {
            link,
            life: 0,
            from: at[from] ?? 0,
            until: end,
            heard: {
              at: at.subarray(from, to),
              seq: seq.subarray(from, to),
              sentAt: sentAt.subarray(from, to),
            },
            lost: { seq: allocateSharedUint32(0), sentAt: allocateSharedFloat64(0) },
            stalls: [],
            opinions: [],
          },
        ],
        truth: [],
        marks: [],
      },
    ],
    unfinished: false,
  });
  return [half(0, middle, at[middle] ?? until), half(middle, at.length, until)];
}
