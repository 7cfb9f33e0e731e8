import { expect, test } from 'vitest';
import { runTrialsInRounds } from './trials.ts';

const trials = (count: number): number[] => Array.from({ length: count }, (_, i) => i);

async function rounds(count: number, ends: (completed: number) => boolean, halted = () => false) {
  const sizes: number[] = [];
  const looks: [number, number][] = [];
  const look = async (completed: number, which: number): Promise<boolean> => {
    looks.push([completed, which]);
    return ends(completed);
  };
  await runTrialsInRounds(trials(count), look, halted, async (round) => sizes.push(round.length));
  return { sizes, looks };
}

test('checks after 1, 2, 4, 8, … trials, but not after the last', async () => {
  const { sizes, looks } = await rounds(11, () => false);
  expect(sizes).toEqual([1, 1, 2, 4, 3]);
  expect(looks).toEqual([
    [1, 1],
    [2, 2],
    [4, 3],
    [8, 4],
  ]);
  expect((await rounds(8, () => false)).looks.map(([completed]) => completed)).toEqual([1, 2, 4]);
});

test('runs no more trials once a check finds enough or the run is stopped', async () => {
  expect((await rounds(11, (completed) => completed === 4)).sizes).toEqual([1, 1, 2]);
  const halted = await rounds(
    11,
    () => false,
    () => true,
  );
  expect(halted).toEqual({ sizes: [1], looks: [] });
});

test('runs all trials in one round without a check', async () => {
  const sizes: number[] = [];
  await runTrialsInRounds(
    trials(5),
    undefined,
    () => false,
    async (round) => sizes.push(round.length),
  );
  expect(sizes).toEqual([5]);
});
