/** The distributions of random delays, written from their definitions in docs/reference/cli.md. */
import type { Ms } from '../../base/model/cluster.ts';
import { lowerBound, sumBy, upperBound } from '../../base/stats/arrays.ts';
import { parseWrittenDuration } from './quantities.ts';

export interface DelayLaw {
  /** Identifies the law in messages and caches. */
  readonly text: string;
  readonly min: Ms;
  /** For a law without a maximum, the delay that only `NEGLIGIBLE_PROBABILITY` of all draws exceed. */
  readonly max: Ms;
  quantile(probability: number): Ms;
}

/** A judgement call: the tests draw fewer than a million delays in all. */
const NEGLIGIBLE_PROBABILITY = 1e-9;

function createLaw(text: string, quantile: (probability: number) => Ms): DelayLaw {
  return { text, min: quantile(NEGLIGIBLE_PROBABILITY), max: quantile(1 - NEGLIGIBLE_PROBABILITY), quantile };
}

export function createUniformLaw(min: Ms, max: Ms): DelayLaw {
  return createLaw(`uniform from ${min} to ${max} ms`, (probability) => min + (max - min) * probability);
}

/** Returns the law of a delay that hits only the fraction `rate` of the messages. */
export function createOccasionalLaw(rate: number, law: DelayLaw): DelayLaw {
  return createLaw(`${law.text} with probability ${rate}`, (probability) =>
    probability < 1 - rate ? 0 : law.quantile((probability - (1 - rate)) / rate),
  );
}

/** Parses a duration, or a distribution such as `lognormal:median=80ms,sigma=0.4`. */
export function parseDelayLaw(written: unknown): DelayLaw {
  const text = String(written);
  const [family, list] = text.split(':');
  if (list === undefined) return createLaw(text, () => parseWrittenDuration(written));
  const params = new Map(list.split(',').map((param) => param.split('=') as [string, string]));
  const shift = parseWrittenDuration(params.get('shift') ?? 0);
  const quantile = createQuantileFunction(family!, params);
  return createLaw(text, (probability) => shift + quantile(probability));
}

function createQuantileFunction(family: string, params: Map<string, string>): (probability: number) => Ms {
  switch (family) {
    case 'uniform':
      return createUniformLaw(
        parseWrittenDuration(params.get('min')),
        parseWrittenDuration(params.get('max')),
      ).quantile;
    case 'exponential': {
      const mean = parseWrittenDuration(params.get('mean'));
      return (probability) => -mean * Math.log(1 - probability);
    }
    case 'lognormal': {
      const median = parseWrittenDuration(params.get('median'));
      const sigma = Number(params.get('sigma'));
      return (probability) => median * Math.exp(sigma * approximateNormalQuantile(probability));
    }
    case 'pareto': {
      const scale = parseWrittenDuration(params.get('scale'));
      const shape = Number(params.get('shape'));
      return (probability) => scale / (1 - probability) ** (1 / shape);
    }
    default:
      throw new Error(`the judge has no rule for the distribution ${family}`);
  }
}

/** Abramowitz and Stegun, formula 26.2.23. The error is below 0.00045. */
function approximateNormalQuantile(probability: number): number {
  const t = Math.sqrt(-2 * Math.log(Math.min(probability, 1 - probability)));
  const numerator = 2.515517 + 0.802853 * t + 0.010328 * t ** 2;
  const denominator = 1 + 1.432788 * t + 0.189269 * t ** 2 + 0.001308 * t ** 3;
  return Math.sign(probability - 0.5) * (t - numerator / denominator);
}

const REFERENCE_POINTS = 8192;
/** Multiples of these irrational numbers fill the unit cube evenly (a Kronecker sequence), one per law. */
const KRONECKER_STEPS = [2, 3, 5, 7, 11, 13, 17, 19].map(Math.sqrt);
const referenceSums = new Map<string, Float64Array>();

export function describeLawSum(laws: readonly DelayLaw[]): string {
  return laws.map(({ text }) => text).join(' + ');
}

/** Returns the probabilities that a sum of independent draws is below `min`, and at most `max`. */
export function rankInLawSum(laws: readonly DelayLaw[], min: Ms, max: Ms): { low: number; high: number } {
  const key = describeLawSum(laws);
  const sums = referenceSums.get(key) ?? computeReferenceSums(laws);
  referenceSums.set(key, sums);
  return { low: lowerBound(sums, min) / sums.length, high: upperBound(sums, max) / sums.length };
}

function computeReferenceSums(laws: readonly DelayLaw[]): Float64Array {
  return Float64Array.from({ length: REFERENCE_POINTS }, (_, point) =>
    sumBy(laws.entries(), ([i, law]) => law.quantile(((point + 1) * KRONECKER_STEPS[i]!) % 1)),
  ).sort();
}
