/** Two weeks of heartbeats on networks that misbehave in different ways. */
import type { Link, Ms } from '../../base/model.ts';
import { lowerBound } from '../../base/stats/arrays.ts';
import { distributionOf } from '../../base/stats/distributions.ts';
import { Rng } from '../../base/stats/random.ts';
import { HOUR } from '../../base/util/units.ts';
import { generate } from '../../trace/generate/generate.ts';
import type { TraceModel } from '../../trace/generate/models.ts';
import { type About, type Heard, sharedFloats, sharedInts, type Trace } from '../../trace/trace.ts';

export interface RecordedNetwork {
  readonly kind: string;
  /** Advice is given on the first half, and judged on the second. */
  readonly halves: readonly [Trace, Trace];
}

export interface GeneratedNetwork {
  readonly seed: number;
  /** Length of both halves together. */
  readonly days: number;
}

/** Of docs/evidence/backtest.md. Once advice has been changed because of these networks, take others. */
export const PAGE = { first: 3000, networks: 36, days: 14 } as const;

const INTERVAL: Ms = 1000;
const DAY: Ms = 24 * HOUR;

type Trouble = (random: Rng) => Partial<TraceModel> & { readonly drift?: Ms };

const between = (random: Rng, low: number, high: number): number => low * (high / low) ** random.float();

/** Each draws its own severity. */
const troubles: Readonly<Record<string, Trouble>> = {
  quiet: () => ({}),
  jitter: (random) => ({
    delay: distributionOf('lognormal', {
      median: between(random, 5, 100),
      sigma: between(random, 0.5, 1.2),
    }),
    correlation: 0.9,
  }),
  'burst loss': (random) => {
    const length = between(random, 1.5, 6);
    return { bursts: { kind: 'gilbert', enter: between(random, 0.0001, 0.005) / length, leave: 1 / length } };
  },
  pauses: (random) => ({
    stalls: {
      every: between(random, HOUR / 2, 12 * HOUR),
      for: distributionOf('lognormal', { median: between(random, 500, 15_000), sigma: 0.5 }),
    },
  }),
  outages: (random) => ({
    outages: [
      {
        every: between(random, 0.5 * DAY, 4 * DAY),
        for: distributionOf('lognormal', { median: between(random, 10_000, 120_000), sigma: 1 }),
      },
    ],
  }),
  'drifting delay': (random) => ({ drift: between(random, 50, 1000) }),
};

/** Outages are what advice gets wrong most easily, so that more networks have them. */
const kinds: readonly string[] = [...Object.keys(troubles), 'outages', 'outages'];

/** @param days length of both halves together */
export function generateNetwork(seed: number, days: number): RecordedNetwork {
  const kind = kinds[seed % kinds.length]!;
  const random = new Rng(seed, 'network');
  const { drift = 0, ...trouble } = troubles[kind]!(random);
  const model: TraceModel = {
    interval: INTERVAL,
    schedule: 'absolute',
    delay: distributionOf('lognormal', { median: between(random, 0.2, 40), sigma: 0.3 }),
    correlation: 0,
    loss: 0,
    fifo: true,
    ...trouble,
  };
  const count = Math.round((days * DAY) / INTERVAL);
  const heard = { at: sharedFloats(count), seq: sharedInts(count), sentAt: sharedFloats(count) };
  let rows = 0;
  // the delay rises and falls every day, and a little more from day to day
  const driftAt = (time: Ms): Ms => drift * (1 + Math.sin((2 * Math.PI * time) / DAY) + time / (days * DAY));
  const link = { from: 'sender', to: 'observer' };
  const making = generate(model, count, link, new Rng(seed), {
    heard(seq, sentAt, at) {
      heard.at[rows] = at + driftAt(at);
      heard.seq[rows] = seq;
      heard.sentAt[rows++] = sentAt;
    },
    lost: () => undefined,
  });
  let step = making.next();
  while (!step.done) step = making.next();
  const columns = {
    at: heard.at.subarray(0, rows),
    seq: heard.seq.subarray(0, rows),
    sentAt: heard.sentAt.subarray(0, rows),
  };
  const about: About = {
    name: `${kind} ${seed}`,
    interval: INTERVAL,
    sendTimes: 'stamped',
    clock: 'of the generator',
    origin: 'generated',
    seed,
  };
  return { kind, halves: halvesOf(link, columns, step.value.until, about) };
}

/** Two recordings, each with half of the time. */
export function halvesOf(link: Link, { at, seq, sentAt }: Heard, until: Ms, about: About): [Trace, Trace] {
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
            lost: { seq: sharedInts(0), sentAt: sharedFloats(0) },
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
