import { describe, expect, test } from 'vitest';
import { planRun } from '../../app/config/select.ts';
import { defineDetector } from '../../base/detector.ts';
import { parseDetectorInputs } from '../../candidates/loading/resolve.ts';
import { fitScenarios } from './fit-run.ts';

const crashes = { name: 'crashes', for: '10s', faults: [{ fault: 'crash', node: 'senders' }] };
const withFault = (name, fault) => ({
  name,
  phases: [{ name: 'faulty', for: '60s', faults: [fault] }, crashes],
});
const lossy = withFault('lossy', { fault: 'loss', rate: '20%' });
const paused = (length) =>
  withFault('paused', { fault: 'pause', node: 'senders', at: '5s', every: '20s', for: length });

async function fitRun(named, detectors, options = {}, stop = new AbortController().signal, log = () => {}) {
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
  return fitScenarios(scenarios, { stop, log });
}

const getTimeout = ({ candidates }) => candidates[0].params.timeout;

// A timeout of just over k intervals has 36,000 · (1 − p) · p^k false positives per hour under independent loss.
test.each([2, 3, 4])('a fixed timeout tolerates the %i intervals that the formula demands', async (k) => {
  const [scenario] = await fitRun([lossy], ['fixed'], { budget: 3 * 36_000 * 0.8 * 0.2 ** k });
  expect(getTimeout(scenario)).toBeGreaterThan(1.02 * 100 * k);
  expect(getTimeout(scenario)).toBeLessThan(1.05 * 100 * k);
  const { kind, cliffDistance, limitedBy } = scenario.fit.settings[0].outcome;
  expect(kind).toBe('within budget');
  expect(cliffDistance).toBeLessThanOrEqual(0.05);
  expect(limitedBy).toBe('budget');
});

test('records that a tolerated pause decided a setting, also one of akka', async () => {
  const tolerant = { ...lossy, thresholds: { tolerated_pause: '>= 2s' } };
  const [{ fit }] = await fitRun([tolerant], ['fixed', 'akka:window=10,minStd=1ms,firstEstimate=100ms']);
  const fitted = fit.settings.slice(0, 2);
  expect(fitted.map(({ outcome }) => outcome.limitedBy)).toEqual(['tolerated pause', 'tolerated pause']);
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
  const thresholds = { missed: '<= 0', undetected: '<= 0' };
  const [{ fit: impossible }] = await fitRun([{ ...lossy, thresholds }, paused('12s')], ['fixed']);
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

test('fits a user’s detector over its grid or the default one, whichever way the parameter acts', async () => {
  const withGrid = defineDetector({ ...eager, name: 'gridded', grid: () => ({ eagerness: [0.5, 1] }) });
  const [{ candidates }] = await fitRun([lossy], [withGrid, defineDetector(eager)], { budget: 700 });
  expect(
    candidates.map(({ label, params }) => [label.split('=')[0], Math.floor(10 / params.eagerness)]),
  ).toEqual([
    ['gridded eagerness', 3],
    ['gridded defaults', 10],
    ['eager eagerness', 3],
    ['eager defaults', 10],
  ]);
});

test('runs a detector as it is if it has nothing to tune, or fails on the default grid', async () => {
  const constant = defineDetector({ name: 'constant', create: () => ({ heartbeat: (at) => at + 900 }) });
  const create = ({ eagerness }) => ({
    heartbeat: (at, seq) => (seq === 300 && eagerness !== 1 ? Number.NaN : at + 1000 / eagerness),
  });
  const [{ fit: stored }] = await fitRun([lossy], [constant, defineDetector({ ...eager, create })]);
  expect(stored.settings.map(({ outcome }) => outcome.reason)).toEqual(['no grid', 'default grid failed']);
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
  const early = withFault('early', { fault: 'pause', node: 'senders', at: '1s', for: '4s' });
  const [{ candidates }] = await fitRun([early], ['cassandra'], { budget: 10 });
  // The timeout with a full window of 100 ms gaps still tolerates the pause.
  expect(candidates[0].params.threshold * Math.LN10 * 100).toBeGreaterThan(3900);
});

describe('milder networks', () => {
  // One link of three is lossy, also while the detectors learn, so phi can be quick on the other two.
  const learned = {
    name: 'learned',
    warmup: '100s',
    background: [{ fault: 'loss', from: 'n1', rate: '10%' }],
    phases: [{ name: 'steady', for: '100s' }, crashes],
  };
  const PHI = ['phi:window=1000,minStd=10ms'];

  test('decide the setting of an adaptive detector, which then holds on other trials', async () => {
    const [{ fit }] = await fitRun([learned], PHI);
    const [{ outcome, heldOut }] = fit.settings;
    expect(outcome.decidedBy.variants).toContain('rarer faults');
    expect(heldOut.map(({ variant, isOverBudget }) => [variant, isOverBudget])).toEqual([
      ['rarer faults', false],
      ['quiet start', false],
    ]);
  });

  test('refute a setting that was fitted to the steady state', async () => {
    const [{ fit }] = await fitRun([learned], PHI, { steadyState: true, budget: 30 });
    expect([fit.milder, fit.settings[0].heldOut]).toEqual([{ kind: 'steady state' }, undefined]);
    const [pasted] = await fitRun([learned], [fit.settings[0].argument], { budget: 30 });
    expect(pasted.fit.settings[0].heldOut.map(({ isOverBudget }) => isOverBudget)).toContain(true);
  });

  test('do not decide a fixed timeout, and do not exist without a recurring fault', async () => {
    const once = withFault('once', { fault: 'pause', node: 'n1', at: '5s', for: '100ms' });
    const [first, second] = await fitRun([lossy, once], ['fixed'], { budget: 700 });
    expect(first.fit.settings[0].outcome.decidedBy).toBeUndefined();
    expect(second.fit.milder).toEqual({ kind: 'derived', variants: [], unchangedFaults: [] });
  });
});

describe('the values that an author wrote', () => {
  const fitOwn = async (params, grid, computeTimeout) => {
    const create = (values) => ({ heartbeat: (at) => at + computeTimeout(values) });
    const own = defineDetector({ name: 'own', params, grid: () => grid, create });
    const [{ candidates }] = await fitRun([paused('1s')], [own], { steadyState: true });
    return candidates[0].params;
  };

  test('a value of the grid wins unrounded, although no descent leads to it', async () => {
    const grid = { a: [0.9, 0.99999, 2], b: [1, 2, 3], c: [1, 2, 3] };
    const timeout = ({ a, b, c }) => (a === 0.99999 && b === 2 && c === 2 ? 1200 : 5000);
    expect(await fitOwn({ a: 0.9, b: 1, c: 1 }, grid, timeout)).toMatchObject({ a: 0.99999, b: 2, c: 2 });
  });

  test.each([
    [1.005, true],
    [1.05, false],
  ])('a default that is %f times as slow stays: %s', async (ratio, expected) => {
    const timeout = ({ isSlow }) => (isSlow ? 2000 * ratio : 2000);
    expect(await fitOwn({ isSlow: true }, { isSlow: [false, true] }, timeout)).toMatchObject({
      isSlow: expected,
    });
  });

  test('only one parameter changes if that is enough', async () => {
    const grid = { factor: [1, 100], base: [0, 2000] };
    const fitted = await fitOwn({ factor: 2, base: '3s' }, grid, ({ factor, base }) => base + 100 * factor);
    expect(fitted).toMatchObject({ factor: 2, base: expect.closeTo(930, -2) });
  });

  test('akka gets no threshold at which jitter would shorten its timeout', async () => {
    const stalls = { fault: 'pause', node: 'senders', at: '5m', for: '1s' };
    const scenario = {
      name: 'stalls',
      heartbeat: { interval: '1s' },
      warmup: '20m',
      phases: [{ name: 'service', for: '6m', faults: [stalls] }, crashes],
    };
    const [{ candidates }] = await fitRun([scenario], ['akka:window=1000,firstEstimate=1s,minStd=10ms'], {
      budget: 5,
    });
    expect(candidates[0].params.threshold).toBeGreaterThan(Math.log10(2));
  });

  test('defaults that settle late get the warm-up to do so, and then win', async () => {
    const fading = defineDetector({
      name: 'fading',
      params: { fades: true },
      grid: () => ({ fades: [false, true] }),
      create: ({ fades }) => ({ heartbeat: (at, seq) => at + (fades && seq > 300 ? 2000 : 4000) }),
    });
    const [{ candidates, scenario }] = await fitRun([paused('1s')], [fading]);
    expect(candidates[0].params.fades).toBe(true);
    expect(scenario.warmup).toBeGreaterThan(300 * 100);
  });

  test('a margin that is not monotonic is tried value by value', async () => {
    const isUsable = (level) => level > 8 || Math.abs(level - 5) < 0.1 || Math.abs(level - 3) < 0.03;
    const timeout = ({ level }) => (isUsable(level) ? 1000 + 100 * level : 100 * level);
    expect((await fitOwn({ level: 9 }, { level: [1, 5, 9] }, timeout)).level).toBeCloseTo(3, 1);
  });

  test.each(['ceil', 'floor'])('a count that a detector rounds with %s stays whole', async (round) => {
    const timeout = ({ misses }) => 300 * Math[round](misses);
    expect(await fitOwn({ misses: 9 }, { misses: [1, 2, 9] }, timeout)).toMatchObject({ misses: 4 });
  });
});

// At 20% loss, a timeout of three intervals has 230 false positives per hour if it wins every race with the third
// heartbeat, and 1,152 if it loses them all.
test.each([1000, 1300])('no deadline races with a heartbeat at a budget of %i', async (budget) => {
  const [scenario] = await fitRun([lossy], ['fixed'], { budget });
  expect(getTimeout(scenario)).toBeGreaterThanOrEqual(1.01 * 300);
  expect(getTimeout(scenario)).toBeLessThan(315);
});

describe('a detector that settles slowly', () => {
  const peak = defineDetector({
    name: 'peak',
    params: { factor: 0.8 },
    grid: () => ({ factor: [1.2, 2.2, 30] }),
    create({ factor }) {
      return { heartbeat: (at, seq) => at + Math.min(3000, factor * (100 + 300 * 0.5 ** (seq / 300))) };
    },
  });
  const computeFrozenTimeout = (guess, seq) => 100 + guess * (1 - 1e-5) ** seq;

  test.each([
    ['simulated', true],
    ['live', false],
  ])('is tuned after a longer warm-up than was written, in a %s run', async (cluster, isRankedSo) => {
    const [{ candidates, scenario, fit }] = await fitRun([{ ...lossy, warmup: '5s' }], [peak], {
      budget: 700,
      cluster,
    });
    expect(Math.floor(candidates[0].params.factor)).toBe(3);
    expect(fit.lengthenedWarmup).toBeGreaterThan(150_000);
    expect(scenario.warmup).toBe(isRankedSo ? fit.lengthenedWarmup : 5000);
  });

  test('never gets a frozen guess, although that is the obstacle to a threshold', async () => {
    const limited = { ...lossy, thresholds: { detection_time: 'avg < 1s' } };
    const own = defineDetector({
      name: 'own',
      params: { isFrozen: true },
      grid: () => ({ isFrozen: [true, false] }),
      create: ({ isFrozen }) => ({
        heartbeat: (at, seq) => at + (isFrozen ? computeFrozenTimeout(400, seq) : 2000),
      }),
    });
    const [{ candidates, fit }] = await fitRun([limited], [own], { budget: 700 });
    expect(candidates[0].params.isFrozen).toBe(false);
    expect(fit.settings[0].outcome.unmetThresholds).toMatchObject([{ obstacle: 'settling' }]);
  });

  test('is not fitted if no usable setting settles', async () => {
    const create = ({ guess }) => ({ heartbeat: (at, seq) => at + computeFrozenTimeout(guess, seq) });
    const frozen = defineDetector({ name: 'frozen', params: { guess: 400 }, create });
    const [{ fit }] = await fitRun([lossy], [frozen], { budget: 700 });
    expect(fit.settings[0].outcome).toEqual({ kind: 'not fitted', reason: 'not settled' });
  });
});

test('an interrupted fit gives the best setting so far', async () => {
  const interruption = new AbortController();
  const create = ({ eagerness, pace }) => {
    // The search tries this value only after it has found a setting with the first.
    const heartbeat = (at, _seq, sentAt) => {
      if (pace === 2 && at - sentAt > 50) interruption.abort();
      return at + 1000 / eagerness;
    };
    return { heartbeat };
  };
  const grid = () => ({ eagerness: [0.5, 1], pace: [1, 2] });
  const own = defineDetector({ name: 'own', params: { eagerness: 1, pace: 1 }, grid, create });
  const delayed = { ...lossy, background: [{ fault: 'latency', delay: '60ms' }] };
  const lines = [];
  const fitted = fitRun([delayed], [own], { budget: 700 }, interruption.signal, (line) => lines.push(line));
  await expect(fitted).rejects.toMatchObject({ name: 'AbortError' });
  expect(lines.at(-1)).toMatch(/^Best settings so far \(unconfirmed.*\n {2}own: -d .*eagerness=3\.[12]/);
});

describe('thresholds', () => {
  const fitWith = async (thresholds, detector = 'fixed', scenario = lossy) =>
    (await fitRun([{ ...scenario, thresholds }], [detector], { budget: 700, steadyState: true }))[0];

  // Timeouts of 3, 4, 5 and 6 intervals have 230, 46, 9.2 and 1.8 false positives per hour. A run takes 0.4 hours.
  test.each([
    ['false_positive_rate{phase:faulty}', '< 120/h', 4],
    ['false_positives', '<= 12', 5],
    ['false_positives_stall', '<= 12', 3],
    ['query_accuracy', '> 99.9%', 4],
  ])('%s %s needs %i intervals', async (metric, limit, intervals) => {
    expect(Math.floor(getTimeout(await fitWith({ [metric]: limit })) / 100)).toBe(intervals);
  });

  test('a limit on the tail gives the fastest setting with that tail', async () => {
    const uneven = defineDetector({
      name: 'uneven',
      params: { isEven: false },
      grid: () => ({ isEven: [false, true] }),
      create: ({ isEven }) => ({ heartbeat: (at, seq) => at + (isEven ? 2000 : [3000, 500, 500][seq % 3]) }),
    });
    const atRandom = withFault('random', {
      fault: 'crash',
      node: 'senders',
      every: { mean: '8s' },
      for: '4s',
    });
    const scenario = { ...atRandom, rewarm: '200ms', phases: [atRandom.phases[0]] };
    const isEven = async (thresholds) =>
      (await fitWith(thresholds, uneven, scenario)).candidates[0].params.isEven;
    expect([await isEven({}), await isEven({ detection_time: 'p(90) < 2.5s' })]).toEqual([false, true]);
  });

  test.each([
    [{ detection_time: 'avg < 200ms' }, 'budget'],
    [{ false_positives: '<= 12', detection_time: 'avg < 350ms' }, 'other thresholds'],
  ])('%o cannot be met because of the %s', async (thresholds, obstacle) => {
    expect((await fitWith(thresholds)).fit.settings[0].outcome).toMatchObject({
      kind: 'within budget',
      unmetThresholds: [
        { condition: `detection_time ${thresholds.detection_time}`, scenario: 'lossy', obstacle },
      ],
    });
  });

  test('one that cannot steer the fit is listed', async () => {
    const { fit } = await fitWith({ missed: '<= 0', already_suspected: '< 50%' });
    expect(fit.unusedThresholds).toEqual(['already_suspected < 50%']);
  });
});
