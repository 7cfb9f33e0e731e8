import { expect, test } from 'vitest';
import { SpyDetector } from '../testdata/inner-detectors.ts';
import answerTimeout from './answer-timeout.ts';

const wrap = (inner = new SpyDetector()) => answerTimeout.wrap(inner, 50, { interval: 100 });

test('a slow answer counts only if the peer was already suspected at the one before', () => {
  const detector = wrap();
  const deadlines = [1000, 1149, 1150, 1160].map((at, seq) => detector.heartbeat(at, seq, at - 51));
  expect(deadlines).toEqual([1150, 1150, 1150, 1310]);
});

test('passes on an overtaken answer only if it is in time', () => {
  const inner = new SpyDetector();
  const detector = wrap(inner);
  detector.overtaken!(1050, 1, 1000);
  detector.overtaken!(1151, 2, 1100);
  expect(inner.overtakenHeartbeats).toEqual([[1050, 1, 1000]]);
});

test('a slow answer keeps the deadline that a pause has moved', () => {
  const detector = wrap();
  detector.heartbeat(1000, 0, 1000);
  expect(detector.stalled!(1100, 1500)).toBe(1530);
  expect(detector.heartbeat(1510, 1, 1100)).toBe(1530);
});
