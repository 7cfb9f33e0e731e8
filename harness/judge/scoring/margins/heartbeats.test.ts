import { expect, test } from 'vitest';
import { lowerBound } from '../../../base/stats/arrays.ts';
import { Rng } from '../../../base/stats/random.ts';
import type { IncarnationHeartbeats } from '../../../candidates/replay/replay.ts';
import {
  HeartbeatSlidingWindow,
  iterateHeartbeatChunks,
  type ReplayableSenderLife,
  toReplayableLife,
} from './heartbeats.ts';

const COUNT = 100_000;

/** Generates the heartbeats of one incarnation, with jitter, losses and an occasional long outage. */
function life(
  count: number,
  round = (ms: number): number => Math.round(1000 * ms) / 1000,
): IncarnationHeartbeats {
  const random = new Rng(1);
  const at = new Float64Array(count);
  const seq = new Uint32Array(count);
  const sentAt = new Float64Array(count);
  for (let i = 0, slot = 7; i < count; i++, slot++) {
    if (random.below(100) === 0) slot += random.below(2000) === 0 ? 10_000_000 : random.below(3);
    seq[i] = slot;
    sentAt[i] = round(100 * slot + random.float());
    at[i] = Math.max(at[i - 1] ?? 0, round(sentAt[i]! + 5 * random.float()));
  }
  return { link: { from: 'a', to: 'b' }, at, seq, sentAt, until: at[count - 1]! + 20, stalls: [] };
}

const whole = (placedLife: ReplayableSenderLife) =>
  new HeartbeatSlidingWindow(placedLife).moveTo(0, placedLife.heartbeats.count);

test.each([
  ['packed', life(COUNT)],
  ['few', life(10)],
  ['with infinite times', life(2000, (ms) => (ms > 100_000 ? Infinity : Math.round(ms)))],
  ['with fractions of microseconds', life(20_000, (ms) => ms)],
])('keeps every digit: %s', (_, given) => {
  const packed = toReplayableLife(given, 0, true);
  for (const name of ['at', 'seq', 'sentAt'] as const) expect(whole(packed)[name]).toEqual(given[name]);
  const parts: number[] = [];
  for (const { count, at } of iterateHeartbeatChunks(packed)) parts.push(...at.subarray(0, count));
  expect(parts).toEqual([...given.at]);
});

test('takes a quarter of the memory', () => {
  const { blocks } = toReplayableLife(life(COUNT), 0, true).heartbeats.packed!;
  const columns = blocks.flatMap(({ steps, deviations, delays }) => [steps, deviations, delays]);
  expect(columns.reduce((sum, { offsets }) => sum + offsets.byteLength, 0)).toBeLessThan((20 * COUNT) / 3);
});

test('finds heartbeats by time, and shows each part with the row after it', () => {
  const given = life(COUNT);
  const placedLife = toReplayableLife(given, 0, true);
  const { at } = whole(placedLife);
  const window = new HeartbeatSlidingWindow(placedLife);
  for (const row of [0, 1, 4095, 4096, 4097, 65_535, 65_536, COUNT - 1]) {
    expect(window.indexAtOrAfter(at[row]!)).toBe(lowerBound(at, at[row]!));
    expect(window.arrival(row)).toBe(at[row]);
    expect([...window.moveTo(row, row + 5).at]).toEqual([...at.subarray(row, row + 6)]);
  }
  expect(window.indexAtOrAfter(placedLife.until)).toBe(COUNT);
});
