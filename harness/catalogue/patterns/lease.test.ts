import { expect, test } from 'vitest';
import {
  listOpinionChanges,
  type PatternOpinionChange,
  simulatePatternTrials,
} from '../../dev/pattern-trials.ts';

/**
 * Crashes `node` and returns the resulting changes of opinion. The protocol has the defaults of Kubernetes: a
 * lease of 15 s, a renew deadline of 10 s and a retry period of 2 s.
 */
async function changesAfterCrash(node: string, trials: number): Promise<PatternOpinionChange[]> {
  const recorded = await simulatePatternTrials(
    'lease',
    {
      description: 'a test',
      topology: { shape: 'all-to-all', nodes: 3 },
      heartbeat: { interval: '2s' },
      warmup: '60s',
      phases: [{ name: 'only', for: '40s', faults: [{ fault: 'crash', node, at: '0s' }] }],
    },
    { trials },
  );
  return recorded.flatMap(listOpinionChanges);
}

const mean = (changes: readonly PatternOpinionChange[]): number =>
  changes.reduce((sum, { after }) => sum + after, 0) / changes.length;

test('a replica takes over 13 to 23.8 s after the holder has crashed', async () => {
  const changes = await changesAfterCrash('n2', 500);
  expect(changes).toHaveLength(500);
  for (const { after, observer, peer, state } of changes) {
    expect([observer, peer, state]).toEqual(['n3', 'n2', 'suspect']);
    expect(after).toBeGreaterThan(13_000);
    expect(after).toBeLessThan(23_900);
  }
  // The standby polls every 2 to 4.4 s. On average, it sees the last renewal 1.675 s late, and the expiry
  // another 1.675 s late. The last renewal is on average 1 s before the crash.
  expect(Math.abs(mean(changes) - (15_000 + 2 * 1675 - 1000))).toBeLessThan(300);
});

test('the holder gives up 12 s after its last renewal when the store has crashed, and nobody takes over', async () => {
  const changes = await changesAfterCrash('n1', 200);
  expect(changes).toHaveLength(200);
  for (const { after, observer, peer } of changes) {
    expect([observer, peer]).toEqual(['n2', 'n1']);
    expect(after).toBeGreaterThan(10_000);
    expect(after).toBeLessThan(12_010);
  }
  expect(Math.abs(mean(changes) - 11_000)).toBeLessThan(150);
});
