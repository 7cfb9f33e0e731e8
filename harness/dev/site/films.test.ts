/** Tests the data behind the animations of chapters 1, 5 and 7. */
import { expect, test } from 'vitest';
import { average, lateAt, nights, SOON } from '../../../docs/learn/lab/1-heartbeats.ts';
import { arrivals, drawQueue, lost, peak, rushOf } from '../../../docs/learn/lab/5-frequency.ts';
import {
  ALARM,
  ALARMS,
  accused,
  drawAlarm,
  heardIn,
  recordAlarm,
} from '../../../docs/learn/lab/7-debugging.ts';

test('a hundred nights average ten minutes, and ten seconds take 360 requests an hour', () => {
  expect(new Set(nights(6)).size).toBe(100);
  expect(average(nights(6)) / 60_000).toBeCloseTo(10, 1);
  expect([354, 360].map((perHour) => average(nights(perHour)) <= SOON)).toEqual([false, true]);
});

test('a sender that works for 40 ms is a whole interval behind after 25 heartbeats', () => {
  expect([lateAt(40, 25_999), lateAt(40, 26_000), lateAt(0, 26_000)]).toEqual([960, 1000, 0]);
});

test('a burst overflows the queue, and the same heartbeats with jitter do not', () => {
  expect([peak(0), lost(0)]).toEqual([99, 75]);
  expect([peak(0.5), lost(0.5), lost(1)]).toEqual([11, 0, 0]);
  const all = arrivals(0);
  const fallen = (at: number) => drawQueue(all, at, 700).split('<circle class="wrong"').length - 1;
  expect([fallen(rushOf(all).from), fallen(rushOf(all).until)]).toEqual([0, 75]);
});

const night = async (cause: string) =>
  heardIn(await recordAlarm(ALARMS.findIndex(({ name }) => name === cause)));

test.each([
  ['the server paused', 'B', ''],
  ['the observer paused', 'ABC', ''],
  ['the network was down', 'AB', 'AB'],
  ['heartbeats got lost', 'ABC', 'ABC'],
  ['the server crashed', 'B', ''],
])('%s: alarms for %s, and missing numbers of “%s”', async (cause, alarms, missing) => {
  const heard = await night(cause);
  expect(accused(heard, ALARM.until).join('')).toBe(alarms);
  expect(heard.flatMap((server) => (server.missing.length > 0 ? server.name : [])).join('')).toBe(missing);
});

test('a number is missing only once the next one has arrived', async () => {
  const heard = await night('the network was down');
  const hollow = (at: number) => drawAlarm(heard, at, 700).split('server missing').length - 1;
  expect([hollow(27_900), hollow(ALARM.until)]).toEqual([0, 12]);
});
