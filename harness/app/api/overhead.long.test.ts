import { expect, test } from 'vitest';
import { keepOverheadMeasurement } from '../../dev/testing/overhead.ts';
import { defineDetector, run } from '../../index.ts';

keepOverheadMeasurement();

const scenario = { name: 'quiet', duration: '10s' } as const;
const withCode = (code: string) => expect.objectContaining({ code }) as Error;

test('run() returns traffic per link, cluster totals, CPU time and memory', async () => {
  const result = await run({ scenario, detectors: ['phi'], simulate: true });
  const { overhead } = result.candidate('phi');
  const { per, messages, bytes, wireBytes } = overhead.traffic!;
  expect([per, Math.round(messages), Math.round(wireBytes / messages)]).toEqual(['link', 10, 496]);
  expect(overhead.clusterTraffic('star', 50)).toEqual({
    links: 49,
    messages: 49 * messages,
    bytes: 49 * bytes,
    wireBytes: 49 * wireBytes,
  });
  expect(overhead.clusterTraffic('all-to-all', 50).links).toBe(2450);
  expect(overhead.cpuPerHeartbeat!.value).toBeGreaterThan(1);
  expect(overhead.memoryPerPeer!.value).toBeGreaterThan(8000);
  expect(overhead.notMeasured).toBeUndefined();
  expect(result.measured.detectors).toMatchObject([{ label: 'phi', memoryPerPeer: overhead.memoryPerPeer }]);
  for (const nodes of [1, 2.5, Number.NaN])
    expect(() => overhead.clusterTraffic('star', nodes)).toThrow(withCode('invalid-value'));
  expect(() => overhead.clusterTraffic('ring' as never, 5)).toThrow(withCode('invalid-value'));
});

test('a pattern has traffic per node, which is not extrapolated', async () => {
  const { overhead } = (await run({ scenario, patterns: ['swim'], simulate: true })).candidate('swim');
  expect(overhead).toMatchObject({ traffic: { per: 'node' }, cpuPerHeartbeat: undefined });
  expect(() => overhead.clusterTraffic('star', 50)).toThrow(withCode('not-enough-data'));
});

test('a detector that is passed as an object is not measured, so its state stays as the run left it', async () => {
  let heartbeats = 0;
  const counting = defineDetector({
    name: 'counting',
    params: {},
    // The timeout varies, because a constant one is probed at length before its rate is calculated.
    create: () => ({ heartbeat: (at) => at + 500 + (heartbeats++ % 2) }),
  });
  const { overhead } = (
    await run({ scenario: { ...scenario, warmup: '5s' }, detectors: [counting], simulate: true })
  ).candidate(counting);
  expect(overhead.notMeasured).toMatch(/passed as an object/);
  // Aging feeds it 100,000 heartbeats. Measuring its memory would have added more than that.
  expect(heartbeats - 100_000).toBeLessThan(10_000);
  expect(overhead.traffic!.per).toBe('link');
});
