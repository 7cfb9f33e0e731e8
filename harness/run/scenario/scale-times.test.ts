import { expect, test } from 'vitest';
import { SIMULATED_CAPABILITIES } from '../cluster/capabilities.ts';
import { loadScenario } from './load.ts';

const WRITTEN = {
  warmup: '4s',
  duration: '20s',
  faults: [
    { fault: 'partition', from: 'n1', at: '1s', for: '3s', every: '6s' },
    { fault: 'flapping', from: 'n2', down: '400ms', up: '1s' },
    { fault: 'pause', node: 'n3', at: '1s', for: '500ms', every: { mean: '4s' } },
    { fault: 'latency', delay: '40ms', at: '2s', for: '1s' },
  ],
};

test.each([
  [undefined, 1000, 1],
  [{ above: '250ms' }, 250, 1],
  [{ above: '250ms' }, 1000, 4],
  [{ above: '250ms', from: '100ms' }, 250, 1],
  [{ above: '250ms', from: '100ms' }, 1000, 10],
])(
  'the scale %j at %i ms lengthens %i times what is counted in heartbeats',
  async (scale, interval, factor) => {
    const { scenario } = await loadScenario({ ...WRITTEN, scale }, SIMULATED_CAPABILITIES, {
      interval: [interval],
    });
    expect(scenario.warmup).toBe(40 * interval);
    expect(scenario.phases[0]).toMatchObject({
      for: factor * 20_000,
      faults: [
        { at: factor * 1000, for: factor * 3000, every: factor * 6000 },
        { down: factor * 400, up: factor * 1000 },
        { at: 1000, for: 500, every: { mean: 4000 } },
        { at: factor * 2000, for: 1000, delay: 40 },
      ],
    });
  },
);

test('a scale that would shorten times is refused', async () => {
  const scale = { above: '1s', from: '2s' };
  await expect(loadScenario({ ...WRITTEN, scale }, SIMULATED_CAPABILITIES)).rejects.toThrow(
    'must not be longer than `above`',
  );
});
