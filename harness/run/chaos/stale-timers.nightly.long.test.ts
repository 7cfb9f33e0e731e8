/** Stale time limits of further lengths. */
import { describe, expect, test } from 'vitest';
import {
  expectHourNotJudged,
  expectTimerFound,
  PLACES,
  simulateStaleTimer,
} from '../../dev/testing/stale-timer-runs.ts';

describe.each(PLACES)('a timer that the $place leaves', (place) => {
  test.each([1000, 300_000])('is found if it lasts %i ms', (limit) => expectTimerFound(place, limit));

  test('is reported as not judged if it lasts an hour', () => expectHourNotJudged(place));
});

test('a longer time to recover shows what a timer of an hour does', async () => {
  const files = { 'long.yaml': 'warmup: 0.1 interval\nchaos: { aim: handshake, recovery: 61m }\n' };
  const { exitCode, warnings } = await simulateStaleTimer(['./long.yaml'], 'staleIn=1,limit=3600000', files);
  expect({ exitCode, warnings }).toEqual({ exitCode: 1, warnings: [] });
});

test('a stale deadline that counts heartbeats is found', async () => {
  const settings = 'staleIn=1,limit=200000,isStored=true,countsTicks=true';
  expect((await simulateStaleTimer(['handshake-steps'], settings)).exitCode).toBe(1);
});
