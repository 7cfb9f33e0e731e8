import { expect, test } from 'vitest';
import { PushHeartbeatScheduler, type PushSchedulerContext } from './push.ts';

/** Runs the heartbeat scheduler from `now` to `end`. Each timer fires `late` ms after it is due. */
function sent(
  now: number,
  end: number,
  late: (due: number) => number = () => 0,
  offset = 30,
): [number, number][] {
  const beats: [number, number][] = [];
  let wake = Number.POSITIVE_INFINITY;
  let at = now;
  const context: PushSchedulerContext = {
    interval: 100,
    offset,
    wake: (time) => {
      wake = time;
    },
    send: (seq) => beats.push([seq, at]),
  };
  const node = new PushHeartbeatScheduler(context);
  node.start(at);
  while (wake < end) {
    at = wake + late(wake);
    node.woken(at);
  }
  return beats;
}

test('keeps an absolute schedule, so delays do not add up', () => {
  expect(sent(0, 500, () => 7)).toEqual([
    [0, 37],
    [1, 137],
    [2, 237],
    [3, 337],
    [4, 437],
  ]);
});

test('skips slots missed during a pause', () => {
  expect(sent(0, 700, (due) => (due === 130 ? 250 : 0))).toEqual([
    [0, 30],
    [3, 380],
    [4, 430],
    [5, 530],
    [6, 630],
  ]);
});

test('starts with slot 0 on the same schedule after a late start', () => {
  expect(sent(1234, 1500)).toEqual([
    [0, 1330],
    [1, 1430],
  ]);
});

test('waits again if woken too early', () => {
  let early = true;
  const beats = sent(0, 250, () => {
    if (!early) return 0;
    early = false;
    return -1;
  });
  expect(beats).toEqual([
    [0, 30],
    [1, 130],
    [2, 230],
  ]);
});

test('never repeats or skips a slot because of rounding', () => {
  const beats = sent(0, 30_000, () => 0, 0.1 + 0.2);
  expect(beats.map(([seq]) => seq)).toEqual(beats.map((_, i) => i));
});
