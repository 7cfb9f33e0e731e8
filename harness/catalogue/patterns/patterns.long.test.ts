import { fc, test as prop } from '@fast-check/vitest';
import { describe, expect, test } from 'vitest';
import {
  runPatternTestTrial,
  SUSPICION_TIMEOUT_INTERVALS,
  TEST_HEARTBEAT_INTERVAL_MS,
} from '../../dev/testing/patterns.ts';
import { patterns } from './index.ts';

interface Bounds {
  /**
   * Returns the maximum average number of messages that a node may send per interval in a healthy cluster.
   */
  readonly messages: (nodes: number) => number;
  /** The maximum number of intervals from a crash until every observer of the node has detected it. */
  readonly noticed: number;
  /** The maximum number of intervals after a restart or a pause until all nodes trust the node again. */
  readonly trusted: number;
}

/** The limits that each protocol must meet in clusters of up to twelve nodes. */
const BOUNDS: Readonly<Record<string, Bounds>> = {
  push: { messages: (n) => n - 1, noticed: SUSPICION_TIMEOUT_INTERVALS + 1, trusted: 2 },
  'push-pull': { messages: (n) => n - 1, noticed: SUSPICION_TIMEOUT_INTERVALS + 1, trusted: 3 },
  ping: { messages: (n) => 2 * (n - 1), noticed: 4, trusted: 12 },
  star: { messages: () => 2, noticed: SUSPICION_TIMEOUT_INTERVALS + 1, trusted: 2 },
  ring: { messages: () => 1, noticed: SUSPICION_TIMEOUT_INTERVALS + 1, trusted: 2 },
  hierarchy: { messages: (n) => 1 + Math.sqrt(n), noticed: SUSPICION_TIMEOUT_INTERVALS + 4, trusted: 6 },
  gossip: { messages: () => 1, noticed: SUSPICION_TIMEOUT_INTERVALS + 15, trusted: 14 },
  swim: { messages: () => 2, noticed: 40, trusted: 30 },
  raft: { messages: () => 2, noticed: 25, trusted: 30 },
  lease: { messages: () => 3, noticed: 45, trusted: 30 },
  bfd: { messages: (n) => 2 * n, noticed: 5, trusted: 10 },
  'redis-cluster': { messages: (n) => 3 + n / 2, noticed: 30, trusted: 45 },
  rapid: { messages: (n) => 2 * Math.min(10, n - 1), noticed: 12, trusted: 5 },
};

test('every pattern has bounds', () => {
  expect(Object.keys(BOUNDS).sort()).toEqual(Object.keys(patterns).sort());
});

/** The number of intervals after which every node has heard from every peer. */
const STARTUP_INTERVALS = 20;
const cluster = fc.record({
  nodes: fc.integer({ min: 2, max: 12 }),
  seed: fc.nat(),
  delay: fc.constantFrom('0ms', '1ms', '95ms', 'uniform:min=0ms,max=95ms'),
});
const numRuns = 8;

describe.each(Object.keys(patterns))('%s', (name) => {
  const { messages, noticed, trusted } = BOUNDS[name]!;

  prop.prop([cluster], { numRuns })(
    'trusts all nodes while nothing happens, with few messages',
    async (given) => {
      const length = STARTUP_INTERVALS + 30;
      const { trial, disagreeing } = await runPatternTestTrial(name, { ...given, length });
      expect(
        disagreeing(
          'trust',
          STARTUP_INTERVALS * TEST_HEARTBEAT_INTERVAL_MS,
          length * TEST_HEARTBEAT_INTERVAL_MS,
        ),
      ).toEqual([]);
      const sent = Object.values(trial.traffic).reduce((sum, kind) => sum + kind.messages, 0);
      expect(sent / given.nodes / length).toBeLessThanOrEqual(messages(given.nodes));
    },
  );

  prop.prop([cluster, fc.nat(11)], { numRuns })(
    'notices a crash in time, trusts all others meanwhile, and the node again after its restart',
    async (given, victim) => {
      const node = `n${1 + (victim % given.nodes)}`;
      const down = noticed + 5;
      const length = STARTUP_INTERVALS + down + trusted + 10;
      const faults = [{ fault: 'crash', node, at: `${STARTUP_INTERVALS}s`, for: `${down}s` }] as const;
      const { trial, disagreeing } = await runPatternTestTrial(name, {
        ...given,
        length,
        faults: [...faults],
      });
      const [before, after] = trial.nodes.find(({ id }) => id === node)!.lives;
      expect(
        disagreeing('suspect', before!.until + noticed * TEST_HEARTBEAT_INTERVAL_MS, after!.from, node),
      ).toEqual([]);
      const suspected = disagreeing('trust', STARTUP_INTERVALS * TEST_HEARTBEAT_INTERVAL_MS, after!.from);
      expect(suspected.filter((pair) => !pair.endsWith(` on ${node}`))).toEqual([]);
      expect(
        disagreeing(
          'trust',
          after!.from + trusted * TEST_HEARTBEAT_INTERVAL_MS,
          length * TEST_HEARTBEAT_INTERVAL_MS,
        ),
      ).toEqual([]);
    },
  );

  prop.prop([cluster, fc.nat(11), fc.integer({ min: 1, max: 12 })], { numRuns })(
    'trusts a node again after a pause, and that node trusts the others',
    async (given, victim, pause) => {
      const node = `n${1 + (victim % given.nodes)}`;
      const length = STARTUP_INTERVALS + pause + trusted + 10;
      const faults = [{ fault: 'pause', node, at: `${STARTUP_INTERVALS}s`, for: `${pause}s` }] as const;
      const { disagreeing } = await runPatternTestTrial(name, { ...given, length, faults: [...faults] });
      expect(
        disagreeing(
          'trust',
          (STARTUP_INTERVALS + pause + trusted) * TEST_HEARTBEAT_INTERVAL_MS,
          length * TEST_HEARTBEAT_INTERVAL_MS,
        ),
      ).toEqual([]);
    },
  );

  test('has the same opinions with the same seed', async () => {
    const run = () =>
      runPatternTestTrial(name, {
        nodes: 7,
        length: 60,
        faults: [{ fault: 'crash', node: 'n1', at: '15s' }],
      });
    const one = await run();
    const other = await run();
    expect(one.trial.observations).toEqual(other.trial.observations);
    expect(one.trial.observations).not.toEqual([]);
  });
});
