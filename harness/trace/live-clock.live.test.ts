import { expect, test } from 'vitest';
import { LiveClock } from './live-clock.ts';

test('never calls back early, not even by a fraction of a millisecond', async () => {
  const clock = new LiveClock(process.hrtime.bigint());
  const times = Array.from({ length: 300 }, (_, i) => 20 + i * 0.37);
  const early = await Promise.all(
    times.map((at) => new Promise<boolean>((resolve) => clock.at(at, () => resolve(clock.now() < at)))),
  );
  expect(early.filter(Boolean)).toEqual([]);
});

test('does not call back after cancelling', async () => {
  const clock = new LiveClock(process.hrtime.bigint());
  let called = false;
  const cancel = clock.at(10, () => {
    called = true;
  });
  cancel();
  await new Promise<void>((resolve) => clock.at(40, resolve));
  expect(called).toBe(false);
});

test('calls back at once for a time in the past', async () => {
  const clock = new LiveClock(process.hrtime.bigint());
  const calls: string[] = [];
  clock.at(-1000, () => calls.push('past'));
  // Timers with the same delay fire in order, however late they are.
  await new Promise((resolve) => setTimeout(resolve, 0));
  expect(calls).toEqual(['past']);
});
