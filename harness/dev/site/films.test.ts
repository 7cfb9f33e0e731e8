/** Tests the data behind the animations of chapters 1, 5 and 7. */
import { expect, test } from 'vitest';
import {
  computeScheduleDrift,
  meanDetectionWait,
  sampleNightlyDetectionTimes,
  TARGET_MEAN_DETECTION_MS,
} from '../../../docs/learn/lab/1-heartbeats.ts';
import {
  countQueueDrops,
  drawObserverQueue,
  peakArrivalsPerBin,
  queueAnimationSpan,
  simulateObserverQueue,
} from '../../../docs/learn/lab/5-frequency.ts';
import {
  ALARM_QUIZ_CASES,
  ALARM_QUIZ_WINDOW,
  buildObservedServerHistories,
  drawAlarmQuizTimeline,
  serverNamesWithAlarms,
  simulateAlarmQuizCase,
} from '../../../docs/learn/lab/7-debugging.ts';

test('a hundred nights average ten minutes, and ten seconds take 360 requests an hour', () => {
  expect(new Set(sampleNightlyDetectionTimes(6)).size).toBe(100);
  expect(meanDetectionWait(sampleNightlyDetectionTimes(6)) / 60_000).toBeCloseTo(10, 1);
  expect(
    [354, 360].map(
      (perHour) => meanDetectionWait(sampleNightlyDetectionTimes(perHour)) <= TARGET_MEAN_DETECTION_MS,
    ),
  ).toEqual([false, true]);
});

test('a sender that works for 40 ms is a whole interval behind after 25 heartbeats', () => {
  expect([
    computeScheduleDrift(40, 25_999),
    computeScheduleDrift(40, 26_000),
    computeScheduleDrift(0, 26_000),
  ]).toEqual([960, 1000, 0]);
});

test('a burst overflows the queue, and the same heartbeats with jitter do not', () => {
  expect([peakArrivalsPerBin(0), countQueueDrops(0)]).toEqual([99, 75]);
  expect([peakArrivalsPerBin(0.5), countQueueDrops(0.5), countQueueDrops(1)]).toEqual([11, 0, 0]);
  const all = simulateObserverQueue(0);
  const fallen = (at: number) => drawObserverQueue(all, at, 700).split('<circle class="wrong"').length - 1;
  expect([fallen(queueAnimationSpan(all).from), fallen(queueAnimationSpan(all).until)]).toEqual([0, 75]);
});

const night = async (cause: string) =>
  buildObservedServerHistories(
    await simulateAlarmQuizCase(ALARM_QUIZ_CASES.findIndex(({ name }) => name === cause)),
  );

test.each([
  ['the server paused', 'B', ''],
  ['the observer paused', 'ABC', ''],
  ['the network was down', 'AB', 'AB'],
  ['heartbeats got lost', 'ABC', 'ABC'],
  ['the server crashed', 'B', ''],
])('%s: alarms for %s, and missing numbers of “%s”', async (cause, alarms, missing) => {
  const heard = await night(cause);
  expect(serverNamesWithAlarms(heard, ALARM_QUIZ_WINDOW.until).join('')).toBe(alarms);
  expect(heard.flatMap((server) => (server.missing.length > 0 ? server.name : [])).join('')).toBe(missing);
});

test('a number is missing only once the next one has arrived', async () => {
  const heard = await night('the network was down');
  const hollow = (at: number) => drawAlarmQuizTimeline(heard, at, 700).split('server missing').length - 1;
  expect([hollow(27_900), hollow(ALARM_QUIZ_WINDOW.until)]).toEqual([0, 12]);
});
