import { expect, test } from 'vitest';
import {
  CLEAN_HEARTBEATS,
  createTestDetector,
  feedAndGetLastDeadline,
  LOSSY_HEARTBEATS,
} from '../harness/dev/testing/heartbeats.ts';

test('suspects `timeout` after the last arrival, whatever happened before', () => {
  expect(feedAndGetLastDeadline(createTestDetector('fixed', { timeout: '500ms' }), CLEAN_HEARTBEATS)).toBe(
    2399,
  );
  expect(feedAndGetLastDeadline(createTestDetector('fixed', { timeout: '500ms' }), LOSSY_HEARTBEATS)).toBe(
    2503,
  );
});

test('rejects a timeout of 0', () => {
  expect(() => createTestDetector('fixed', { timeout: '0ms' })).toThrow('must be longer than 0');
});
