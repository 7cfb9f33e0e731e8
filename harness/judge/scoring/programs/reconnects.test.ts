import { expect, test } from 'vitest';
import {
  buildConnectionTrial,
  connectAt,
  exitAt,
  giveUpAt,
  impairAt,
} from '../../../dev/testing/connection-trials.ts';
import { measureReconnects, summarizeReconnects } from './reconnects.ts';

const RECONNECT = [giveUpAt(1000, 1), ...connectAt(5000, 2)];

test.each([
  ['counts from the loss', RECONNECT, [], [4000]],
  ['counts from the end of an outage', RECONNECT, [impairAt({ cut: 'refuse' }, 1000, 4500)], [500]],
  [
    'ignores the outage of another client',
    RECONNECT,
    [impairAt({ cut: 'refuse' }, 1000, 4500, 'other')],
    [4000],
  ],
  ['leaves out a restart', [...RECONNECT, exitAt(2000)], [], []],
  ['leaves out a handover', [...connectAt(900, 3), ...RECONNECT], [], []],
])('the time to reconnect %s', (_, events, faults, times) => {
  const trial = buildConnectionTrial({ end: 9000, events: [...connectAt(0, 1), ...events], faults });
  expect(measureReconnects(trial)).toEqual(times);
});

test.each([
  [5, 3, undefined],
  [6, 3, { low: 1, high: 6 }],
  [100, 50, { low: 40, high: 61 }],
])('the times from 1 to %i have the median %i within %j', (count, median, bounds) => {
  const times = Array.from({ length: count }, (_, i) => count - i);
  expect(summarizeReconnects(times)).toEqual({ count, median, longest: count, bounds });
});
