import { expect, test } from 'vitest';
import * as z from 'zod';
import { detectorWrappers } from '../../detectors/wrappers/index.ts';
import { CLEAN_HEARTBEATS, createTestDetector, LOSSY_HEARTBEATS } from '../dev/testing/heartbeats.ts';
import { defineDetector, withWrapperParams } from './detector.ts';

const description = { title: 'test', cite: 'nowhere', rule: 'none', grid: () => ({}) };

test('finds the deadline of a detector that only knows its suspicion level', () => {
  const exact = createTestDetector('phi', { threshold: 8 });
  const byLevel = defineDetector({
    ...description,
    name: 'by-level',
    params: { threshold: z.number().default(8) },
    level: {
      threshold: ({ threshold }) => threshold,
      create: () => {
        const inner = createTestDetector('phi', { threshold: 8 });
        return {
          heartbeat: (at, seq, sentAt) => void inner.heartbeat(at, seq, sentAt),
          suspicion: (now) => inner.suspicion!(now),
        };
      },
    },
  }).create({ threshold: 8 }, { interval: 100 });
  for (const [seq, at] of [
    ...CLEAN_HEARTBEATS,
    ...LOSSY_HEARTBEATS.map(([s, t]) => [s + 10, t + 1000] as const),
  ]) {
    expect(Math.abs(byLevel.heartbeat(at, seq, 0) - exact.heartbeat(at, seq, 0))).toBeLessThan(0.002);
  }
});

test('returns an infinite deadline when the level never reaches the threshold', () => {
  const never = defineDetector({
    ...description,
    name: 'never',
    params: {},
    level: { threshold: () => 1, create: () => ({ heartbeat: () => undefined, suspicion: () => 0 }) },
  }).create({}, { interval: 100 });
  expect(never.heartbeat(0, 0, 0)).toBe(Number.POSITIVE_INFINITY);
});

test('rejects a detector parameter with the name of a wrapper', () => {
  const conflicting = defineDetector({
    ...description,
    name: 'conflicting',
    params: { check: z.number().default(1) },
    create: () => ({ heartbeat: (at) => at + 1 }),
  });
  expect(() => withWrapperParams(conflicting, detectorWrappers)).toThrow('parameter "check" is reserved');
});
