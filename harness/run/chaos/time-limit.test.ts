import { expect, test } from 'vitest';
import { runTrialsInRounds } from '../cluster/trials.ts';
import { SearchTimeLimit } from './time-limit.ts';

/** Runs trials that each take `cost` on a fake clock. */
async function search({ time, cost, trialsPerRepetition = 1, planned = 10_000, look = undefined }) {
  let now = 500;
  const ran = [];
  const limit = new SearchTimeLimit({ time, trialsPerRepetition }, () => now);
  const trials = Array.from({ length: planned }, (_, i) => i);
  const runRound = (round) => {
    ran.push(...round);
    now += cost * round.length;
    return Promise.resolve();
  };
  await runTrialsInRounds(trials, look, () => false, runRound, limit);
  expect(ran).toEqual(trials.slice(0, limit.admitted));
  return { count: ran.length, elapsed: limit.elapsed };
}

test('a search fills its time, and overruns it by less than a trial', async () => {
  expect(await search({ time: 60_000, cost: 70 })).toEqual({ count: 858, elapsed: 60_060 });
});

test('a search runs one repetition even if it takes longer than the time', async () => {
  expect(await search({ time: 10, cost: 70, trialsPerRepetition: 3 })).toEqual({ count: 3, elapsed: 210 });
});

test('a search ends with its planned trials', async () => {
  expect((await search({ time: 60_000, cost: 1, planned: 50 })).count).toBe(50);
});

test('a search keeps the moments at which a threshold may end it, and whole repetitions', async () => {
  const looks = [];
  const look = (completed) => {
    looks.push(completed);
    return Promise.resolve(false);
  };
  expect((await search({ time: 1000, cost: 32, trialsPerRepetition: 3, look })).count).toBe(33);
  expect(looks).toEqual([1, 2, 4, 8, 16, 32]);
});
