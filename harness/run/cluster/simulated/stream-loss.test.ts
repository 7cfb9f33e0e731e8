/** Holds packet loss on a simulated stream to Linux. */
import { expect, test } from 'vitest';
import { describeLostHeartbeats } from '../../../../reports/sections/lost-heartbeats.ts';
import { planFirstTestTrial } from '../../../dev/testing/scenarios.ts';
import { getFirstLinkHeartbeats, simulateTestTrial } from '../../../dev/testing/simulated.ts';

const STEADY_EXCESS_LIMITS_MS = [50, 150, 350, 550];
const OUTAGE_EXCESS_LIMITS_MS = [100, 300, 600, 1200, 2500, 5000, 20_000, 30_000];
const KERNEL_HEARTBEATS = 30_000;
const KERNEL_CONNECTIONS = 500;

function buildLossyStream(interval, lossPercent, heartbeats, faults = []) {
  return {
    heartbeat: { interval: `${interval}ms`, transport: 'stream' },
    topology: { shape: 'star', senders: 1 },
    background: [{ fault: 'loss', rate: `${lossPercent}%` }],
    phases: [{ name: 'lossy', for: `${heartbeats * interval}ms`, faults }],
  };
}

async function simulateArrivals(scenario) {
  return getFirstLinkHeartbeats(await simulateTestTrial(planFirstTestTrial(scenario))).at;
}

function expectLongGaps(arrivals, interval, excessLimits, onLinux) {
  for (const [i, limit] of excessLimits.entries()) {
    const simulated = arrivals.filter((at, row) => at - arrivals[row - 1] > interval + limit).length;
    // The variance of the difference of two Poisson counts is their sum.
    expect
      .soft(Math.abs(simulated - onLinux[i]), `${simulated} over ${limit} ms`)
      .toBeLessThanOrEqual(3 * Math.sqrt(simulated + onLinux[i]));
  }
}

// The gaps that exceeded the interval by each limit, as `kernel-probes/stream-loss.ts` counted them.
test.each([
  { interval: 100, lossPercent: 2, longGaps: [629, 18, 0, 0] },
  { interval: 100, lossPercent: 10, longGaps: [2644, 280, 21, 18] },
  { interval: 1000, lossPercent: 2, longGaps: [643, 596, 9, 0] },
  { interval: 1000, lossPercent: 10, longGaps: [2688, 2649, 309, 25] },
])(
  'at $interval ms with $lossPercent% loss, gaps are as frequent as on Linux',
  async ({ interval, lossPercent, longGaps }) => {
    const at = await simulateArrivals(buildLossyStream(interval, lossPercent, KERNEL_HEARTBEATS));
    expect(at.length).toBeGreaterThanOrEqual(KERNEL_HEARTBEATS);
    expectLongGaps(at, interval, STEADY_EXCESS_LIMITS_MS, longGaps);
  },
);

// The lengths are those that the probe measured when it was asked for 1 s, 15 s and 2 s.
test.each([
  { lossTime: 1128, lossPercent: 100, longGaps: [500, 446, 353, 147, 0, 0, 0, 0] },
  { lossTime: 15_086, lossPercent: 100, longGaps: [500, 500, 500, 500, 500, 500, 500, 0] },
  { lossTime: 2073, lossPercent: 80, longGaps: [569, 457, 322, 241, 60, 0, 0, 0] },
])(
  '$lossPercent% loss for $lossTime ms causes gaps as long as on Linux',
  async ({ lossTime, lossPercent, longGaps }) => {
    const interval = 1000;
    // Each outage meets the heartbeat at the phase of one of the probe's connections.
    const period = 40 * interval + interval / KERNEL_CONNECTIONS;
    const loss = { fault: 'loss', rate: `${lossPercent}%`, for: `${lossTime}ms`, every: `${period}ms` };
    const at = await simulateArrivals({
      heartbeat: { interval: `${interval}ms`, transport: 'stream' },
      topology: { shape: 'star', senders: 1 },
      phases: [{ name: 'outages', for: `${KERNEL_CONNECTIONS * period}ms`, faults: [loss] }],
    });
    expectLongGaps(at, interval, OUTAGE_EXCESS_LIMITS_MS, longGaps);
  },
);

test('the fast path gives the arrivals of single events', async () => {
  const jitter = { fault: 'latency', delay: '80ms', jitter: '70ms' };
  // A pause of the observer, however late, makes every heartbeat an event.
  const pause = { fault: 'pause', node: 'observer', at: '299s', for: '1ms' };
  const fast = await simulateArrivals(buildLossyStream(100, 20, 3000, [jitter]));
  const slow = await simulateArrivals(buildLossyStream(100, 20, 3000, [jitter, pause]));
  expect(fast.slice(0, 2900)).toEqual(slow.slice(0, 2900));
});

test.each([
  ['simulated', 'oneshot', 0.02, 'dropped'],
  ['simulated', 'stream', 0.02, 'retransmitted'],
  ['simulated', 'stream', 1, 'retransmitted'],
  ['live', 'stream', 0.02, 'retransmitted (live, a delay stands in for the lost packet)'],
])('a report says what became of lost heartbeats: %s, %s, %f', (cluster, transport, rate, fate) => {
  expect(
    describeLostHeartbeats([{ cluster, transport, rows: [], faults: [{ fault: 'loss', rate }] }]),
  ).toEqual([`Lost heartbeats were ${fate}.`]);
});
