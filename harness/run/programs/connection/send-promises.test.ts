import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { SendPromiseTracker } from './send-promises.ts';

function createTracker() {
  const clock = { now: 0 };
  return { clock, tracker: new SendPromiseTracker(() => clock.now) };
}

test('results that are no promises are not counted', () => {
  const { tracker } = createTracker();
  for (const result of [undefined, null, true, 'sent', {}]) tracker.track(result, 0);
  expect(tracker.count()).toBeUndefined();
});

test('a rejection settles a promise, and is handled', async () => {
  const { clock, tracker } = createTracker();
  clock.now = 7;
  tracker.track(Promise.reject(new Error('closed')), 0);
  await nextTurn();
  expect(tracker.count()).toEqual({ settled: 1, pending: 0, firstSettledAt: 7, advancedAt: 7 });
});

test('the oldest pending promise is named, in whatever order the others settle', async () => {
  const { clock, tracker } = createTracker();
  const sends = [0, 1, 1].map((report) => {
    const send = Promise.withResolvers<void>();
    clock.now += 1000;
    tracker.track(send.promise, report);
    return send;
  });
  sends[1].resolve();
  await nextTurn();
  expect(tracker.count()).toMatchObject({ settled: 1, pending: 2, oldest: { report: 0, calledBy: 1000 } });
  sends[0].resolve();
  await nextTurn();
  expect(tracker.count()).toMatchObject({ settled: 2, pending: 1, oldest: { report: 1, calledBy: 3000 } });
});

test('promises that are followed together never look older than they are', async () => {
  const { clock, tracker } = createTracker();
  const early = Promise.withResolvers<void>();
  for (; clock.now < 2_000_000; clock.now += 1000) tracker.track(early.promise, 0);
  tracker.track(new Promise(() => undefined), 0);
  expect(tracker.count().oldest.calledBy).toBe(0);
  early.resolve();
  await nextTurn();
  expect(tracker.count()).toMatchObject({ settled: 2000, pending: 1, oldest: { calledBy: 2_000_000 } });
});

test('a queue advances when one of its oldest promises settles, and not when a later one does', async () => {
  const { clock, tracker } = createTracker();
  const head = Promise.withResolvers<void>();
  tracker.track(head.promise, 0);
  tracker.track(new Promise(() => undefined), 0);
  clock.now = 1000;
  head.resolve();
  await nextTurn();
  clock.now = 2000;
  tracker.track(Promise.resolve(), 0);
  await nextTurn();
  expect(tracker.count()).toMatchObject({ settled: 2, pending: 1, advancedAt: 1000 });
});
