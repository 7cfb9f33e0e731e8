import { expect, test } from 'vitest';
import { RECORD_KIND } from '../../../trace/journal.ts';
import { buildOverheadRecords } from './overhead.ts';

test('traffic counts from the previous sample, with a segment and an acknowledgement for each write', () => {
  const previous = { bytesSent: 100, writes: 1, bytesReceived: 0, cpuTime: 1, rss: 0, longestLag: 0 };
  const counters = { ...previous, bytesSent: 120, writes: 5, cpuTime: 2.5, rss: 2048 };
  expect(buildOverheadRecords(counters, previous, 1000)).toEqual([
    { kind: RECORD_KIND.usage, at: 1000, other: 2500, size: 2 },
    { kind: RECORD_KIND.traffic, at: 1000, seq: 4, other: 20, size: 20 + 4 * 2 * 52 },
  ]);
});
