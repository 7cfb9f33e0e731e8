/** A stale time limit of any length is found, or is reported as not judged. */
import { expect, test } from 'vitest';
import {
  expectHourNotJudged,
  expectTimerFound,
  PLACES,
  simulateStaleTimer,
} from '../../dev/testing/stale-timer-runs.ts';

test.each(PLACES)('a timer of 30 s that the $place leaves is found', (place) =>
  expectTimerFound(place, 30_000),
);

test('a timer of an hour is reported as not judged', () => expectHourNotJudged(PLACES[0]));

test('a stale deadline without a timer is found', async () => {
  const settings = 'staleIn=1,limit=200000,isStored=true';
  expect((await simulateStaleTimer(['handshake-steps'], settings)).exitCode).toBe(1);
});

test('a client that leaves nothing behind passes without a warning', async () => {
  const scenarios = PLACES.map(({ place }) => `${place}-steps`);
  expect(await simulateStaleTimer(scenarios, 'staleIn=0')).toEqual({
    exitCode: 0,
    diagnoses: [],
    warnings: [],
  });
});
