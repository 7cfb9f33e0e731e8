import { expect, test } from 'vitest';
import { runPatternTestTrial, TEST_HEARTBEAT_INTERVAL_MS } from '../../dev/testing/patterns.ts';

/** Crashes a node at various times, and returns the shortest and the longest detection time, in intervals. */
async function detectionTimes(params: Record<string, unknown>): Promise<[number, number]> {
  const times = await Promise.all(
    Array.from({ length: 60 }, async (_, seed) => {
      const faults = [{ fault: 'crash', node: 'n1', at: '50s' }] as const;
      const { trial } = await runPatternTestTrial('ping', {
        nodes: 2,
        length: 120,
        seed,
        params,
        faults: [...faults],
      });
      const crash = trial.nodes[0]!.lives[0]!.until;
      const suspicion = trial.observations
        .find(({ link }) => link.from === 'n1')!
        .opinions[0]!.find(({ state, at }) => state === 'suspect' && at > crash);
      return (suspicion!.at - crash) / TEST_HEARTBEAT_INTERVAL_MS;
    }),
  );
  return [Math.min(...times), Math.max(...times)];
}

test.each([
  { system: 'the default', params: {}, timeout: 0.5, period: 1 },
  { system: 'Kubernetes', params: { timeout: 0.1, pause: 0.9 }, timeout: 0.1, period: 1 },
  { system: 'Elasticsearch', params: { timeout: 10, pause: 1 }, timeout: 10, period: 11 },
])('suspects a silent node after three failures, with the settings of $system', async (given) => {
  const { params, timeout, period } = given;
  const [shortest, longest] = await detectionTimes(params);
  // A crash can happen at any time between two pings, so detection takes up to one interval longer than this
  // minimum.
  const least = 2 * period + timeout;
  expect(shortest).toBeGreaterThanOrEqual(least);
  expect(shortest).toBeLessThan(least + 0.1);
  expect(longest).toBeLessThanOrEqual(least + 1);
  expect(longest).toBeGreaterThan(least + 0.9);
});

test('pauses grow with each failure, up to the longest', async () => {
  const [shortest] = await detectionTimes({ backoff: 2, failures: 5, longest: 3 });
  // Detection takes five ping timeouts, plus retry delays of 0.5, 1, 2 and 3 intervals.
  expect(shortest).toBeCloseTo(5 * 0.5 + 6.5, 1);
});

test('a spread only shortens pauses', async () => {
  const [shortest, longest] = await detectionTimes({ spread: '100%' });
  expect(shortest).toBeLessThan(2.4);
  expect(longest).toBeLessThanOrEqual(3.5);
});

test('failures that are not consecutive count within the window', async () => {
  const flapping = { fault: 'flapping', from: 'n1', to: 'n2', at: '10s', for: '40s', up: '1s', down: '1s' };
  const suspicions = async (window: number) => {
    const faults = [flapping] as never;
    const { trial } = await runPatternTestTrial('ping', { nodes: 2, length: 60, params: { window }, faults });
    return trial.observations
      .flatMap(({ opinions }) => opinions[0]!)
      .filter(({ state }) => state === 'suspect');
  };
  expect(await suspicions(0)).toEqual([]);
  expect(await suspicions(8)).not.toEqual([]);
});
