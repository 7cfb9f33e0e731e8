import { expect, test } from 'vitest';
import { buildTestEvidence } from '../../../dev/testing/literal-evidence.ts';
import { countLostWritesForThreshold } from '../totals/estimates.ts';
import { sumWriteCounts, type WriteCounts } from './write-counts.ts';

const intact = { confirmed: 100, lost: 0 };
const lossy = { confirmed: 100, lost: 5 };
const neverRead = { confirmed: 100, lost: null };
const partlyRead = { confirmed: 100, lost: 0, unread: 40 };

test.each([
  [[intact, intact], { confirmed: 200, lost: 0 }],
  [[intact, lossy], { confirmed: 200, lost: 5 }],
  [[partlyRead], { confirmed: 100, lost: null, unread: 40 }],
  [[intact, neverRead], { confirmed: 200, lost: null, unread: 100 }],
  [[neverRead, lossy, partlyRead], { confirmed: 300, lost: 5, unread: 140 }],
])('unread writes are not "0 lost", and hide no loss: %j', (parts, total) => {
  expect(sumWriteCounts(parts)).toEqual(total);
});

test('a count that leaves unread writes out cannot keep a limit', () => {
  const countOf = (...parts: WriteCounts[]) =>
    countLostWritesForThreshold(buildTestEvidence({ cluster: { writes: sumWriteCounts(parts) } as never }))
      .value;
  expect([countOf(lossy, intact), countOf(lossy, partlyRead)]).toEqual([5, null]);
});
