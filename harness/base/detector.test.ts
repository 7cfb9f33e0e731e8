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

test.each([
  ['a whole default stays whole', 3, [1, 2, 3, 5, 6, 9, 12]],
  ['a fraction does not', 0.5, [0.125, 0.25, 0.375, 0.5, 0.75, 1, 1.5, 2]],
  ['a schema decides for itself', z.number().default(2), [0.5, 1, 1.5, 2, 3, 4, 6, 8]],
  ['a duration has fractions', '2ms', [0.5, 1, 1.5, 2, 3, 4, 6, 8]],
])('without a grid, %s', (_, value, values) => {
  const detector = defineDetector({ params: { value }, create: () => ({ heartbeat: (at) => at }) });
  expect(detector.grid({ interval: 1000 })).toEqual({ value: values });
});
