import { expect, test } from 'vitest';
import type { Ms } from '../../../base/model/cluster.ts';
import { HeartbeatFinder } from './heartbeat-finder.ts';

/** Returns the times and gaps of the possible heartbeats. The interval and the timeout are 1 s. */
function findBeats(sentAt: readonly Ms[], heardAt: Ms = 0): Ms[][] {
  const finder = new HeartbeatFinder(1000, 1000);
  finder.addOpening('client', 'server', 0);
  finder.addArrival('client', 'server', heardAt);
  for (const at of sentAt) finder.addMessage('client', 'server', at);
  return finder.beats.map(({ at, gap }) => [at, gap]);
}

test('a greeting and the further parts of a message are no heartbeats', () => {
  expect(findBeats([10, 1010, 1011])).toEqual([[1010, 1000]]);
});

test('a message within a quarter of an interval after an arrival is an answer', () => {
  expect(findBeats([1000], 751)).toEqual([]);
  expect(findBeats([1000], 750)).toEqual([[1000, 1000]]);
});

test('a message after more than 1.25 promises is no heartbeat', () => {
  expect(findBeats([2500, 5001])).toEqual([[2500, 2500]]);
});

test('only the first heartbeats are kept', () => {
  expect(findBeats(Array.from({ length: 100 }, (_, i) => 1000 * (i + 1)))).toHaveLength(8);
});
