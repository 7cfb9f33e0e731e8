import { expect, test } from 'vitest';
import { buildTrafficRecords } from './traffic-records.ts';

test('traffic that exceeds 32 bits is split into records that add up to it', () => {
  const records = buildTrafficRecords({ writes: 10, payloadBytes: 5e9, wireBytes: 6e9 }, 7);
  expect(records.map(({ seq, other, size }) => [seq, other, size])).toEqual([
    [3, 1_666_666_667, 2e9],
    [4, 1_666_666_666, 2e9],
    [3, 1_666_666_667, 2e9],
  ]);
});

test('no traffic is recorded as 0', () => {
  const records = buildTrafficRecords({ writes: 0, payloadBytes: 0, wireBytes: 0 }, 7);
  expect(records).toMatchObject([{ at: 7, seq: 0, other: 0, size: 0 }]);
});
