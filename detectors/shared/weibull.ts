/**
 * The Weibull distribution F(t) = 1 − exp(−(t / scale)^shape) with a given mean and standard deviation
 * (method of moments).
 *
 * The shape k solves Γ(1 + 2/k) / Γ(1 + 1/k)² = 1 + (deviation / mean)², and scale = mean / Γ(1 + 1/k). Both
 * depend only on deviation / mean. So they are solved once on a grid of that ratio and then interpolated,
 * which makes a fit fast enough for every heartbeat.
 */

/**
 * ln Γ(x) for x ≥ 1 with an error of about 1e-15: Stirling's series, shifted to x ≥ 12 by Γ(x + 1) = x·Γ(x).
 */
export function lnGamma(x: number): number {
  let shifted = x;
  let product = 1;
  while (shifted < 12) product *= shifted++;
  const inverse = 1 / (shifted * shifted);
  const series =
    (1 / 12 - inverse * (1 / 360 - inverse * (1 / 1260 - inverse * (1 / 1680 - inverse / 1188)))) / shifted;
  return (
    (shifted - 0.5) * Math.log(shifted) - shifted + 0.5 * Math.log(2 * Math.PI) + series - Math.log(product)
  );
}

/**
 * The range of the coefficient of variation (deviation / mean). It corresponds to Weibull shapes from about
 * 128 down to about 0.15.
 */
const MIN_VARIATION = 0.01;
const MAX_VARIATION = 50;
const STEPS = 1200;
const LN_MIN_VARIATION = Math.log(MIN_VARIATION);
const STEP = (Math.log(MAX_VARIATION) - LN_MIN_VARIATION) / STEPS;

/**
 * The interpolation table, built on first use. Each cell of ln(deviation / mean) has eight cubic
 * coefficients: four for 1 / shape, and four for ln(scale / mean).
 */
let grid: Float64Array | undefined;

/** A Weibull distribution that is refitted in place, so that a heartbeat allocates no memory. */
export class WeibullDistribution {
  #mean = Number.NaN;
  #inverseShape = Number.NaN;
  /** The fitted scale relative to the mean, as ln(scale / mean). */
  #lnScale = Number.NaN;

  get shape(): number {
    return 1 / this.#inverseShape;
  }

  get scale(): number {
    return this.#mean * Math.exp(this.#lnScale);
  }

  fit(mean: number, deviation: number): void {
    grid ??= buildGrid();
    const variation = Math.min(MAX_VARIATION, Math.max(MIN_VARIATION, deviation / mean));
    const place = (Math.log(variation) - LN_MIN_VARIATION) / STEP;
    const cell = Math.min(STEPS, Math.floor(place));
    const t = place - cell;
    const i = 8 * cell;
    this.#mean = mean;
    this.#inverseShape = grid[i]! + t * (grid[i + 1]! + t * (grid[i + 2]! + t * grid[i + 3]!));
    this.#lnScale = grid[i + 4]! + t * (grid[i + 5]! + t * (grid[i + 6]! + t * grid[i + 7]!));
  }

  /** Returns the silence that is exceeded with probability exp(−level), where `lnLevel` is ln(level). */
  silenceOf(lnLevel: number): number {
    return this.#mean * Math.exp(this.#lnScale + this.#inverseShape * lnLevel);
  }

  /** Returns the level of a silence: −ln of the probability of a longer silence. */
  levelOf(silence: number): number {
    return Math.exp((Math.log(silence / this.#mean) - this.#lnScale) / this.#inverseShape);
  }
}

function buildGrid(): Float64Array {
  const inverses = Array.from(
    { length: STEPS + 4 },
    (_, i) => 1 / solveShape(Math.exp(LN_MIN_VARIATION + (i - 1) * STEP)),
  );
  const lnScales = inverses.map((inverse) => -lnGamma(1 + inverse));
  const cells = Array.from({ length: STEPS + 1 }, (_, cell) => [
    fitCubic(inverses, cell),
    fitCubic(lnScales, cell),
  ]);
  return Float64Array.from(cells.flat(2));
}

/**
 * Returns the coefficients, by ascending power, of the Lagrange cubic through the four points around a cell.
 * `points[cell]` is the point to the left of the cell.
 */
function fitCubic(points: readonly number[], cell: number): number[] {
  const [a, b, c, d] = points.slice(cell, cell + 4) as [number, number, number, number];
  return [b, c - a / 3 - b / 2 - d / 6, (a + c) / 2 - b, (d - a) / 6 + (b - c) / 2];
}

/** Finds the shape that has the given coefficient of variation, by bisection on a log scale. */
function solveShape(variation: number): number {
  const target = Math.log1p(variation * variation);
  let low = Math.log(0.1);
  let high = Math.log(1000);
  for (let i = 0; i < 45; i++) {
    const middle = (low + high) / 2;
    const inverse = Math.exp(-middle);
    // The coefficient of variation falls as the shape grows.
    if (lnGamma(1 + 2 * inverse) - 2 * lnGamma(1 + inverse) > target) low = middle;
    else high = middle;
  }
  return Math.exp((low + high) / 2);
}
