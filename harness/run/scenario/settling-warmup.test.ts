import { expect, test } from 'vitest';
import { parseDetectorInputs } from '../../candidates/loading/resolve.ts';
import { compare, defineDetector, run } from '../../index.ts';
import { LIVE_CAPABILITIES, SIMULATED_CAPABILITIES } from '../cluster/capabilities.ts';
import { loadScenario } from './load.ts';

const SCENARIO = { heartbeat: { interval: '1s' }, duration: '1m' };

function createDetector(getTimeout: (seq: number) => number) {
  return defineDetector({ name: 'mine', create: () => ({ heartbeat: (at, seq) => at + getTimeout(seq) }) });
}

function settleAfter(heartbeats: number) {
  return createDetector((seq) => (seq < heartbeats ? 900 : 3000));
}

async function load(scenario, detector, capabilities = SIMULATED_CAPABILITIES, flags = {}) {
  const detectors = parseDetectorInputs([detector], '.');
  return (await loadScenario(scenario, capabilities, { ...flags, detectors })).scenario;
}

test.each([
  ['a settled detector keeps 50 intervals', SCENARIO, settleAfter(49), 50_000],
  ['a slower one doubles them', SCENARIO, settleAfter(150), 200_000],
  ['one that never settles reaches the cap', SCENARIO, createDetector((seq) => 2000 + seq), 12_800_000],
  ['a trial stays within 24 hours', { ...SCENARIO, duration: '1438m' }, settleAfter(150), 120_000],
  ['a written warm-up stays', { ...SCENARIO, warmup: '50s' }, settleAfter(150), 50_000],
  ['that of a built-in scenario grows', 'steady', settleAfter(150), 16_000],
  ['that of the suite ci stays', 'ci-calm', settleAfter(150), 10_000],
])('%s', async (_, scenario, detector, warmup) => {
  expect((await load(scenario, detector)).warmup).toBe(warmup);
});

test.each([
  ['stays if some setting settles', 'cassandra', 5000],
  ['grows if the written parameters leave none', 'cassandra:maxInterval=2s,window=1000', 26_000],
])('the warm-up of a fit %s', async (_, detector, warmup) => {
  expect((await load({ duration: '1m' }, detector, SIMULATED_CAPABILITIES, { fit: true })).warmup).toBe(
    warmup,
  );
});

test('a live warm-up stays', async () => {
  expect((await load(SCENARIO, settleAfter(150), LIVE_CAPABILITIES)).warmup).toBe(50_000);
});

test('background faults keep their time in the phases, at every interval of a sweep', async () => {
  const scenario = { ...SCENARIO, background: [{ fault: 'partition', at: '60s', for: '5s' }] };
  for (const currentInterval of [1000, 2000]) {
    const flags = { interval: [1000, 2000], currentInterval };
    const { warmup, background } = await load(scenario, settleAfter(150), SIMULATED_CAPABILITIES, flags);
    expect([warmup, background[0]!.at]).toEqual([400_000, 410_000]);
  }
});

test('the false positives of a young detector are not scored, and its baseline still applies', async () => {
  const scenario = {
    ...SCENARIO,
    background: [{ fault: 'latency', delay: '5ms', at: '60s', for: '5s' }],
    faults: [{ fault: 'crash', node: 'senders', at: '40s' }],
  };
  const simulate = (detector) => run({ scenario, detectors: [detector], simulate: true, trials: 5, jobs: 1 });
  const slow = await simulate(settleAfter(150));
  expect(slow.candidate('mine').falsePositives).toBe(0);
  expect(slow.json.scenarios[0]!.warnings).toEqual([]);
  const { verdicts, scenarios } = await compare(await simulate(settleAfter(0)), slow);
  expect([scenarios.length, verdicts.worse]).toEqual([1, 0]);
});
