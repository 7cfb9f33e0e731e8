/** Tests the protocol race and the split-brain experiment of chapter 6. */
import { describe, expect, test } from 'vitest';
import { traceFailedSwimProbe, traceLastGossipHeartbeat } from '../../../docs/learn/lab/6-patterns.ts';
import {
  buildProtocolRaceEntry,
  DEFAULT_CRASHED_SERVER_INDEX,
  describeRaceResult,
  drawRaceProgressChart,
  findServerNearestClick,
  formatRaceProgress,
  RACING_PROTOCOL_NAMES,
  raceEndTime,
  rankRaceFinishers,
} from '../../../docs/learn/lab/6-race.ts';
import {
  computePartitionSides,
  countTicketSales,
  firstServerIndices,
  partitionServersByStroke,
  SHOP_SERVER_COUNT,
  SPLIT_BRAIN_PLAYBACK,
  sideLeaderAtTime,
} from '../../../docs/learn/lab/6-split.ts';
import { simulateClusterHistory } from '../../../docs/learn/lab/patterns.ts';

const race = (crashed: number) =>
  Promise.all(
    RACING_PROTOCOL_NAMES.map(async (name) =>
      buildProtocolRaceEntry(name, await simulateClusterHistory(name, 10, { crashed }), crashed),
    ),
  );

describe('the race', async () => {
  const runners = await race(DEFAULT_CRASHED_SERVER_INDEX);

  test('everyone to everyone is first and sends nine times as much as the ring, where one server knows', () => {
    expect(rankRaceFinishers(runners).map(({ name }) => name)).toEqual(['push', 'swim', 'gossip']);
    expect(runners.map(({ knew }) => knew.size)).toEqual([9, 1, 1, 9, 9]);
    expect([...runners[2]!.knew.keys()]).toEqual([DEFAULT_CRASHED_SERVER_INDEX + 1]);
    expect(runners[0]!.film.bytes / runners[2]!.film.bytes).toBeCloseTo(9, 0);
  });

  test('all notice the crash of the one to whom they report', async () => {
    expect((await race(0))[1]!.knew.size).toBe(9);
  });

  test('clusters with the same time share a place, and a bet on either wins', () => {
    const tied = runners.with(1, { ...runners[0]!, name: 'star' });
    expect(formatRaceProgress(tied[1]!, tied, 20_000)).toMatch(/^1st/);
    expect(RACING_PROTOCOL_NAMES.filter((bet) => describeRaceResult(tied, bet).includes('You won'))).toEqual([
      'push',
      'star',
    ]);
  });

  test('no place, time or price is shown before its moment', () => {
    const { finish } = runners[0]!;
    expect(runners.map((runner) => formatRaceProgress(runner, runners, 1000))).toEqual(
      Array(5).fill('0 of 9 know'),
    );
    expect(drawRaceProgressChart(runners, finish - 1, 700)).not.toMatch(/1st|all after|B\/s/);
    expect(drawRaceProgressChart(runners, finish, 700).match(/all after|B\/s/g)).toHaveLength(1);
    expect(drawRaceProgressChart(runners, raceEndTime(runners), 700).match(/B\/s/g)).toHaveLength(5);
  });

  test('a press beside a server hits it', () => {
    expect([
      findServerNearestClick([0.5, 0.3], 40),
      findServerNearestClick([1, 0.5], 40),
      findServerNearestClick([0.5, 0.7], 10),
    ]).toEqual([0, 10, 5]);
  });

  test('the pictures of gossip and SWIM show what their text says', async () => {
    expect(new Set((await traceLastGossipHeartbeat()).map(({ to }) => to)).size).toBe(9);
    const { helped } = await traceFailedSwimProbe();
    expect(helped.map(({ kind, at }) => [kind, at !== undefined])).toEqual([
      ...Array(3).fill(['help', true]),
      ...Array(3).fill(['ping', false]),
    ]);
  });
});

describe('the cut cable', () => {
  test.each([
    { apart: firstServerIndices(4), mayAct: [false, true] },
    { apart: firstServerIndices(5), mayAct: [false, false] },
    { apart: firstServerIndices(1), mayAct: [false, true] },
    { apart: [3, 4, 5], mayAct: [true, false] },
    { apart: [7], mayAct: [true, false] },
  ])('$apart: the ticket is sold twice, unless only a majority may act', async ({ apart, mayAct }) => {
    const made = await simulateClusterHistory('push', SHOP_SERVER_COUNT, { apart });
    const free = computePartitionSides(made, apart, false);
    const ruled = computePartitionSides(made, apart, true);
    expect([countTicketSales(free, 5000), countTicketSales(free, SPLIT_BRAIN_PLAYBACK.until)]).toEqual([
      0, 2,
    ]);
    expect(ruled.map((side) => side.mayAct)).toEqual(mayAct);
    expect(countTicketSales(ruled, SPLIT_BRAIN_PLAYBACK.until)).toBe(mayAct.filter(Boolean).length);
    for (let at = 0; at <= SPLIT_BRAIN_PLAYBACK.until; at += 50)
      expect(ruled.filter((side) => sideLeaderAtTime(side, at) !== undefined).length).toBeLessThan(2);
  });

  test('a stroke cuts along its whole line; a tap and a stroke beside the cluster do not', () => {
    expect(partitionServersByStroke([220, 100], [220, 150], 400)).toEqual([0, 5, 6, 7, 8, 9]);
    expect(partitionServersByStroke([220, 100], [222, 105], 400)).toBeUndefined();
    expect(partitionServersByStroke([10, 0], [10, 300], 400)).toBeUndefined();
  });
});
