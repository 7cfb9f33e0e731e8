import { expect, test } from 'vitest';
import { planRun } from '../../app/config/select.ts';
import { defineDetector } from '../../base/detector.ts';
import { parseDetectorInputs } from '../../judge/candidates/resolve.ts';
import { fitScenarios } from './fit-run.ts';
import { countTuningTrials } from './tuning-length.ts';

const crashes = { name: 'crashes', for: '10s', faults: [{ fault: 'crash', node: 'senders' }] };
const withFault = (name, fault) => ({
  name,
  phases: [{ name: 'faulty', for: '60s', faults: [fault] }, crashes],
});
const lossy = withFault('lossy', { fault: 'loss', rate: '20%' });
const paused = (length) =>
  withFault('paused', { fault: 'pause', node: 'senders', at: '5s', every: '20s', for: length });

async function fitRun(named, detectors, options = {}, stop = new AbortController().signal) {
  const selection = {
    cluster: 'simulated',
    fit: true,
    trials: 8,
    jobs: 1,
    ...options,
    budget: { perHour: options.budget ?? 100, unit: 'hour' },
  };
  const { scenarios } = await planRun(undefined, {
    named,
    detectors: parseDetectorInputs(detectors, '.'),
    ...selection,
  });
  return fitScenarios(scenarios, { stop, log() {} });
}

const getTimeout = ({ candidates }) => candidates[0].params.timeout;

// A timeout of just over k intervals has 36,000 · (1 − p) · p^k false positives per hour under independent loss.
test.each([2, 3, 4])('a fixed timeout tolerates the %i intervals that the formula demands', async (k) => {
  const [scenario] = await fitRun([lossy], ['fixed'], { budget: 3 * 36_000 * 0.8 * 0.2 ** k });
  expect(getTimeout(scenario)).toBeGreaterThan(1.02 * 100 * k);
  expect(getTimeout(scenario)).toBeLessThan(1.05 * 100 * k);
  const { kind, cliffDistance, curve } = scenario.fit.settings[0].outcome;
  expect(kind).toBe('within budget');
  expect(cliffDistance).toBeLessThanOrEqual(0.05);
  expect(curve[0].perHour.value).toBeGreaterThan(scenario.fit.budget);
  expect(curve.at(-1).perHour.value).toBeLessThan(scenario.fit.budget);
});

test('one setting suits all scenarios, also far beyond the grid', async () => {
  const timeouts = (await fitRun([lossy, paused('5s')], ['fixed'])).map(getTimeout);
  expect(timeouts[1]).toBe(timeouts[0]);
  expect(timeouts[0]).toBeGreaterThan(5050);
  expect(timeouts[0]).toBeLessThan(5350);
});

test('each interval gets its own setting', async () => {
  const timeouts = (await fitRun([lossy], ['fixed'], { interval: [100, 200], budget: 500 })).map(getTimeout);
  expect(timeouts.map((timeout) => Math.floor(timeout / 100))).toEqual([3, 6]);
});

test('names the scenario in which no setting meets the budget, unless its truth excuses the suspicions', async () => {
  const [{ fit: impossible }] = await fitRun([lossy, paused('12s')], ['fixed']);
  expect(impossible.settings[0].outcome).toMatchObject({ kind: 'over budget', scenarios: ['paused'] });
  const [excused] = await fitRun([{ ...paused('12s'), truth: { paused: 'suspect' } }], ['fixed']);
  expect(excused.fit.settings[0].outcome.kind).toBe('within budget');
  expect(getTimeout(excused)).toBeLessThan(110);
});

test('fits a live run, and a scenario without crashes', async () => {
  const [scenario] = await fitRun([{ ...lossy, phases: [lossy.phases[0]] }], ['fixed'], {
    cluster: 'live',
    trials: 1,
    budget: 700,
  });
  expect([scenario.cluster, scenario.trials, scenario.fit.tuning.trials]).toEqual(['live', [0], 8]);
  expect(Math.floor(getTimeout(scenario) / 100)).toBe(3);
});

test('keeps the parameters that the user wrote, and finds another margin', async () => {
  const [{ candidates }] = await fitRun(
    [paused('1s')],
    ['phi:threshold=8,window=10,samples=keep,maxTimeout=1h'],
  );
  expect(candidates[0].params).toMatchObject({ threshold: 8, window: 10, maxTimeout: 3_600_000 });
  // φ = 8 lies 5.61 deviations above the mean gap.
  expect(5.61 * candidates[0].params.minStd).toBeCloseTo(1020, -2);
});

const eager = {
  name: 'eager',
  params: { eagerness: 1 },
  create: ({ eagerness }) => ({ heartbeat: (at) => at + 1000 / eagerness }),
};

test('fits a user’s detector over its grid, whichever way the parameter acts, or else runs it as it is', async () => {
  const withGrid = defineDetector({ ...eager, name: 'gridded', grid: () => ({ eagerness: [0.5, 1] }) });
  const [{ candidates, fit: stored }] = await fitRun([lossy], [withGrid, defineDetector(eager)], {
    budget: 700,
  });
  expect(candidates.map(({ params }) => Math.floor(10 / params.eagerness))).toEqual([3, 10]);
  expect(stored.settings[1].outcome).toEqual({ kind: 'not fitted', reason: 'no grid' });
});

test('a detector that always suspects is no fit', async () => {
  const broken = defineDetector({
    ...eager,
    grid: () => ({ eagerness: [1, 2] }),
    create: () => ({ heartbeat: (at) => at }),
  });
  const [{ fit: stored }] = await fitRun([lossy], [broken]);
  expect(stored.settings[0].outcome).toEqual({ kind: 'not fitted', reason: 'no usable setting' });
});

test('reports a detector that fails during the fit, and stops when asked', async () => {
  const create = () => ({ heartbeat: (at, seq) => (seq === 300 ? Number.NaN : at + 900) });
  const broken = defineDetector({ ...eager, grid: () => ({ eagerness: [1, 2] }), create });
  await expect(fitRun([lossy], [broken])).rejects.toMatchObject({ code: 'detector-failed' });
  await expect(fitRun([lossy], ['fixed'], {}, AbortSignal.abort())).rejects.toMatchObject({
    name: 'AbortError',
  });
});

test.each([
  ['as long as the run', 20, 10, 20],
  ['longer than a run that cannot show the budget', 1, 1, 44],
  ['shorter than a run that is far longer than the budget needs', 1000, 10, 33],
  ['limited by memory', 1000, 0.01, 293],
])('tuning is %s', async (_, trials, budget, expected) => {
  const { scenarios } = await planRun(undefined, { named: ['steady-loss'], cluster: 'simulated', trials });
  expect(countTuningTrials(scenarios, budget)).toEqual([expected]);
});

test.each([
  [{ eagerness: [1, 2] }, 'is not a function'],
  [() => [{ eagerness: 1 }], 'does not return an object'],
  [() => ({ eagernes: [1, 2] }), 'unknown parameter "eagernes"'],
  [() => ({ eagerness: 1 }), 'no list of values'],
  [() => ({ eagerness: ['1ms'] }), 'not a number'],
])('rejects the grid %s', async (grid, problem) => {
  await expect(fitRun([lossy], [defineDetector({ ...eager, grid })])).rejects.toMatchObject({
    code: 'invalid-value',
    message: expect.stringContaining(problem),
  });
});

test('does not tune an initial guess to fade between an early fault and the crash', async () => {
  const early = withFault('early', { fault: 'pause', node: 'senders', at: '1s', for: '2s' });
  const [{ candidates }] = await fitRun([early], ['cassandra'], { budget: 10 });
  // The timeout with a full window of 100 ms gaps still tolerates the pause.
  expect(candidates[0].params.threshold * Math.LN10 * 100).toBeGreaterThan(1900);
});
