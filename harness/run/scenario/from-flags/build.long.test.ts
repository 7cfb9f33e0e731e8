import { expect, test } from 'vitest';
import { parseDetectorInputs } from '../../../candidates/loading/resolve.ts';
import { systems } from '../../../catalogue/systems/index.ts';
import { CAPABILITIES_BY_CLUSTER } from '../../cluster/capabilities.ts';
import { loadScenario } from '../load.ts';
import { buildScenarioFromFlags } from './build.ts';
import { FAULT_FLAG_EXAMPLES, parseFaultFlag } from './parse-fault.ts';

async function plan(flags, cluster = 'simulated') {
  const given = await buildScenarioFromFlags(flags, cluster);
  const detectors = parseDetectorInputs(['fixed'], '.');
  return (await loadScenario(given, CAPABILITIES_BY_CLUSTER[cluster], { detectors })).planOf(0);
}

test.each(Object.entries(FAULT_FLAG_EXAMPLES))('the example %s:%s is injected', async (name, params) => {
  const transport = ['tcp-outage', 'reset'].includes(name) ? 'stream' : undefined;
  const { faultEvents, phases } = await plan({ fault: [`${name}:${params}`], transport });

  expect(faultEvents.find(({ fault }) => fault === name.replace('flapping', 'partition')).from).toBeLessThan(
    phases.at(-1).from,
  );
});

test.each([
  ['ramp:2s,for=1m', { end: '2s' }],
  ['pause:3 interval', { for: '3 interval', node: 'senders' }],
  ['stall:for.mean=1s,node=observer', { for: { mean: '1s' }, node: 'observer' }],
  [
    'latency:law=lognormal:median=80ms,sigma=0.4,from=n1',
    { law: 'lognormal:median=80ms,sigma=0.4', from: 'n1' },
  ],
])('reads %s', async (text, entry) => {
  expect((await parseFaultFlag(text, 1000)).entry).toMatchObject(entry);
});

test('a live trial takes about a minute, and recurring faults span all of it', async () => {
  const { end, scenario } = await plan({ fault: ['loss:2%', 'pause:2s,every=5m', 'crash:node=n1'] }, 'live');

  expect(end).toBe(62_000);
  expect(scenario).toMatchObject({
    background: [{ fault: 'loss' }, { fault: 'pause', every: 300_000, staggered: true }],
    phases: [{ faults: [] }, { faults: [{ fault: 'crash', node: 'n1' }] }],
  });
});

test('a trial holds a whole number of each period', async () => {
  const { scenario } = await plan({ nodes: 1, fault: ['pause:2s,every=7m', 'stall:2s'] });

  expect(scenario.phases[0].for).toBe(70 * 60_000);
});

test.each(['pause:20s', 'crash:20s'])(
  '%s strikes the nodes of a protocol at different times',
  async (fault) => {
    const { faultEvents } = await plan({ nodes: 5, pattern: ['swim'], fault: [fault] });
    const starts = faultEvents.map(({ from }) => from).filter((from) => from > 0);

    expect(new Set(starts.map((from) => Math.floor(from / 1000))).size).toBeGreaterThan(0.9 * starts.length);
  },
);

test.each(['pause', 'stall'])('a %s that a final crash meets lasts until the end', async (name) => {
  const { faultEvents } = await plan({ nodes: 20, fault: [`${name}:30s,every=1m`] });
  const endless = faultEvents.filter(({ fault, until }) => fault === name && until === Infinity);
  const crashOf = ({ node }) =>
    faultEvents.find(({ fault, effect }) => fault === 'crash' && effect.node === node);

  expect(endless.length).toBeGreaterThan(4);
  expect(
    endless.filter(({ from, effect }) => Math.abs(crashOf(effect).from - from - 15_000) > 15_000),
  ).toEqual([]);
});

test('a recurring pause of the observer gives way to a refusal', async () => {
  const { faultEvents } = await plan({
    fault: ['partition:20s,every=1m,kind=refuse', 'pause:20s,every=1m,node=observer'],
  });
  const { partition, pause } = Object.groupBy(faultEvents, ({ fault }) => fault);

  expect(pause.length).toBeGreaterThan(0);
  expect(pause.filter((a) => partition.some((b) => a.from < b.until && b.from < a.until))).toEqual([]);
});

test('`at` is refused only if the period does not fit a trial', async () => {
  await expect(plan({ fault: ['pause:6s,every=1d,at=10s'] })).rejects.toThrow('remove `at`');
  const { scenario } = await plan({ fault: ['pause:6s,every=2h,at=10s'] });

  expect(scenario.phases[0]).toMatchObject({ for: 7_200_000, faults: [{ at: 10_000, every: 7_200_000 }] });
});

test.each([
  ['2 interval', [1000, 5000], [expect.stringContaining('counts intervals of 5s')]],
  ['2 interval', [5000], []],
  ['10s', [1000, 5000], []],
])('a pause of %s at %j has a notice only if its length is ambiguous', async (length, interval, notices) => {
  const fault = [`pause:for=${length},every=5m`];

  expect((await buildScenarioFromFlags({ fault, interval }, 'simulated')).notices).toEqual(notices);
});

test('a brief fault without a period says how often it comes', async () => {
  const fault = ['partition:at=30s,for=20s', 'loss:10%,at=30s'];
  const { notices } = await buildScenarioFromFlags({ fault }, 'simulated');

  expect(notices).toEqual([expect.stringContaining('once in each trial, so once per 1h')]);
});

async function planModels(detector, cluster = 'simulated') {
  const given = await buildScenarioFromFlags({ fault: ['loss:1%'], detector }, cluster);
  const detectors = parseDetectorInputs(detector, '.');
  const { candidates } = await loadScenario(given, CAPABILITIES_BY_CLUSTER[cluster], { detectors });
  return { candidates, notices: given.notices };
}

test('all built-in models keep their own intervals in one run, beside a detector at 1 s', async () => {
  const names = Object.keys(systems).map((name) => `system:${name}`);
  const { candidates } = await planModels(['fixed', ...names]);
  expect(candidates.filter(({ scaledFrom }) => scaledFrom !== undefined)).toEqual([]);
  const intervals = Object.fromEntries(candidates.map(({ label, interval }) => [label, interval]));
  expect(intervals).toMatchObject({ fixed: 1000, 'system:frr': 262.5, 'system:grpc': 7_200_000 });
});

test('a live run refuses a model that would take hours, unless it is scaled', async () => {
  const { details } = await planModels(['system:grpc:Time=250s'], 'live').catch((error) => error);
  expect(details).toMatchObject({ code: 'conflicting-options' });
  expect(details.fix).toContain('add --simulate');
  const { candidates } = await planModels(['system:grpc:Time=250s,scale=0.001'], 'live');
  expect(candidates).toMatchObject([{ interval: 250 }]);
});

const ONE_MINUTE = { hasExplicitLength: true, observe: 60_000, hasClusterLimit: false };

test.each([
  ['loss:2%', '1m', false],
  ['pause:for=2s,every=5m', '5m', true],
  ['pause:for=2s,every.mean=1m', '10m', true],
  ['pause:for=2s,at=10s', '1h', true],
])('a minute of %s is a trial of %s, and says so if that is longer', async (fault, length, isSaid) => {
  const { source, notices } = await buildScenarioFromFlags({ fault: [fault] }, 'simulated', ONE_MINUTE);
  expect(source.value.phases[0].for).toBe(length);
  expect(notices.some((notice) => notice.startsWith(`observing ${length} instead of 1m`))).toBe(isSaid);
});

test.each([
  ['pause:for=100ms,every=2s', 50],
  ['pause:for=100ms,every=10m', undefined],
  ['pause:for=100ms,every=2s,node=observer', undefined],
])('an explicit length samples a fleet only if its faults are too many: %s', async (fault, sample) => {
  const { source } = await buildScenarioFromFlags({ fault: [fault], nodes: 5000 }, 'simulated', ONE_MINUTE);
  expect(source.value.topology.sample).toBe(sample);
});
