/**
 * Probability distributions of delays. In text, a distribution is a name with parameters, such as
 * `lognormal:median=20ms,sigma=0.5`. A bare duration, such as `20ms`, is a constant delay.
 */

import * as z from 'zod';
import { parseAssignments, parseKnownAssignments } from '../util/assignments.ts';
import { formatDurationExact } from '../util/format-time.ts';
import { didYouMean } from '../util/suggest.ts';
import { expectedValueMessage } from '../util/unit-schemas.ts';
import { parseDuration } from '../util/units.ts';
import { partitionPoint, upperBound } from './arrays.ts';
import { deviationsOfPhi, logNormalUpperTail, phiOfDeviations } from './normal.ts';
import type { Rng } from './random.ts';

/** A duration in milliseconds. */
type Ms = number;

interface DistributionFunctions {
  readonly mean: Ms;
  /** The variance in ms². Like `mean`, it is Infinity if the tail is too heavy for it to exist. */
  readonly variance: number;
  /** Returns the probability that a delay exceeds `x` (the survival function). */
  tail(x: Ms): number;
  /**
   * Maps a standard normal value `z` to the delay at the same quantile. This turns correlated normal values
   * into correlated delays.
   */
  ofNormal(z: number): Ms;
  sample(random: Rng): Ms;
  /** Fills `values` with the same numbers as repeated calls of `sample` would, but faster. */
  readonly fill?: ((random: Rng, values: Float64Array) => void) | undefined;
}

/** A probability distribution of delays, with the name and parameters that define it. */
export interface Distribution extends DistributionFunctions {
  readonly name: DistributionName;
  /** The parameter values by name. Durations are in milliseconds. */
  readonly params: Readonly<Record<string, number>>;
  /** The distribution as text that `parseDistribution` accepts, such as `exponential:mean=20ms`. */
  readonly text: string;
}

interface DistributionParam {
  readonly unit: 'ms' | 'number';
  /** The description of the parameter in help texts and the reference. */
  readonly effect: string;
  /** Set if the value must be strictly positive. Without this key, 0 is allowed too. */
  readonly above?: 0;
}

/**
 * A family of distributions, such as log-normal: its parameters, and a factory for given parameter values.
 */
export interface DistributionFamily<P extends string = string> {
  /** A one-sentence description of the family for help texts and the reference. */
  readonly why: string;
  readonly params: Readonly<Record<P, DistributionParam>>;
  /** Set if the family takes any number of quantiles, such as `p50=20ms`, instead of fixed parameters. */
  readonly quantiles?: DistributionParam;
  /**
   * Creates the distribution with these parameter values. Throws a RangeError if the values contradict each
   * other.
   */
  create(params: Readonly<Record<P, number>>): DistributionFunctions;
}

const time = (effect: string): DistributionParam => ({ unit: 'ms', effect });
const positiveTime = (effect: string): DistributionParam => ({ unit: 'ms', effect, above: 0 });
const positive = (effect: string): DistributionParam => ({ unit: 'number', effect, above: 0 });
const define = <P extends string>(definition: DistributionFamily<P>): DistributionFamily<P> => definition;

const upperTail = (z: number): number => Math.exp(logNormalUpperTail(z));

/** The built-in families of delay distributions, by name. */
export const distributionFamilies = {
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
        fill(random, values) {
          random.fill(values);
          for (let i = 0; i < values.length; i++) values[i] = min + (max - min) * values[i]!;
        },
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
      // The inverse Mills ratio: truncation moves the mean by this many standard deviations.
      const mills = Math.exp(-0.5 * z0 * z0) / Math.sqrt(2 * Math.PI) / above;
      const truncationPhi = phiOfDeviations(z0);
      return {
        mean: centre + sd * mills,
        variance: sd * sd * (1 + z0 * mills - mills * mills),
        tail: (x) => (x < 0 ? 1 : upperTail((x - centre) / sd) / above),
        ofNormal(z) {
          const y = above > 1 - 1e-12 ? z : deviationsOfPhi(phiOfDeviations(z) + truncationPhi);
          return Math.max(0, centre + sd * y);
        },
        sample(random) {
          for (;;) {
            const value = centre + sd * random.normal();
            // Rejection sampling ends quickly: the mean is not negative, so at least half of all draws are
            // accepted.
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
      ofNormal: (z) => -mean * logNormalUpperTail(z),
      sample: (random) => random.exponential(mean),
      fill(random, values) {
        random.fill(values);
        for (let i = 0; i < values.length; i++) values[i] = -mean * Math.log1p(-values[i]!);
      },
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
      ofNormal: (z) => scale * Math.exp(-logNormalUpperTail(z) / shape),
      sample: (random) => scale * (1 - random.float()) ** (-1 / shape),
    }),
  }),
  empirical: define<string>({
    why: 'Built from quantiles that you measured. Delays are spread evenly between one quantile and the next.',
    params: {},
    quantiles: time('Quantiles such as p50 or p99.9. p0 (minimum) and p100 (maximum) are required.'),
    create(params) {
      const { mean, variance, tail, exceeded } = interpolateQuantiles(params);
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

type DistributionName = keyof typeof distributionFamilies;

/**
 * Creates a distribution from its name and parameters, with durations in milliseconds. The optional `shift`
 * parameter is added to every delay.
 */
export function createDistribution(
  name: DistributionName,
  { shift = 0, ...familyParams }: Readonly<Record<string, number>>,
): Distribution {
  const definition: DistributionFamily = distributionFamilies[name];
  const { mean, variance, tail, ofNormal, sample, fill } = definition.create(familyParams);
  const params = { ...familyParams, ...(shift > 0 && { shift }) };
  const assignments = Object.entries(params).map(([param, value]) => {
    const isUnitless = definition.params[param]?.unit === 'number';
    return `${param}=${isUnitless ? value : formatDurationExact(value)}`;
  });
  const named = { name, params, text: `${name}:${assignments.join(',')}` };
  if (shift === 0) return { ...named, mean, variance, tail, ofNormal, sample, fill };
  return {
    ...named,
    mean: mean + shift,
    variance,
    tail: (x) => tail(x - shift),
    ofNormal: (z) => shift + ofNormal(z),
    sample: (random) => shift + sample(random),
    fill:
      fill &&
      ((random, values) => {
        fill(random, values);
        for (let i = 0; i < values.length; i++) values[i]! += shift;
      }),
  };
}

const SHIFT_PARAM = time('Added to each delay.');

/** Caches parsed distributions by their text, because thousands of trials use the same few distributions. */
const distributionCache = new Map<string, Distribution>();

/**
 * Parses a distribution such as `exponential:mean=20ms`, or a bare duration.
 * @throws RangeError if the text is invalid. The message gives the problem but not its location in a file.
 */
export function parseDistribution(text: string): Distribution {
  const distribution = distributionCache.get(text) ?? parseUncached(text);
  distributionCache.set(text, distribution);
  return distribution;
}

function parseUncached(text: string): Distribution {
  const constant = parseDuration(text);
  if (constant !== undefined) return createDistribution('constant', { value: constant });
  const [, name = '', rest = ''] = /^\s*([^:]*?)\s*(?::(.*))?$/s.exec(text) ?? [];
  if (!Object.hasOwn(distributionFamilies, name)) {
    const knownNames = Object.keys(distributionFamilies);
    throw new RangeError(
      `unknown distribution "${name}"${didYouMean(name, knownNames)} (use a duration, or one of: ${knownNames.join(', ')})`,
    );
  }
  const { params: fixedParams, quantiles }: DistributionFamily =
    distributionFamilies[name as DistributionName];
  const quantileParams = quantiles
    ? findQuantileNames(rest).map((quantileName) => [quantileName, quantiles] as const)
    : [];
  const acceptedParams: Readonly<Record<string, DistributionParam>> = {
    ...fixedParams,
    ...Object.fromEntries(quantileParams),
    shift: SHIFT_PARAM,
  };
  const knownParams = Object.keys(acceptedParams).map((param) => (param === 'shift' ? 'shift?' : param));
  const params: Record<string, number> = {};
  for (const [param, value] of parseKnownAssignments(rest, knownParams, name)) {
    params[param] = parseParamValue(value, acceptedParams[param]!, `${name}: ${param}`);
  }
  return createDistribution(name as DistributionName, params);
}

function findQuantileNames(assignments: string): string[] {
  const names = parseAssignments(assignments).map(({ name }) => name);
  return names.filter((name) => QUANTILE_NAME.test(name));
}

function parseParamValue(text: string, { unit, above }: DistributionParam, label: string): number {
  const value = unit === 'ms' ? parseDuration(text) : Number(text === '' ? Number.NaN : text);
  if (value === undefined || !Number.isFinite(value)) {
    throw new RangeError(
      `${label} must be ${unit === 'ms' ? 'a duration such as 20ms' : 'a number'}, not "${text}"`,
    );
  }
  if (value < 0 || (above === 0 && value === 0)) throw new RangeError(`${label} must be above 0`);
  return value;
}

/**
 * The schema of a field that holds a distribution, such as `'exponential:mean=20ms'`. The parsed value is the
 * normalised text, not a distribution object.
 */
export const distributionTextSchema: z.ZodType<string, string> = z
  .string({
    error: expectedValueMessage('expected a distribution such as "exponential:mean=20ms", or a duration'),
  })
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

// Empirical distributions are defined by quantiles, so one line of text can describe a measured sample.

/** Matches the name of a quantile parameter, from `p0` (the minimum) to `p100` (the maximum). */
const QUANTILE_NAME: RegExp = /^p(?:100|\d{1,2}(?:\.\d{1,6})?)$/;

/**
 * The percentiles that describe a sample. They are denser in the upper tail, because long delays cause
 * suspicions.
 */
const SAMPLE_PERCENTILES = [
  ...Array.from({ length: 100 }, (_, percent) => percent),
  ...Array.from({ length: 9 }, (_, i) => (991 + i) / 10),
  ...Array.from({ length: 9 }, (_, i) => (9991 + i) / 100),
  99.999,
  100,
];

/**
 * Formats a sample of delays as the text of an `empirical` distribution. Its cumulative probabilities differ
 * from the sample's by at most 0.01, and by less for long delays.
 * @param delays non-negative delays in ms, in any order
 */
export function formatEmpiricalDistribution(delays: Float64Array): string {
  if (delays.length === 0) throw new RangeError('empirical: the sample is empty');
  const sorted = delays.toSorted();
  const assignments = SAMPLE_PERCENTILES.map((percent) => {
    const rank = (percent / 100) * (sorted.length - 1);
    const below = Math.floor(rank);
    const low = sorted[below]!;
    const value = low + (rank - below) * ((sorted[below + 1] ?? low) - low);
    return `p${percent}=${Number(value.toFixed(3))}ms`;
  });
  return `empirical:${assignments.join(',')}`;
}

interface QuantileInterpolation {
  readonly mean: number;
  readonly variance: number;
  /** Returns the probability that a delay exceeds `x`. */
  tail(x: number): number;
  /** Returns the delay that is exceeded with the given probability. This is the inverse of `tail`. */
  exceeded(probability: number): number;
}

/**
 * Builds a distribution that interpolates linearly between quantiles.
 * @param params delays by quantile name, such as `p50`
 */
function interpolateQuantiles(params: Readonly<Record<string, number>>): QuantileInterpolation {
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
  const tailProbabilities = Float64Array.from(knots, ({ above }) => above);
  const values = Float64Array.from(knots, ({ value }) => value);
  let mean = 0;
  let square = 0;
  for (let i = 1; i < values.length; i++) {
    const mass = tailProbabilities[i - 1]! - tailProbabilities[i]!;
    const low = values[i - 1]!;
    const high = values[i]!;
    mean += (mass * (low + high)) / 2;
    square += (mass * (low * low + low * high + high * high)) / 3;
  }
  return {
    mean,
    variance: Math.max(0, square - mean * mean),
    tail(x) {
      if (x < values[0]!) return 1;
      // If several quantiles equal `x`, use the last, because a delay equal to `x` does not exceed `x`.
      const i = Math.max(0, upperBound(values, x) - 1);
      if (i === values.length - 1) return 0;
      return (
        tailProbabilities[i]! -
        ((tailProbabilities[i]! - tailProbabilities[i + 1]!) * (x - values[i]!)) /
          (values[i + 1]! - values[i]!)
      );
    },
    exceeded(probability) {
      const knotsReached = partitionPoint(
        tailProbabilities.length,
        (at) => tailProbabilities[at]! >= probability,
      );
      const i = Math.min(values.length - 2, Math.max(0, knotsReached - 1));
      const fraction =
        (probability - tailProbabilities[i + 1]!) / (tailProbabilities[i]! - tailProbabilities[i + 1]!);
      return values[i + 1]! - fraction * (values[i + 1]! - values[i]!);
    },
  };
}
