import { expect, test } from 'vitest';
import {
  runPatternTestTrial,
  SUSPICION_TIMEOUT_INTERVALS,
  TEST_HEARTBEAT_INTERVAL_MS,
} from '../../dev/testing/patterns.ts';

/** The cluster has nine nodes, which form three zones of three nodes. */
test.each([
  { who: 'the representatives of two zones', crashed: ['n1', 'n4'] },
  { who: 'the first two nodes of each zone', crashed: ['n1', 'n2', 'n4', 'n5', 'n7', 'n8'] },
  { who: 'a whole zone', crashed: ['n1', 'n2', 'n3'] },
])('if $who crash at once, all others learn of it, and still hear of one another', async ({ crashed }) => {
  // The extra time is needed because the last heartbeat of a crashed node may be relayed only after two
  // changes of representative.
  const end = 20 + SUSPICION_TIMEOUT_INTERVALS + 15;
  const faults = crashed.map((node) => ({ fault: 'crash', node, at: '19s' }) as const);
  const { trial, disagreeing } = await runPatternTestTrial('hierarchy', { nodes: 9, length: end, faults });
  const up = trial.nodes.map(({ id }) => id).filter((id) => !crashed.includes(id));
  const expected = up.flatMap((observer) => crashed.map((peer) => `${observer} on ${peer}`));
  expect(disagreeing('trust', 10 * TEST_HEARTBEAT_INTERVAL_MS, end * TEST_HEARTBEAT_INTERVAL_MS)).toEqual(
    expected,
  );
  expect(
    crashed.flatMap((peer) =>
      disagreeing('suspect', (end - 3) * TEST_HEARTBEAT_INTERVAL_MS, end * TEST_HEARTBEAT_INTERVAL_MS, peer),
    ),
  ).toEqual([]);
});
