import { expect, test } from 'vitest';
import { FreshnessFilter } from '../../trace/trace.ts';
import { HeartbeatSequencer } from './beats.ts';

/**
 * Returns, for each message about peer 1, whether it counts as a fresh heartbeat and not as a stale one. A
 * message consists of its sender, the sender's incarnation and its sequence number.
 */
function fresh(
  ...messages: readonly (readonly [from: number, incarnation: number, seq: number])[]
): boolean[] {
  const beats = new HeartbeatSequencer();
  const filter = new FreshnessFilter();
  return messages.map(([from, incarnation, seq]) => {
    const beat = beats.next(1, from, { incarnation, seq });
    return filter.judge(beat.incarnation, beat.seq) !== 'stale';
  });
}

test('a heartbeat that was overtaken is no news, and hides none that follow', () => {
  const seqs = [0, 2, 1, 3, 5, 6, 4, 7].map((seq) => [1, 0, seq] as const);
  expect(fresh(...seqs)).toEqual([true, true, false, true, true, true, false, true]);
});

test('what others pass on is news, and so is the next heartbeat of the peer itself', () => {
  expect(fresh([1, 0, 0], [2, 0, 9], [3, 0, 9], [1, 0, 1], [1, 0, 2])).toEqual([
    true,
    true,
    true,
    true,
    true,
  ]);
});

test('heartbeats of an earlier life are no news', () => {
  expect(fresh([1, 0, 8], [1, 1, 0], [1, 0, 9], [1, 1, 1])).toEqual([true, true, false, true]);
});
