import { expect, test } from 'vitest';
import { LIVE_CAPABILITIES, SIMULATED_CAPABILITIES } from '../../run/cluster/capabilities.ts';
import { loadScenario } from '../../run/scenario/load.ts';
import { describeIdleWarmups } from './idle-warmup.ts';

async function describeWarmup(changes: object, capabilities = LIVE_CAPABILITIES): Promise<string[]> {
  const scenario = {
    name: 'short',
    heartbeat: { interval: '1s' },
    duration: '10s',
    detectors: ['fixed:timeout=3s'],
    ...changes,
  };
  return describeIdleWarmups([await loadScenario(scenario, capabilities)]);
}

test('names a live warm-up that a fixed timeout does not need', async () => {
  expect(await describeWarmup({})).toEqual([expect.stringMatching(/50s of 1m.*`warmup: 5s`/)]);
});

test('says nothing if the warm-up is needed, short or simulated', async () => {
  expect(await describeWarmup({ detectors: ['phi'] })).toEqual([]);
  expect(await describeWarmup({ warmup: '5s' })).toEqual([]);
  expect(await describeWarmup({}, SIMULATED_CAPABILITIES)).toEqual([]);
});
