import { expect, test } from 'vitest';
import { listOpinionChanges, simulatePatternTrials } from '../../dev/pattern-trials.ts';
import type { FaultInput } from '../../run/scenario/schema.ts';
import { FollowerNetworkStats } from './dynatune.ts';

/** After eleven heartbeats with round trips of 20 ms. */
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

// the mean is 360 / 12 = 30 ms; only the last one differs from the mean of its time, by 110 ms: √(110² / 11)
// = 33.2 ms, cut to 33
test.each([
  { safety: 0, expected: 30 },
  { safety: 2, expected: 30 + 2 * 33 },
  { safety: 3, expected: 30 + 3 * 33 },
])('an election starts after mean + $safety deviations', ({ safety, expected }) => {
  expect(measured({ safety }).timeout(140)).toBe(expected);
});

test.each([
  // none is lost: two in the time until an election
  { last: 11, reach: 0.999, expected: 500 },
  // 1 of 12: log(0.001) / log(1/12) = 2.78, so 4 + 1 parts
  { last: 12, reach: 0.999, expected: 200 },
  // log(0.01) / log(1/12) = 1.85, so 3 + 1 parts
  { last: 12, reach: 0.99, expected: 250 },
  // 9 of 20: log(0.001) / log(0.45) = 8.65, so 10 + 1 parts
  { last: 20, reach: 0.999, expected: 90 },
])('with 11 of $last heartbeats, one is needed every $expected ms', ({ last, reach, expected }) => {
  // a second copy changes nothing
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
    // the last heartbeat arrives up to 50 ms after the crash; the first round trip counts as 0, which after
    // 25 others still makes a deviation of 15 ms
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
