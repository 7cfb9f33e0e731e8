import { expect, test } from 'vitest';
import { estimateTestSeconds, mergeRecordedTimes } from './recorded-times.ts';
import { balanceShards } from './sequencer.ts';

test('each file goes to the shard with the least work', () => {
  const seconds = (file) => file;
  expect(balanceShards([100, 60, 30, 20, 5], 2, seconds)).toEqual([
    [100, 5],
    [60, 30, 20],
  ]);
  expect(balanceShards([7], 3, seconds)).toEqual([[7], [], []]);
});

test('a new file counts as typical for its kind', () => {
  const times = { 'old.long.test.ts': 90 };
  const paths = ['old.long.test.ts', 'a/new.long.test.ts', 'a/new.live.test.ts', 'a/new.test.ts'];
  expect(paths.map((path) => estimateTestSeconds(path, times))).toEqual([90, 20, 20, 0.3]);
});

test('only a file that ran all its tests replaces its recorded time', () => {
  const result = (path, seconds, more) => ({ path, seconds, skipped: 0, failures: [], ...more });
  const before = { 'failed.long.test.ts': 50, 'skipped.long.test.ts': 40, 'faster.test.ts': 5 };
  const after = mergeRecordedTimes(before, [
    result('failed.long.test.ts', 1, { failures: [{ name: 'a', message: 'b' }] }),
    result('skipped.long.test.ts', 1, { skipped: 3 }),
    result('faster.test.ts', 0.5),
    result('a.long.test.ts', 0.5),
  ]);
  expect(Object.entries(after)).toEqual([
    ['a.long.test.ts', 1],
    ['failed.long.test.ts', 50],
    ['skipped.long.test.ts', 40],
  ]);
});
