/** Tests the metadata of the detectors, such as their tuning grids and how long they remember an outage. */
import { expect, test } from 'vitest';
import { toScenarioParamSyntax } from '../harness/base/util/params.ts';
import { detectors } from './index.ts';

const context = { interval: 200 };
const FOREVER = Number.POSITIVE_INFINITY;

function parse(name: string, params: Record<string, unknown>) {
  return detectors[name]!.params.parse(params) as Record<string, unknown>;
}

test('every detector has a title, a rule and a formula for reports', () => {
  const incomplete = Object.values(detectors).filter(
    ({ title, rule, formula }) => !(title && rule && formula),
  );
  expect(incomplete.map(({ name }) => name)).toEqual([]);
});

test.each([
  ...['aten', 'chen', 'exponential', 'hazelcast', 'kappa', 'phi', 'quantile', 'satzger', 'weibull'].map(
    (name) => [name, { window: 17 }, 17] as const,
  ),
  // `bertier` remembers the larger of `window` and ⌈10 / gamma⌉ heartbeats.
  ['bertier', { window: 17, gamma: 0.3 }, 34],
  ['bertier', { window: 50, gamma: 0.3 }, 50],
  // `control-chart` remembers ⌈10 / lambda⌉ heartbeats, but never forgets a mean or deviation that it
  // measured.
  ['control-chart', { lambda: 0.3, mean: '1s', deviation: '1ms' }, 34],
  ['control-chart', { mean: '1s' }, FOREVER],
  ['control-chart', { deviation: '1ms' }, FOREVER],
  // `ewma` remembers ⌈20 / lambda⌉ heartbeats.
  ['ewma', { lambda: 0.3 }, 67],
  ['increasing', {}, FOREVER],
  ['missed', {}, 0],
  ['missed', { mode: 'slot', reset: 'leaky-bucket' }, FOREVER],
  ['quantile', { mode: 'p2' }, FOREVER],
  // `rto` remembers ⌈10 / min(a, b)⌉ heartbeats.
  ['rto', { a: 0.3, b: 0.5 }, 34],
  ['rto', { a: 0.5, b: 0.25 }, 40],
  ['sfd', {}, FOREVER],
  ['two-window', { short: 3, long: 17 }, 17],
] as const)('%s with %j remembers an outage for %d heartbeats', (name, params, heartbeats) => {
  expect(detectors[name]!.memory!(parse(name, params))).toBe(heartbeats);
});

test.each([
  ...['akka', 'cassandra', 'exponential', 'hazelcast', 'kappa', 'phi', 'weibull'].map(
    (name) => [name, { threshold: 2.5 }, 2.5] as const,
  ),
  ['aten', { theta: 0.75 }, 0.75],
  ['satzger', { theta: 0.75 }, 0.75],
  ['increasing', {}, 1],
  ['missed', { misses: 4 }, 4],
] as const)('%s with %j suspects at level %d', (name, params, level) => {
  expect(detectors[name]!.threshold!(parse(name, params), context)).toBeCloseTo(level, 6);
});

test.each(Object.keys(detectors).filter((name) => detectors[name]!.family))(
  'the margin of %s rises with the parameter of its family',
  (name) => {
    const { param, margin } = detectors[name]!.family!;
    const defaults = parse(name, {});
    const doubled = { ...defaults, [param]: 2 * Number(defaults[param]) };
    expect(margin(doubled, context)).toBeGreaterThan(margin(defaults, context));
  },
);

/**
 * The first and the last value of each parameter in each detector's tuning grid. Durations are in
 * milliseconds, for an interval of 200 ms.
 */
const GRID_RANGES: Record<string, Record<string, unknown[]>> = {
  fixed: { timeout: [210, 4000] },
  missed: { misses: [1, 20], mode: ['timer', 'slot'] },
  increasing: { timeout: [210, 400], increment: [20, 200] },
  'nfd-s': { delta: [20, 4000] },
  'nfd-u': { alpha: [0, 4000] },
  chen: { window: [1, 1000], alpha: [0, 4000] },
  bertier: { phi: [1, 16], gamma: [0.01, 0.2], beta: [0, 1] },
  rto: { k: [1, 12], a: [0.0625, 0.25] },
  'two-window': { alpha: [0, 4000], long: [100, 1000] },
  sfd: { detectWithin: [300, 1000], step: [10, 40] },
  phi: { threshold: [0.5, 16], window: [10, 1000], minStd: [0, 50] },
  akka: { threshold: [1, 16], pause: [0, 2400], minStd: [20, 20], firstEstimate: [200, 200] },
  hazelcast: { threshold: [1, 16], pause: [0, 2400], minStd: [20, 20], firstEstimate: [200, 200] },
  cassandra: { threshold: [1, 16] },
  exponential: { threshold: [0.301, 8], window: [30, 1000] },
  weibull: { threshold: [0.5, 16], window: [30, 1000] },
  satzger: { scale: [1, 3], theta: [0.5, 1], window: [100, 1000] },
  aten: { scale: [1, 3], theta: [0.5, 1], window: [30, 1000] },
  kappa: { threshold: [0.5, 20], shape: ['step', 'ramp'] },
  quantile: { margin: [0, 4], p: [0.9, 0.999], extra: [0, 200] },
  ewma: { l: [2.7, 10], lambda: [0.05, 0.3], minStd: [2, 20] },
  'control-chart': { l: [2.7, 10], lambda: [0.05, 0.3] },
  'pull-score': { most: [4, 17] },
};

test.each(Object.entries(GRID_RANGES))('the grid of %s covers its range', (name, expected) => {
  const axes = Object.entries(detectors[name]!.grid(context)) as [string, unknown[]][];
  const ranges = axes.map(([param, values]) => [param, [values[0], values.at(-1)]]);
  expect(Object.fromEntries(ranges)).toEqual(expected);
});

test.each(Object.keys(detectors))('the grid of %s has valid values', (name) => {
  const { grid, params } = detectors[name]!;
  const axes = Object.entries(grid(context)) as [string, unknown[]][];
  expect(axes).not.toEqual([]);
  const settings = axes.flatMap(([param, values]) => values.map((value) => ({ [param]: value })));
  expect(
    settings.filter((setting) => !params.safeParse(toScenarioParamSyntax(params, setting)).success),
  ).toEqual([]);
});
