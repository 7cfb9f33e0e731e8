import { expect, test } from 'vitest';
import { runPatternTestTrial, TEST_HEARTBEAT_INTERVAL_MS } from '../../dev/testing/patterns.ts';
import type { FaultInput } from '../../run/scenario/schema.ts';

/** Runs a trial and returns every change of a node's opinion of a peer, with times in intervals. */
async function opinions(nodes: number, length: number, faults: FaultInput[], seed = 1) {
  const { trial } = await runPatternTestTrial('redis-cluster', { nodes, length, seed, faults });
  // The initial opinions at time 0 are skipped, because every node starts by trusting its peers.
  return trial.observations.flatMap(({ link, opinions: [own] }) =>
    own!.flatMap(({ state, at }) =>
      at > 0 ? { about: link.from, by: link.to, state, at: at / TEST_HEARTBEAT_INTERVAL_MS } : [],
    ),
  );
}

test('a silent node is suspected after one to one and a half timeouts, and dead as soon as most suspect it', async () => {
  for (let seed = 0; seed < 20; seed++) {
    const all = await opinions(5, 80, [{ fault: 'crash', node: 'n1', at: '30s' }], seed);
    expect(all.every(({ about }) => about === 'n1')).toBe(true);
    const suspected = all.filter(({ state }) => state === 'suspect').map(({ at }) => at);
    const dead = all.filter(({ state }) => state === 'dead').map(({ at }) => at);
    // The crash is between intervals 31 and 32: the phase starts after one interval, and a crash is delayed
    // by up to one more.
    for (const at of suspected) expect(at - 31).toBeGreaterThan(14.9);
    for (const at of suspected) expect(at - 31).toBeLessThan(1 + 1.5 * 15 + 0.3);
    expect(dead).toHaveLength(4);
    // A node is declared dead only when three of the five nodes suspect it, so not before the third
    // suspicion.
    expect(Math.min(...dead)).toBeGreaterThanOrEqual(suspected.sort((a, b) => a - b)[2]!);
    // The failure is broadcast, so all nodes declare the node dead at almost the same time.
    expect(Math.max(...dead) - Math.min(...dead)).toBeLessThan(0.1);
  }
});

test('two nodes have no majority without the one that fails', async () => {
  const all = await opinions(2, 100, [{ fault: 'crash', node: 'n1', at: '10s' }]);
  expect(all.filter(({ state }) => state === 'dead')).toEqual([]);
});

test('a single broken link kills nobody', async () => {
  const all = await opinions(5, 100, [{ fault: 'partition', from: 'n1', to: 'n2', at: '10s', for: '60s' }]);
  const states = new Set(all.map(({ about, by, state }) => `${[about, by].sort().join(' ')} ${state}`));
  expect([...states].sort()).toEqual(['n1 n2 suspect', 'n1 n2 trust']);
});

test('only the larger side of a split declares nodes dead, and trusts them again two timeouts after that', async () => {
  const split: FaultInput = {
    fault: 'partition',
    from: ['n1', 'n2'],
    to: ['n3', 'n4', 'n5'],
    at: '10s',
    for: '30s',
  };
  const all = await opinions(5, 120, [split]);
  const dead = all.filter(({ state }) => state === 'dead');
  expect(new Set(dead.map(({ by }) => by))).toEqual(new Set(['n3', 'n4', 'n5']));
  expect(new Set(dead.map(({ about }) => about))).toEqual(new Set(['n1', 'n2']));
  for (const { about, by, at } of dead) {
    const back = all.find(
      (change) => change.about === about && change.by === by && change.state === 'trust' && change.at > at,
    )!;
    expect(back.at - at).toBeGreaterThan(30);
    expect(back.at - at).toBeLessThan(30 + 7.5 + 1);
  }
});
