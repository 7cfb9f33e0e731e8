/**
 * Distributions of delays. As text, a distribution is its name and parameters, such as `lognormal:median=20ms,sigma=0.5`; a
 * duration alone is a constant.
 */

import * as z from 'zod';
import { parseAssignments, readSettings } from '../util/assignments.ts';
import { formatDurationExact } from '../util/format-time.ts';
import { didYouMean } from '../util/suggest.ts';
import { expectedNot, parseDuration } from '../util/units.ts';
import { partitionPoint, upperBound } from './arrays.ts';
import { deviationsOfPhi, logUpperTail, phiOfDeviations } from './normal.ts';
import type { Rng } from './random.ts';

/** Milliseconds. */
type Ms = number;

interface Shape {
  readonly mean: Ms;
  /** ms². Infinity if it does not exist, like the mean. */
  readonly variance: number;
  /** Pr(D > x). */
  tail(x: Ms): number;
  /**
   * The delay with the same rank as z in the standard normal distribution. It turns correlated normal numbers into correlated
   * delays.
   */
  ofNormal(z: number): Ms;
  sample(random: Rng): Ms;
}

export interface Distribution extends Shape {
  readonly name: DistributionName;
  /** Times are in milliseconds. */
  readonly params: Readonly<Record<string, number>>;
  /** What `parseDistribution` reads. */
  readonly text: string;
}

interface Param {
  readonly unit: 'ms' | 'number';
  readonly effect: string;
  /** Values must be above 0, not only at least 0. */
  readonly above?: 0;
}

export interface DistributionKind<P extends string = string> {
  readonly why: string;
  readonly params: Readonly<Record<P, Param>>;
  /** Takes any number of quantiles instead, such as `p50=20ms`. */
  readonly quantiles?: Param;
  /** Throws RangeError if the parameters contradict each other. */
  create(params: Readonly<Record<P, number>>): Shape;
}

const time = (effect: string): Param => ({ unit: 'ms', effect });
const positiveTime = (effect: string): Param => ({ unit: 'ms', effect, above: 0 });
const positive = (effect: string): Param => ({ unit: 'number', effect, above: 0 });
const define = <P extends string>(definition: DistributionKind<P>): DistributionKind<P> => definition;

const upperTail = (z: number): number => Math.exp(logUpperTail(z));

export const distributions = {
  constant: define({
    why: 'A fixed delay.',
    params: { value: time('The delay.') },
    create: ({ value }) => ({
      mean: value,
      variance: 0,
      tail: (x) => (x < value ? 1 : 0),
      ofNormal: () => value,
      sample: () => value,
    }),
  }),
  uniform: define({
    why: 'Uniform between a minimum and a maximum.',
    params: { min: time('Minimum.'), max: time('Maximum.') },
    create({ min, max }) {
      if (max < min) throw new RangeError('uniform: max must be at least min');
      return {
        mean: (min + max) / 2,
        variance: (max - min) ** 2 / 12,
        tail: (x) => (x < min ? 1 : x >= max ? 0 : (max - x) / (max - min)),
        ofNormal: (z) => max - (max - min) * upperTail(z),
        sample: (random) => min + (max - min) * random.float(),
      };
    },
  }),
  normal: define({
    why: 'Normal, truncated at 0. mean=0ms gives a half-normal distribution.',
    params: {
      mean: time('The mean before truncation.'),
      sd: positiveTime('The standard deviation before truncation.'),
    },
    create({ mean: centre, sd }) {
      const z0 = -centre / sd;
      const above = upperTail(z0);
      // inverse Mills ratio: truncation moves the mean by this many standard deviations
      const mills = Math.exp(-0.5 * z0 * z0) / Math.sqrt(2 * Math.PI) / above;
      const cut = phiOfDeviations(z0);
      return {
        mean: centre + sd * mills,
        variance: sd * sd * (1 + z0 * mills - mills * mills),
        tail: (x) => (x < 0 ? 1 : upperTail((x - centre) / sd) / above),
        ofNormal(z) {
          const y = above > 1 - 1e-12 ? z : deviationsOfPhi(phiOfDeviations(z) + cut);
          return Math.max(0, centre + sd * y);
        },
        sample(random) {
          for (;;) {
            const value = centre + sd * random.normal();
            // at least half of them are
            if (value >= 0) return value;
          }
        },
      };
    },
  }),
  lognormal: define({
    why: 'Log-normal: most delays are near the median, and some are several times longer.',
    params: {
      median: positiveTime('The median delay.'),
      sigma: positive('Standard deviation of the logarithm. A larger value gives a longer tail.'),
    },
    create({ median, sigma }) {
      const mean = median * Math.exp((sigma * sigma) / 2);
      const ofNormal = (z: number): Ms => median * Math.exp(sigma * z);
      return {
        mean,
        variance: mean * mean * Math.expm1(sigma * sigma),
        tail: (x) => (x <= 0 ? 1 : upperTail(Math.log(x / median) / sigma)),
        ofNormal,
        sample: (random) => ofNormal(random.normal()),
      };
    },
  }),
  exponential: define({
    why: 'The time between random, independent events.',
    params: { mean: positiveTime('The mean, which is also the standard deviation.') },
    create: ({ mean }) => ({
      mean,
      variance: mean * mean,
      tail: (x) => Math.exp(-Math.max(0, x) / mean),
      ofNormal: (z) => -mean * logUpperTail(z),
      sample: (random) => random.exponential(mean),
    }),
  }),
  pareto: define({
    why: 'A heavy-tailed power law. If shape is near 1, the longest delay is about as long as all other delays combined.',
    params: {
      scale: positiveTime('Minimum.'),
      shape: positive(
        'A smaller value gives a longer tail: a delay exceeds x with probability (scale / x)^shape. The mean is infinite if shape ≤ 1. The variance is infinite if shape ≤ 2.',
      ),
    },
    create: ({ scale, shape }) => ({
      mean: shape > 1 ? (scale * shape) / (shape - 1) : Number.POSITIVE_INFINITY,
      variance:
        shape > 2 ? (scale * scale * shape) / ((shape - 1) ** 2 * (shape - 2)) : Number.POSITIVE_INFINITY,
      tail: (x) => (x <= scale ? 1 : (scale / x) ** shape),
      ofNormal: (z) => scale * Math.exp(-logUpperTail(z) / shape),
      sample: (random) => scale * (1 - random.float()) ** (-1 / shape),
    }),
  }),
  empirical: define<string>({
    why: 'Built from quantiles that you measured. Delays are spread evenly between one quantile and the next.',
    params: {},
    quantiles: time('Quantiles such as p50 or p99.9. p0 (minimum) and p100 (maximum) are required.'),
    create(params) {
      const { mean, variance, tail, exceeded } = quantilesOf(params);
      return {
        mean,
        variance,
        tail,
        ofNormal: (z) => exceeded(upperTail(z)),
        sample: (random) => exceeded(1 - random.float()),
      };
    },
  }),
};

type DistributionName = keyof typeof distributions;

/** A distribution by name and parameters, in milliseconds. `shift` is added to every delay. */
export function distributionOf(
  name: DistributionName,
  { shift = 0, ...own }: Readonly<Record<string, number>>,
): Distribution {
  const definition: DistributionKind = distributions[name];
  const { mean, variance, tail, ofNormal, sample } = definition.create(own);
  const params = { ...own, ...(shift > 0 && { shift }) };
  const settings = Object.entries(params).map(([param, value]) => {
    const plain = definition.params[param]?.unit === 'number';
    return `${param}=${plain ? value : formatDurationExact(value)}`;
  });
  const named = { name, params, text: `${name}:${settings.join(',')}` };
  if (shift === 0) return { ...named, mean, variance, tail, ofNormal, sample };
  return {
    ...named,
    mean: mean + shift,
    variance,
    tail: (x) => tail(x - shift),
    ofNormal: (z) => shift + ofNormal(z),
    sample: (random) => shift + sample(random),
  };
}

const SHIFT = time('Added to each delay.');

/** Thousands of trials use the same few distributions. */
const parsed = new Map<string, Distribution>();

/** @throws RangeError that says what is wrong, without the place */
export function parseDistribution(text: string): Distribution {
  const distribution = parsed.get(text) ?? readDistribution(text);
  parsed.set(text, distribution);
  return distribution;
}

function readDistribution(text: string): Distribution {
  const constant = parseDuration(text);
  if (constant !== undefined) return distributionOf('constant', { value: constant });
  const [, name = '', rest = ''] = /^\s*([^:]*?)\s*(?::(.*))?$/s.exec(text) ?? [];
  if (!Object.hasOwn(distributions, name)) {
    const known = Object.keys(distributions);
    throw new RangeError(
      `unknown distribution "${name}"${didYouMean(name, known)} (use a duration, or one of: ${known.join(', ')})`,
    );
  }
  const { params: own, quantiles }: DistributionKind = distributions[name as DistributionName];
  const shares = quantiles ? sharesIn(rest).map((share) => [share, quantiles] as const) : [];
  const takes: Readonly<Record<string, Param>> = { ...own, ...Object.fromEntries(shares), shift: SHIFT };
  const known = Object.keys(takes).map((param) => (param === 'shift' ? 'shift?' : param));
  const params: Record<string, number> = {};
  for (const [param, value] of readSettings(rest, known, name)) {
    params[param] = read(value, takes[param]!, `${name}: ${param}`);
  }
  return distributionOf(name as DistributionName, params);
}

function sharesIn(settings: string): string[] {
  const names = parseAssignments(settings).map(({ name }) => name);
  return names.filter((name) => QUANTILE.test(name));
}

function read(text: string, { unit, above }: Param, what: string): number {
  const value = unit === 'ms' ? parseDuration(text) : Number(text === '' ? Number.NaN : text);
  if (value === undefined || !Number.isFinite(value)) {
    throw new RangeError(
      `${what} must be ${unit === 'ms' ? 'a duration such as 20ms' : 'a number'}, not "${text}"`,
    );
  }
  if (value < 0 || (above === 0 && value === 0)) throw new RangeError(`${what} must be above 0`);
  return value;
}

/** Schema of a field such as `'exponential:mean=20ms'`. It stays text. */
export const distributionText: z.ZodType<string, string> = z
  .string({ error: expectedNot('expected a distribution such as "exponential:mean=20ms", or a duration') })
  .transform((text, context) => {
    try {
      return parseDistribution(text).text;
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
      context.addIssue({ code: 'custom', message: error.message });
      return z.NEVER;
    }
  })
  .meta({ unit: 'law', examples: ['20ms', 'exponential:mean=20ms', 'lognormal:median=20ms,sigma=0.5'] });

// Distributions given by quantiles: they describe a sample in one line of text.

/** `p0` (minimum) to `p100` (maximum). */
const QUANTILE: RegExp = /^p(?:100|\d{1,2}(?:\.\d{1,6})?)$/;

/** Percentages to keep. They are finer at the end, because long delays cause suspicions. */
const SHARES = [
  ...Array.from({ length: 100 }, (_, percent) => percent),
  ...Array.from({ length: 9 }, (_, i) => (991 + i) / 10),
  ...Array.from({ length: 9 }, (_, i) => (9991 + i) / 100),
  99.999,
  100,
];

/**
 * The distribution of a sample, as text. Its shares differ from those of the sample by 0.01 at most, and by less for long delays.
 * @param delays ms, at least 0, in any order
 */
export function empiricalDistribution(delays: Float64Array): string {
  if (delays.length === 0) throw new RangeError('empirical: the sample is empty');
  const sorted = delays.toSorted();
  const settings = SHARES.map((percent) => {
    const rank = (percent / 100) * (sorted.length - 1);
    const below = Math.floor(rank);
    const low = sorted[below]!;
    const value = low + (rank - below) * ((sorted[below + 1] ?? low) - low);
    return `p${percent}=${Number(value.toFixed(3))}ms`;
  });
  return `empirical:${settings.join(',')}`;
}

interface Quantiles {
  readonly mean: number;
  readonly variance: number;
  /** Pr(D > x). */
  tail(x: number): number;
  /** The value that is exceeded with this probability. */
  exceeded(chance: number): number;
}

/** @param params values by name, such as p50 */
function quantilesOf(params: Readonly<Record<string, number>>): Quantiles {
  const knots = Object.entries(params)
    .map(([name, value]) => ({ name, above: 1 - Number(name.slice(1)) / 100, value }))
    .sort((a, b) => b.above - a.above);
  knots.forEach(({ name, value, above }, i) => {
    const before = knots[i - 1];
    if (before && value < before.value)
      throw new RangeError(`empirical: ${name} must be at least ${before.name}`);
    if (before && above === before.above) throw new RangeError(`empirical: ${name} is set twice`);
  });
  if (knots[0]?.above !== 1 || knots.at(-1)!.above !== 0) {
    throw new RangeError('empirical: p0 (minimum) and p100 (maximum) are required');
  }
  const aboves = Float64Array.from(knots, ({ above }) => above);
  const values = Float64Array.from(knots, ({ value }) => value);
  let mean = 0;
  let square = 0;
  for (let i = 1; i < values.length; i++) {
    const share = aboves[i - 1]! - aboves[i]!;
    const low = values[i - 1]!;
    const high = values[i]!;
    mean += (share * (low + high)) / 2;
    square += (share * (low * low + low * high + high * high)) / 3;
  }
  return {
    mean,
    variance: Math.max(0, square - mean * mean),
    tail(x) {
      if (x < values[0]!) return 1;
      // the last of equal values, because a value equal to x does not exceed it
      const i = Math.max(0, upperBound(values, x) - 1);
      if (i === values.length - 1) return 0;
      return aboves[i]! - ((aboves[i]! - aboves[i + 1]!) * (x - values[i]!)) / (values[i + 1]! - values[i]!);
    },
    exceeded(chance) {
      const knotsReached = partitionPoint(aboves.length, (at) => aboves[at]! >= chance);
      const i = Math.min(values.length - 2, Math.max(0, knotsReached - 1));
      const share = (chance - aboves[i + 1]!) / (aboves[i]! - aboves[i + 1]!);
      return values[i + 1]! - share * (values[i + 1]! - values[i]!);
    },
  };
}
