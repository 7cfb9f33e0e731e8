import { expect, test } from 'vitest';
import {
  runPatternTestTrial,
  SUSPICION_TIMEOUT_INTERVALS,
  TEST_HEARTBEAT_INTERVAL_MS,
} from '../../dev/testing/patterns.ts';

const END = 20 + SUSPICION_TIMEOUT_INTERVALS + 5;

test.each([
  { pattern: 'push', notice: ['n2 on n1'] },
  { pattern: 'push-pull', notice: ['n1 on n2', 'n2 on n1'] },
])('with $pattern, $notice notices that no heartbeats get from n1 to n2', async ({ pattern, notice }) => {
  const faults = [{ fault: 'partition', from: 'n1', to: 'n2', ways: 'one', at: '10s' }] as const;
  const { disagreeing } = await runPatternTestTrial(pattern, { nodes: 3, length: END, faults: [...faults] });
  expect(
    disagreeing('trust', (END - 2) * TEST_HEARTBEAT_INTERVAL_MS, END * TEST_HEARTBEAT_INTERVAL_MS),
  ).toEqual(notice);
});
