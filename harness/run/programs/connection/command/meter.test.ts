import { expect, test } from 'vitest';
import { boundLongestWait } from './meter.ts';

const START = { running: 10, waiting: 100, turns: 5 };

test.each([
  ['one long wait', { waiting: 900, turns: 6 }, 800],
  ['a long wait among short ones', { waiting: 900, turns: 25 }, 550],
  ['many short waits', { waiting: 300, turns: 45 }, 5],
  ['a thread that slept', { waiting: 100, turns: 5 }, 0],
])('%s within 250 ms', (_, current, expected) => {
  expect(boundLongestWait(START, { ...START, ...current }, 250)).toBe(expected);
});
