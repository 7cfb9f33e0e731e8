import { expect, test } from 'vitest';
import { ClusterHealthTracker } from './health.ts';

const PACE = 20;
const CALM = 5000;

/** A cluster that has stored a write every 20 ms for 6 s. */
function cluster() {
  let now = 0;
  const loop = { waitingSince: undefined as number | undefined };
  const health = new ClusterHealthTracker({ now: () => now }, loop, { pace: PACE, calm: CALM });
  const write = (after: number, why?: string): void => {
    now += after;
    health.recordWrite(
      { seq: 1, began: now - 1, at: now, isStored: why === undefined },
      why && new Error(why),
    );
  };
  const writeFor = (time: number): void => {
    for (let i = 0; i < time / PACE; i++) write(PACE);
  };
  writeFor(6000);
  return { health, loop, write, writeFor, now: () => now };
}

test('a cluster stays well while flatline itself stands still on a busy machine', () => {
  const { health, write } = cluster();
  write(900);
  expect([health.isHealthy, health.recoveredAt]).toEqual([true, PACE]);
});

test('it stays well if writes are a little slow', () => {
  const { health, loop, write, now } = cluster();
  loop.waitingSince = now() + PACE;
  write(300);
  loop.waitingSince = undefined;
  expect(health.isHealthy).toBe(true);
});

test('it stays back although writes of an earlier outage still hang, and are given up', () => {
  const { health, loop, write, now } = cluster();
  loop.waitingSince = 100;
  health.recordWrite({ seq: 1, began: 80, at: now(), isStored: false }, new Error('no answer in time'));
  write(300);
  expect([health.hasRecovered, health.isHealthy]).toEqual([true, false]);
});

test('after a gap in which a write failed, it is back when it was calm for long enough', () => {
  const { health, write, writeFor } = cluster();
  write(PACE, 'READONLY');
  write(300);
  writeFor(CALM - PACE);
  expect(health.hasRecovered).toBe(false);
  write(PACE);
  expect([health.isHealthy, health.trouble, [...health.reasons]]).toEqual([
    true,
    'READONLY',
    [['READONLY', 1]],
  ]);
});

test('answers that come seconds late are an outage, although no write fails', () => {
  const { health, loop, write, now } = cluster();
  loop.waitingSince = now() + PACE;
  write(3000);
  expect([health.hasRecovered, health.recoveredAt]).toEqual([false, now()]);
  expect(health.trouble).toMatch(/slow/);
});

test('if every second write fails, it is back, but not well', () => {
  const { health, write } = cluster();
  write(PACE, '503');
  write(PACE);
  expect([health.hasRecovered, health.isHealthy]).toEqual([true, false]);
});
