import { relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { canSkipScenario } from '../../app/config/select.ts';
import { getOwnScenario } from '../../base/model/parts.ts';
import { buildAllTrialPlans } from '../../base/model/trial-plan.ts';
import { parseDetectorInputs } from '../../candidates/loading/resolve.ts';
import { createTestFolder, writeTestFiles } from '../../dev/testing/projects.ts';
import { CAPABILITIES_BY_CLUSTER } from '../cluster/capabilities.ts';
import { buildScenarioFromFlags } from './from-flags/build.ts';
import { loadScenario } from './load.ts';

const FILE = fileURLToPath(new URL('../../dev/testing/subjects/declared-system.ts', import.meta.url));
const MODEL = `system:./${relative('.', FILE)}`;

const SCENARIO = {
  name: 'test',
  duration: '60s',
  trials: 2,
  faults: [
    { fault: 'pause', node: 'n1', every: { mean: '10s' }, for: '1s' },
    { fault: 'crash', node: 'n2', at: '5s', for: '3s' },
  ],
};

function load(specs, { scenario = SCENARIO, cluster = 'simulated', ...overrides } = {}) {
  const detectors = parseDetectorInputs(specs, '.');
  return loadScenario(scenario, CAPABILITIES_BY_CLUSTER[cluster], { detectors, ...overrides });
}

async function loadFlags(detector, flags, overrides) {
  const scenario = await buildScenarioFromFlags({ ...flags, detector }, 'simulated');
  return load(detector, { scenario, ...overrides });
}

function listHeartbeats({ candidates, scenario }) {
  return candidates.map((candidate) => {
    const { pattern: _, bytes: __, ...heartbeat } = getOwnScenario(scenario, candidate).heartbeat;
    return heartbeat;
  });
}

const STREAM = { interval: 2000, transport: 'stream' };

test.each([
  ['a file', (specs) => load(specs), 100],
  ['a built-in scenario', (specs) => load(specs, { scenario: 'crash' }), 100],
  ['a live run', (specs) => load(specs, { cluster: 'live' }), 100],
  ['a search', (specs) => load(specs, { scenario: 'chaos', trials: 2 }), 100],
  ['--interval', (specs) => load(specs, { interval: [500] }), 500],
  ['--fault', (specs) => loadFlags(specs, { fault: ['loss:1%'] }), 1000],
])('models bring their heartbeats to %s, and other detectors keep theirs', async (_, plan, interval) => {
  const planned = await plan([MODEL, 'phi', `${MODEL}:jitter=20`, `${MODEL}:pings=1`]);
  expect(listHeartbeats(planned)).toEqual([
    STREAM,
    { interval, transport: 'oneshot' },
    { ...STREAM, jitter: 0.2 },
    { ...STREAM, roundTrip: true },
  ]);
  const firstPlans = [0, 1, 2, 3].map(planned.planOf);
  expect(firstPlans.map(({ scenario }) => scenario.heartbeat.jitter)).toEqual([
    undefined,
    undefined,
    0.2,
    undefined,
  ]);
});

test('models with the same heartbeats share their trials', async () => {
  const { trials, scenario } = await load([`${MODEL}:timeout=5s|9s`]);
  expect([trials.length, scenario.parts]).toEqual([2, undefined]);
});

test.each([
  ['a file', (specs) => load(specs)],
  ['a scenario that grows with the interval', (specs) => load(specs, { scenario: 'crash' })],
  ['--fault for a fixed time', (specs) => loadFlags(specs, { fault: ['loss:1%'] }, { observe: 7_200_000 })],
])('in %s, a model has the trials that it would have alone', async (_, plan) => {
  const specs = [`${MODEL}:interval=200ms`, `${MODEL}:interval=5s`];
  const together = buildAllTrialPlans(await plan(specs));
  const pickTimes = ({ nodes, phases, faultEvents, end }) => ({ nodes, phases, faultEvents, end });
  for (const [part, spec] of specs.entries()) {
    const alone = buildAllTrialPlans(await plan([spec]));
    expect(together.filter((trial) => trial.part === part).map(pickTimes)).toEqual(alone.map(pickTimes));
  }
  expect(together[0].end).toBeLessThan(together[1].end);
});

test('a fault from flags has the same period at every interval', async () => {
  const { scenario } = await loadFlags([`${MODEL}:interval=1s|1m`], { fault: ['pause:for=1s'] });
  expect(scenario.parts.map(({ background }) => background[0].every)).toEqual([1_800_000, 1_800_000]);
});

test('a transport that the user wrote overrides that of a model', async () => {
  const inFile = await load([MODEL], { scenario: { ...SCENARIO, heartbeat: { transport: 'oneshot' } } });
  const byFlag = await loadFlags([MODEL], { transport: 'oneshot' });
  expect([inFile, byFlag].flatMap(listHeartbeats)).toEqual(
    Array(2).fill({ ...STREAM, transport: 'oneshot' }),
  );
});

test('a model that declares no transport gets that of the scenario', async () => {
  const folder = createTestFolder();
  const model = "model: () => ({ interval: 300, use: 'fixed', with: { timeout: 900 } })";
  writeTestFiles(folder, { 'plain.mjs': `export default { settings: {}, ${model} };` });
  const loadIn = (scenario) => load([`system:${folder}/plain.mjs`], { scenario });
  expect(listHeartbeats(await loadIn('crash'))).toEqual([{ interval: 300, transport: 'oneshot' }]);
  expect(listHeartbeats(await loadIn('partition-drop'))).toEqual([{ interval: 300, transport: 'stream' }]);
});

test.each([
  ['`scale`', ':scale=0.1', {}, 200, 1500],
  ['`scale` at a chosen interval', ':scale=0.1', { interval: [50] }, 50, 1500],
  ['`scaleModels`', '', { scenario: { ...SCENARIO, scaleModels: true } }, 100, 750],
])('%s scales a model, with its lease holder', async (_, scale, overrides, interval, timeout) => {
  const planned = await load([`${MODEL}:deadline=7500ms${scale.replace(':', ',')}`], overrides);
  expect(listHeartbeats(planned)).toEqual([{ interval, transport: 'stream' }]);
  expect(planned.candidates).toMatchObject([
    { params: { timeout }, holder: { params: { timeout: timeout / 2 } } },
  ]);
});

test('in a sweep, a model runs only at its own interval', async () => {
  const loadStep = (currentInterval) => load(['phi', MODEL], { interval: [1000, 2000], currentInterval });
  expect(listHeartbeats(await loadStep(1000))).toEqual([{ interval: 1000, transport: 'oneshot' }]);
  expect(listHeartbeats(await loadStep(2000))).toEqual([{ interval: 2000, transport: 'oneshot' }, STREAM]);
});

test.each([
  ['a sweep without its interval', { interval: [100, 200] }, 0.05],
  ['an --interval that nothing else uses', { interval: [500] }, 0.25],
  ['a protocol', { patterns: ['push'] }, 0.05],
])('refuses a model in %s, and names a scale that works', async (_, overrides, scale) => {
  const { details } = await load([MODEL], overrides).catch((error) => error);
  expect(details.fix).toContain(`:scale=${scale}`);
  expect((await load([`${MODEL}:scale=${scale}`], overrides)).candidates).toHaveLength(1);
});

test.each([
  ['an --interval that nothing else uses', 'timeout=40s', { interval: [500] }],
  ['a live trial of hours', 'interval=250s', { cluster: 'live' }],
  ['a trial of over a day', 'interval=10000s', {}],
])(
  'refuses a model in %s, and offers no scale that changes a written value',
  async (_, setting, overrides) => {
    const { details } = await load([`${MODEL}:${setting}`], overrides).catch((error) => error);
    expect(details.message).toContain('has a heartbeat every');
    expect(`${details.message} ${details.fix}`).not.toMatch(/scale=(?!1\b)/);
  },
);

test('refuses to reorder the heartbeats of a model on a stream, which a suite then skips', async () => {
  const error = await load([MODEL], { scenario: 'datagrams' }).catch((caught) => caught);
  expect(error.message).toContain('has the transport stream');
  expect([true, false].map((isNamed) => canSkipScenario({ context: { isNamed } }, error))).toEqual([
    false,
    true,
  ]);
});

test('refuses a flag for heartbeats that no model has', async () => {
  await expect(loadFlags([MODEL], { roundTrip: true })).rejects.toMatchObject({
    details: { code: 'conflicting-options', where: 'flag --round-trip' },
  });
});

test('a model gets the number of nodes, and is refused beyond its size', async () => {
  const loadAt = (nodes) => loadFlags([`${MODEL}:perNode=1s`], { nodes });
  expect((await loadAt(20)).candidates).toMatchObject([{ params: { timeout: 35_000 } }]);
  await expect(loadAt(21)).rejects.toThrow('holds for up to 20 peers, not 21');
});

test('a detector with interval= gets its own heartbeats, and times in intervals follow them', async () => {
  const planned = await load(['fixed:3 interval,interval=500ms', 'phi', 'missed:interval=200ms|300ms']);
  expect(listHeartbeats(planned).map(({ interval }) => interval)).toEqual([500, 100, 200, 300]);
  expect(planned.candidates.map(({ constantTimeout }) => constantTimeout)).toEqual([
    1500,
    undefined,
    600,
    900,
  ]);
});

test.each([
  ['kafka', 5000],
  ['patroni', 5000],
  ['nats', 5000],
])('interval= sets the own setting of %s', async (name, interval) => {
  const planned = await loadFlags([`system:${name}:interval=5s`], { fault: ['loss:1%'] });
  expect(planned.candidates[0].interval).toBe(interval);
});

test.each([
  ['system:erlang:interval=5s', /follows from net_ticktime and net_tickintensity/],
  ['system:cassandra:interval=5s', /no setting changes its interval/],
  ['fixed:3s,interval=5', /expected a duration/],
])('%s says how to set the interval', async (spec, message) => {
  await expect(loadFlags([spec], { fault: ['loss:1%'] })).rejects.toThrow(message);
});

test('--interval names a model by an end of its jitter, and never goes unused', async () => {
  const plan = (spec, interval) =>
    loadFlags([spec], { fault: ['loss:1%'], interval: [interval] }, { interval: [interval] });
  expect((await plan('system:kubernetes:node', 10_000)).candidates[0].interval).toBe(10_200);
  await expect(plan('system:kubernetes:node', 9000)).rejects.toThrow(/every 10.2s/);
  await expect(plan('fixed:30s,interval=15s', 9000)).rejects.toThrow(/every 15s, but --interval asks for 9s/);
});
