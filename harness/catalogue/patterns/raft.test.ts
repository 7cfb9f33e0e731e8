import { expect, test } from 'vitest';
import {
  listOpinionChanges,
  type PatternOpinionChange,
  simulatePatternTrials,
} from '../../dev/pattern-trials.ts';
import type { FaultInput } from '../../run/scenario/schema.ts';

/**
 * Injects the faults and returns the changes of opinion in each trial. By default, election timeouts are 1 to
 * 2 s.
 */
async function changesAfter(
  faults: readonly FaultInput[],
  { nodes = 5, trials = 1, pattern = 'raft', length = '5s' } = {},
): Promise<PatternOpinionChange[][]> {
  const recorded = await simulatePatternTrials(
    pattern,
    {
      description: 'a test',
      topology: { shape: 'all-to-all', nodes },
      heartbeat: { interval: '100ms' },
      warmup: '1s',
      phases: [{ name: 'only', for: length, faults: [...faults] }],
    },
    { trials },
  );
  return recorded.map(listOpinionChanges);
}

const crash = (node: string): FaultInput => ({ fault: 'crash', node, at: '0s' });

// If m followers draw timeouts from E to 2E, the shortest has a mean of E(1 + 1/(m + 1)). On average, the
// last heartbeat was sent 50 ms before the crash.
test.each([
  { nodes: 3, expected: 1333 - 50 },
  { nodes: 5, expected: 1200 - 50 },
])(
  'with $nodes nodes, the first election starts $expected ms after the crash',
  async ({ nodes, expected }) => {
    const trials = await changesAfter([crash('n1')], { nodes, trials: 400 });
    const times = trials.map(([first]) => first!.after);
    expect(Math.abs(times.reduce((sum, time) => sum + time, 0) / times.length - expected)).toBeLessThan(40);
    expect(Math.min(...times)).toBeGreaterThan(900);
  },
);

test('nobody suspects a leader without a fault', async () => {
  expect(await changesAfter([], { length: '10m' })).toEqual([[]]);
});

test('only nodes with enough of the log can win', async () => {
  const trials = await changesAfter([crash('n1')], { pattern: 'raft:behind=3', trials: 50, length: '20s' });
  const winners = trials.map((changes) => changes.find(({ state }) => state === 'dead')?.observer);
  expect(new Set(winners)).toEqual(new Set(['n2', 'n3']));
});

test('nobody wins without a majority', async () => {
  const [changes] = await changesAfter([crash('n1'), crash('n2'), crash('n3')], { length: '60s' });
  expect(new Set(changes!.map(({ state }) => state))).toEqual(new Set(['suspect']));
});

test('all nodes trust the first one again after it has restarted', async () => {
  const [changes] = await changesAfter([{ fault: 'crash', node: 'n1', at: '0s', for: '5s' }], {
    length: '10s',
  });
  const restored = changes!.filter(({ state }) => state === 'trust');
  expect(restored.map(({ observer }) => observer).sort()).toEqual(['n2', 'n3', 'n4', 'n5']);
  for (const { after } of restored) expect(after).toBeLessThan(5250);
});
