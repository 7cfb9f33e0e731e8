import { expect, test } from 'vitest';
import { listOpinionChanges, simulatePatternTrials } from '../../dev/pattern-trials.ts';
import type { FaultInput } from '../../run/scenario/schema.ts';
import { FollowerNetworkStats } from './dynatune.ts';

/**
 * Returns a follower's statistics after eleven heartbeats with a round-trip time of 20 ms. The last heartbeat
 * has the sequence number `last`, so a value above 11 means that heartbeats were lost.
 */
function measured({ safety = 2, reach = 0.999, last = 11 } = {}): FollowerNetworkStats {
  const measurements = new FollowerNetworkStats(safety, reach);
  for (let beat = 1; beat <= 10; beat++) {
    expect(measurements.timeout(20)).toBeUndefined();
    expect(measurements.pace(beat, 1000)).toBeUndefined();
  }
  expect(measurements.timeout(20)).toBeUndefined();
  measurements.pace(last, 1000);
  return measurements;
}

// Eleven round trips of 20 ms and one of 140 ms have a mean of 30 ms. Only the last differs from the running
// mean, by 110 ms. The standard deviation is √(110² / 11) = 33.2 ms, which is rounded down to 33.
test.each([
  { safety: 0, expected: 30 },
  { safety: 2, expected: 30 + 2 * 33 },
  { safety: 3, expected: 30 + 3 * 33 },
])('an election starts after mean + $safety deviations', ({ safety, expected }) => {
  expect(measured({ safety }).timeout(140)).toBe(expected);
});

test.each([
  // Without loss, the follower requests two heartbeats per election timeout of 1000 ms.
  { last: 11, reach: 0.999, expected: 500 },
  // With 1 of 12 heartbeats lost, log(0.001) / log(1/12) = 2.78. Rounding up and adding 2 gives 5 heartbeats
  // per timeout.
  { last: 12, reach: 0.999, expected: 200 },
  // With a target of 99%, log(0.01) / log(1/12) = 1.85. Rounding up and adding 2 gives 4 heartbeats per
  // timeout.
  { last: 12, reach: 0.99, expected: 250 },
  // With 9 of 20 heartbeats lost, log(0.001) / log(0.45) = 8.65. Rounding up and adding 2 gives 11 heartbeats
  // per timeout.
  { last: 20, reach: 0.999, expected: 90 },
])('with 11 of $last heartbeats, one is needed every $expected ms', ({ last, reach, expected }) => {
  // This call records the last heartbeat again, and a duplicate does not change the measured loss.
  expect(measured({ last, reach }).pace(last, 1000)).toBe(expected);
});

test('a late heartbeat is not lost', () => {
  const measurements = measured({ last: 12 });
  expect(measurements.pace(11, 1000)).toBe(500);
});

test('only the last 1,000 round trips count', () => {
  const measurements = measured();
  for (let beat = 12; beat <= 1100; beat++) {
    measurements.timeout(50);
    measurements.pace(beat, 1000);
  }
  expect(measurements.timeout(50)).toBe(50);
});

async function run(pattern: string, faults: FaultInput[], trials = 1) {
  return simulatePatternTrials(
    pattern,
    {
      description: 'a test',
      topology: { shape: 'all-to-all', nodes: 5 },
      heartbeat: { interval: '100ms' },
      simulated: { delay: '50ms', lag: '0ms' },
      warmup: '5s',
      phases: [{ name: 'only', for: '5s', faults }],
    },
    { trials },
  );
}

test('followers miss a crashed leader within about two round trips, and replace it', async () => {
  const trials = await run('raft:dynatune=true', [{ fault: 'crash', node: 'n1', at: '0s' }], 20);
  for (const changes of trials.map(listOpinionChanges)) {
    const missed = changes.filter(({ state }) => state === 'suspect').slice(0, 4);
    expect(new Set(missed.map(({ observer }) => observer)).size).toBe(4);
    // The last heartbeat arrives up to 50 ms after the crash. The first round-trip time counts as 0, so after
    // 25 more the mean is 96 ms and the standard deviation is still 15 ms.
    for (const { after } of missed) expect(after).toBeGreaterThan(50);
    for (const { after } of missed) expect(after).toBeLessThan(50 + 2 * (96 + 2 * 15));
    expect(changes.some(({ state }) => state === 'dead')).toBe(true);
  }
});

test('a follower that alone misses the leader replaces nobody', async () => {
  const [trial] = await run('raft:dynatune=true', [
    { fault: 'partition', from: 'n1', to: 'n2', at: '0s', for: '2s' },
  ]);
  const changes = listOpinionChanges(trial!).map(
    ({ observer, peer, state }) => `${observer} on ${peer}: ${state}`,
  );
  expect(changes).toEqual(['n2 on n1: suspect', 'n2 on n1: trust']);
});

test('nobody misses a leader without a fault, and heartbeats follow the round trip of 100 ms', async () => {
  const [trial] = await run('raft:dynatune=true', []);
  expect(listOpinionChanges(trial!)).toEqual([]);
  const perFollower = trial!.traffic['heartbeat']!.messages / 4;
  expect(perFollower).toBeGreaterThan(10_000 / 100);
  expect(perFollower).toBeLessThan(10_000 / 60);
});
