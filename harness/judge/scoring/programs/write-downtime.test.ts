import { expect, test } from 'vitest';
import { computeOutagePerFault } from './write-downtime.ts';

const END = 20_000;

/**
 * Returns the outages of two faults, from 1 s to 8 s and from 11 s to 18 s, given the spans in which writes
 * failed.
 */
const after = (...failed: readonly (readonly [number, number])[]) =>
  computeOutagePerFault(
    [
      { at: 1000, healed: 8000 },
      { at: 11_000, healed: 18_000 },
    ],
    { failed: failed.map(([from, until]) => ({ from, until })) },
    END,
  );

test('an outage is over although the last write before the next fault is a little earlier', () => {
  expect(after([990, 4000], [10_960, 14_000])).toEqual([
    { time: 3000, end: 'took over', forgotten: 0 },
    { time: 3000, end: 'took over', forgotten: 0 },
  ]);
});

test('one outage goes on while the next fault strikes, and belongs to the first', () => {
  expect(after([1000, 13_000])).toMatchObject([{ time: 12_000, end: 'healed' }, { time: 0 }]);
});

test('an outage belongs to the fault inside its gap, even if the last write is much earlier', () => {
  expect(after([10_000, 14_000])).toMatchObject([{ time: 0 }, { time: 3000 }]);
});

test('it is told apart whether others took over, the fault was repaired, or nobody looked for longer', () => {
  expect(after([1000, 8100], [11_000, END])).toMatchObject([
    { time: 7100, end: 'healed' },
    { time: 9000, end: 'open' },
  ]);
});

test('writes that fail after the repair did not wait for it', () => {
  expect(after([8500, 9500])).toMatchObject([{ time: 1000, end: 'took over' }, { time: 0 }]);
});

test('of several gaps after one fault, the longest counts', () => {
  expect(after([1000, 3000], [3500, 3800])).toMatchObject([{ time: 2000 }, { time: 0 }]);
});

test('writes that were confirmed and lost are no errors', () => {
  const forgotten = [{ from: 1010, until: 6000 }];
  const failed = [{ from: 6000, until: 7000 }];
  expect(computeOutagePerFault([{ at: 1000, healed: 9000 }], { failed, forgotten }, END)).toEqual([
    { time: 1000, end: 'took over', forgotten: 4990 },
  ]);
});
