import { expect, test } from 'vitest';
import { run } from '../index.ts';
import { planLabTrial, type ScenarioInput, scoreLabDetector, simulateLabTrial } from './lab.ts';

const crashes: ScenarioInput = {
  name: 'playground',
  topology: { shape: 'star', senders: 1 },
  heartbeat: { interval: '1s' },
  warmup: '30s',
  background: [
    { fault: 'latency', delay: '300ms', jitter: '200ms' },
    { fault: 'loss', rate: '5%' },
  ],
  phases: [
    {
      name: 'crashes',
      for: '10m',
      faults: [{ fault: 'crash', node: 'n1', at: '10s', every: '30s', for: '18s' }],
    },
    { name: 'hour', for: '1h', faults: [{ fault: 'pause', node: 'n1', every: { mean: '30s' }, for: '2s' }] },
  ],
};

test.each([
  ['fixed', { timeout: '2.5s' }],
  ['phi', { threshold: 4 }],
  ['chen', { alpha: '1.5s' }],
])('a page has the figures of a run: %s', async (detector, params) => {
  const settings = Object.entries(params).map(([name, value]) => `${name}=${value}`);
  const result = await run({
    scenario: crashes,
    simulate: true,
    detectors: [`${detector}:${settings}`],
    seed: 42,
  });
  const expected = result.candidate(`${detector}:${settings}`);
  const verdict = scoreLabDetector(
    await simulateLabTrial(planLabTrial('playground', crashes)),
    detector,
    params,
  );
  expect(verdict.typical).toBeCloseTo(expected.detectionTime.p50, 3);
  expect(verdict.falsePositives.length).toBe(expected.falsePositives);
  expect(expected.falsePositives).toBeGreaterThan(0);
});
