import { expect, test } from 'vitest';
import { buildTestConnectionSystem } from '../../dev/testing/literal-patterns.ts';
import { SIMULATED_CAPABILITIES } from '../cluster/capabilities.ts';
import { loadScenario } from './load.ts';
import type { ScenarioOverrides } from './overrides.ts';
import { parseScenario } from './parse.ts';
import type { ScenarioInput } from './schema.ts';
import { applySubjectTiming } from './subject-timing.ts';

const CRASH: ScenarioInput = {
  detectors: ['fixed'],
  warmup: '5 interval',
  duration: '8 intervals',
  faults: [
    { fault: 'latency', delay: '0.125 interval' },
    { fault: 'crash', node: 'n1', at: '2 interval', for: '3 interval' },
  ],
  thresholds: { detection_time: 'p(50) < 2.5 interval' },
};

const SILENCE: ScenarioInput = {
  description: '1 promise',
  duration: '5 promise',
  faults: [{ fault: 'stall', node: 'n1', every: { mean: '2 interval' }, for: '0.5 timeout' }],
  expect: [{ suspected: { nodes: 'n1', within: '2 promise' } }],
};

const load = (input: ScenarioInput, overrides: ScenarioOverrides = {}) =>
  loadScenario(input, SIMULATED_CAPABILITIES, overrides);

test('`interval` is the heartbeat interval, and lengths are whole milliseconds', async () => {
  expect((await load(CRASH)).scenario).toMatchObject({
    warmup: 500,
    phases: [{ for: 800, faults: [{ delay: 13 }, { at: 200, for: 300 }] }],
    thresholds: { detection_time: 'p(50) < 250ms' },
  });
  const { scenario } = await load({ ...CRASH, heartbeat: { interval: '2s' } });
  expect(scenario.phases[0]!.for).toBe(16_000);
});

test('a sweep gets the faults of its longest interval, and its crashes are not lengthened', async () => {
  for (const currentInterval of [200, 1000]) {
    const { scenario } = await load(CRASH, { interval: [200, 1000], currentInterval });
    expect(scenario).toMatchObject({
      heartbeat: { interval: currentInterval },
      warmup: 5 * currentInterval,
      phases: [{ for: 8000, faults: [{ delay: 125 }, { at: 2000, for: 3000 }] }],
    });
  }
});

test('a scenario without relative durations gains no key', async () => {
  expect((await load({ duration: '1s' })).scenario).not.toHaveProperty('stretch');
});

test('`timeout` and `promise` are an error for detectors', async () => {
  await expect(load(SILENCE)).rejects.toMatchObject({
    code: 'invalid-scenario',
    message: expect.stringContaining('only a connection system has a `promise`'),
  });
});

async function timeSilence(settings: readonly { interval: number; timeout: number }[]) {
  const patterns = settings.map((timing) => buildTestConnectionSystem({ ...timing, params: timing }));
  const parsed = await parseScenario(SILENCE);
  const untimed = { given: SILENCE, parsed, flags: {}, overrides: {}, context: { flags: [] } };
  const request = await applySubjectTiming(
    { ...untimed, capabilities: SIMULATED_CAPABILITIES },
    { patterns, allowances: patterns.map(() => undefined) },
  );
  return request.parsed.body;
}

test('a promise is the interval plus the timeout of a connection system', async () => {
  const body = await timeSilence([{ interval: 1000, timeout: 3000 }]);
  expect(body).toMatchObject({
    description: '1 promise',
    stretch: false,
    phases: [
      {
        for: 20_000,
        faults: [{ every: { mean: 2000 }, for: 1500 }],
        expect: [{ suspected: { within: 8000 } }],
      },
    ],
  });
});

test('the plan that connection systems share has their largest settings', async () => {
  const body = await timeSilence([
    { interval: 1000, timeout: 3000 },
    { interval: 2000, timeout: 1000 },
  ]);
  expect(body.phases[0]!.for).toBe(25_000);
});
