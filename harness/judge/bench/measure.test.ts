import { expect, test } from 'vitest';
import type { Detector } from '../../base/detector.ts';
import { Rng } from '../../base/stats/random.ts';
import { feedHeartbeats } from './hear.ts';
import { generateSyntheticHeartbeats } from './measure.ts';

test('creates the same heartbeats for the same seed, with delays and 1 % loss', () => {
  const heard = generateSyntheticHeartbeats(new Rng(1, 'a'), 10_000);
  expect(heard).toEqual(generateSyntheticHeartbeats(new Rng(1, 'a'), 10_000));
  expect(heard.at.every((at, i) => at >= heard.sentAt[i]!)).toBe(true);
  expect(heard.slots).toBeGreaterThan(10_050);
  expect(heard.slots).toBeLessThan(10_150);
});

test('continues with later heartbeats after the last one, in any number of calls', () => {
  const recorder = () => {
    const calls: number[][] = [];
    const detector: Detector = { heartbeat: (at, seq, sentAt) => calls.push([at, seq, sentAt]) };
    return { calls, detector };
  };
  const heard = generateSyntheticHeartbeats(new Rng(1, 'a'), 10);
  const once = recorder();
  const pieces = recorder();
  feedHeartbeats(once.detector, heard, 0, 35);
  for (let from = 0; from < 35; from += 7) feedHeartbeats(pieces.detector, heard, from, 7);
  expect(pieces.calls).toEqual(once.calls);
  const slots = once.calls.map(([, seq]) => seq!);
  expect(slots.every((seq, i) => i === 0 || seq > slots[i - 1]!)).toBe(true);
  expect(slots[10]).toBe(heard.slots + heard.seq[0]!);
  expect(once.calls.every(([at, seq, sentAt]) => sentAt === 100 * seq! && at! >= sentAt)).toBe(true);
});
