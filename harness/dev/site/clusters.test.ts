/** Tests the protocol race and the split-brain experiment of chapter 6. */
import { describe, expect, test } from 'vitest';
import { probe, rumour } from '../../../docs/learn/lab/6-patterns.ts';
import {
  CRASHED,
  drawTracks,
  endOf,
  NAMES,
  ranking,
  runnerOf,
  serverAt,
  standing,
  verdictOf,
} from '../../../docs/learn/lab/6-race.ts';
import {
  cutBy,
  firstServers,
  leaderAt,
  SERVERS,
  STORY,
  sidesOf,
  soldAt,
} from '../../../docs/learn/lab/6-split.ts';
import { film } from '../../../docs/learn/lab/patterns.ts';

const race = (crashed: number) =>
  Promise.all(NAMES.map(async (name) => runnerOf(name, await film(name, 10, { crashed }), crashed)));

describe('the race', async () => {
  const runners = await race(CRASHED);

  test('everyone to everyone is first and sends nine times as much as the ring, where one server knows', () => {
    expect(ranking(runners).map(({ name }) => name)).toEqual(['push', 'swim', 'gossip']);
    expect(runners.map(({ knew }) => knew.size)).toEqual([9, 1, 1, 9, 9]);
    expect([...runners[2]!.knew.keys()]).toEqual([CRASHED + 1]);
    expect(runners[0]!.film.bytes / runners[2]!.film.bytes).toBeCloseTo(9, 0);
  });

  test('all notice the crash of the one to whom they report', async () => {
    expect((await race(0))[1]!.knew.size).toBe(9);
  });

  test('clusters with the same time share a place, and a bet on either wins', () => {
    const tied = runners.with(1, { ...runners[0]!, name: 'star' });
    expect(standing(tied[1]!, tied, 20_000)).toMatch(/^1st/);
    expect(NAMES.filter((bet) => verdictOf(tied, bet).includes('You won'))).toEqual(['push', 'star']);
  });

  test('no place, time or price is shown before its moment', () => {
    const { finish } = runners[0]!;
    expect(runners.map((runner) => standing(runner, runners, 1000))).toEqual(Array(5).fill('0 of 9 know'));
    expect(drawTracks(runners, finish - 1, 700)).not.toMatch(/1st|all after|B\/s/);
    expect(drawTracks(runners, finish, 700).match(/all after|B\/s/g)).toHaveLength(1);
    expect(drawTracks(runners, endOf(runners), 700).match(/B\/s/g)).toHaveLength(5);
  });

  test('a press beside a server hits it', () => {
    expect([serverAt([0.5, 0.3], 40), serverAt([1, 0.5], 40), serverAt([0.5, 0.7], 10)]).toEqual([0, 10, 5]);
  });

  test('the pictures of gossip and SWIM show what their text says', async () => {
    expect(new Set((await rumour()).map(({ to }) => to)).size).toBe(9);
    const { helped } = await probe();
    expect(helped.map(({ kind, at }) => [kind, at !== undefined])).toEqual([
      ...Array(3).fill(['help', true]),
      ...Array(3).fill(['ping', false]),
    ]);
  });
});

describe('the cut cable', () => {
  test.each([
    { apart: firstServers(4), mayAct: [false, true] },
    { apart: firstServers(5), mayAct: [false, false] },
    { apart: firstServers(1), mayAct: [false, true] },
    { apart: [3, 4, 5], mayAct: [true, false] },
    { apart: [7], mayAct: [true, false] },
  ])('$apart: the ticket is sold twice, unless only a majority may act', async ({ apart, mayAct }) => {
    const made = await film('push', SERVERS, { apart });
    const free = sidesOf(made, apart, false);
    const ruled = sidesOf(made, apart, true);
    expect([soldAt(free, 5000), soldAt(free, STORY.until)]).toEqual([0, 2]);
    expect(ruled.map((side) => side.mayAct)).toEqual(mayAct);
    expect(soldAt(ruled, STORY.until)).toBe(mayAct.filter(Boolean).length);
    for (let at = 0; at <= STORY.until; at += 50)
      expect(ruled.filter((side) => leaderAt(side, at) !== undefined).length).toBeLessThan(2);
  });

  test('a stroke cuts along its whole line; a tap and a stroke beside the cluster do not', () => {
    expect(cutBy([220, 100], [220, 150], 400)).toEqual([0, 5, 6, 7, 8, 9]);
    expect(cutBy([220, 100], [222, 105], 400)).toBeUndefined();
    expect(cutBy([10, 0], [10, 300], 400)).toBeUndefined();
  });
});
