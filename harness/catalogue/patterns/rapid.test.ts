import { describe, expect, test } from 'vitest';
import { runPatternTestTrial, TEST_HEARTBEAT_INTERVAL_MS } from '../../dev/testing/patterns.ts';
import type { FaultInput } from '../../run/scenario/schema.ts';
import { MultiNodeCutDetector } from './rapid-cut.ts';
import { MonitoringRings } from './rapid-rings.ts';

describe('the cut', () => {
  /**
   * Reports `node` on `count` consecutive rings, starting at ring `first`. Returns the nodes that the
   * detector then decides to remove.
   */
  const reports = (detector: MultiNodeCutDetector, node: number, count: number, first = 0): number[] =>
    Array.from({ length: count }, (_, i) => detector.report(node, first + i)).flat();

  test('a node goes with the ninth report, and one observer counts once', () => {
    const detector = new MultiNodeCutDetector(4, 9);
    expect(reports(detector, 1, 8)).toEqual([]);
    expect(reports(detector, 1, 8)).toEqual([]);
    expect(detector.report(1, 8)).toEqual([1]);
    expect(detector.report(1, 9)).toEqual([]);
  });

  test('nodes wait for any that has four to eight reports, and go with it', () => {
    const detector = new MultiNodeCutDetector(4, 9);
    expect(reports(detector, 2, 4)).toEqual([]);
    expect(reports(detector, 1, 10)).toEqual([]);
    expect(reports(detector, 3, 9)).toEqual([]);
    expect(reports(detector, 2, 4, 4)).toEqual([]);
    expect(detector.report(2, 8)).toEqual([1, 3, 2]);
  });

  test('three reports hold up nobody', () => {
    const detector = new MultiNodeCutDetector(4, 9);
    expect(reports(detector, 2, 3)).toEqual([]);
    expect(reports(detector, 1, 9)).toEqual([1]);
    expect(detector.isUnstable(2)).toBe(false);
    expect(detector.report(2, 3)).toEqual([]);
    expect(detector.isUnstable(2)).toBe(true);
  });

  test('observers that fail themselves count as if they had reported', () => {
    const detector = new MultiNodeCutDetector(4, 9);
    // Node 0 is observed by nodes 8 and 9 on the last two rings.
    const observersOf = (node: number) => (node === 0 ? [10, 1, 2, 3, 4, 5, 6, 7, 8, 9] : []);
    expect(reports(detector, 0, 8)).toEqual([]);
    expect(detector.reportForFailing(observersOf)).toEqual([]);
    expect(reports(detector, 9, 9)).toEqual([]);
    expect(detector.reportForFailing(observersOf)).toEqual([9, 0]);
  });
});

describe('the rings', () => {
  // Ring k steps by the inverse of k + 1. Modulo 5, the inverses of 1, 2, 3 and 4 are 1, 3, 2 and 4.
  test('have steps of their own', () => {
    expect(new MonitoringRings(5).observersOf(0, new Set())).toEqual([1, 3, 2, 4, 1, 3, 2, 4, 1, 3]);
    expect(new MonitoringRings(5).observersOf(3, new Set())).toEqual([4, 1, 0, 2, 4, 1, 0, 2, 4, 1]);
  });

  test('close where a node was removed, and its observers go on looking for it', () => {
    const removed = new Set([3]);
    expect(new MonitoringRings(5).observersOf(0, removed)).toEqual([1, 1, 2, 4, 1, 1, 2, 4, 1, 1]);
    const subjects = new MonitoringRings(5).subjectsOf(1, removed);
    expect(Object.fromEntries(subjects)).toEqual({
      0: [0, 1, 4, 5, 8, 9],
      2: [3, 7],
      3: [1, 5, 9],
      4: [2, 6],
    });
    expect(new MonitoringRings(5).subjectsOf(3, removed).size).toBe(0);
  });

  test.each([2, 3, 10, 11, 12, 100])('of %i nodes say the same about observers and subjects', (size) => {
    const rings = new MonitoringRings(size);
    for (const removed of [new Set<number>(), new Set(size > 3 ? [1, 2] : [])]) {
      for (let node = 0; node < size; node++) {
        const observers = rings.observersOf(node, removed);
        if (size > 10 && removed.size === 0) expect(new Set(observers).size).toBeGreaterThanOrEqual(9);
        observers.forEach((observer, ring) =>
          expect(rings.subjectsOf(observer, removed).get(node)).toContain(ring),
        );
      }
    }
  });
});

/** Runs a trial and returns every change of a node's opinion of a peer, with times in intervals. */
async function opinions(nodes: number, length: number, faults: FaultInput[], seed = 1) {
  const { trial } = await runPatternTestTrial('rapid', { nodes, length, seed, faults });
  // The initial opinions at time 0 are skipped, because every node starts by trusting its peers.
  return trial.observations.flatMap(({ link, opinions: [own] }) =>
    own!.flatMap(({ state, at }) =>
      at > 0 ? { about: link.from, by: link.to, state, at: at / TEST_HEARTBEAT_INTERVAL_MS } : [],
    ),
  );
}

test('nodes that crash together go together, after ten failed probes', async () => {
  for (let seed = 0; seed < 10; seed++) {
    const all = await opinions(
      20,
      60,
      [{ fault: 'crash', node: ['n1', 'n2', 'n3'], at: '20s', exact: true }],
      seed,
    );
    expect(all.map(({ state }) => state)).toEqual(Array.from({ length: 3 * 17 }, () => 'dead'));
    expect(new Set(all.map(({ about }) => about))).toEqual(new Set(['n1', 'n2', 'n3']));
    const times = all.map(({ at }) => at);
    // The crash is at interval 21, because the phase starts after one interval. The first failed probe is
    // sent up to one interval later.
    expect(Math.min(...times)).toBeGreaterThan(21 + 10);
    expect(Math.max(...times)).toBeLessThan(21 + 1 + 10 + 0.2);
    expect(Math.max(...times) - Math.min(...times)).toBeLessThan(0.1);
  }
});

test('a node that only three of its observers cannot reach stays', async () => {
  const cut: FaultInput = { fault: 'partition', from: 'n1', to: ['n2', 'n3', 'n4'], at: '10s', for: '60s' };
  expect(await opinions(20, 100, [cut])).toEqual([]);
});

test('nodes that removed themselves and one another find together again', async () => {
  const faults: FaultInput[] = [
    { fault: 'pause', node: ['n3', 'n4'], at: '28s', for: '14s' },
    { fault: 'latency', from: 'n1', to: 'all', delay: '3s', at: '28s', for: '25s' },
  ];
  const { disagreeing } = await runPatternTestTrial('rapid', {
    nodes: 5,
    length: 150,
    seed: 243281046,
    faults,
  });
  expect(disagreeing('trust', 80 * TEST_HEARTBEAT_INTERVAL_MS, 150 * TEST_HEARTBEAT_INTERVAL_MS)).toEqual([]);
});

test('alerts that were lost are repeated', async () => {
  const faults: FaultInput[] = [
    { fault: 'loss', from: 'all', to: 'all', rate: '50%', at: '26s', for: '16s' },
    { fault: 'duplicate', from: 'n1', to: 'all', rate: '50%', after: '2s', at: '22s', for: '11s' },
  ];
  const { disagreeing } = await runPatternTestTrial('rapid', {
    nodes: 5,
    length: 150,
    seed: 690325836,
    faults,
  });
  expect(disagreeing('trust', 100 * TEST_HEARTBEAT_INTERVAL_MS, 150 * TEST_HEARTBEAT_INTERVAL_MS)).toEqual(
    [],
  );
});
