import { expect, test } from 'vitest';
import { createTestDetector } from '../harness/dev/testing/heartbeats.ts';
import { timeoutsAfterGaps } from './testdata/timeouts.ts';

test('a heartbeat at the deadline or later raises the timeout to Δ·factor + increment, up to max', () => {
  const increasing = createTestDetector('increasing', {
    timeout: '100ms',
    factor: 2,
    increment: '10ms',
    max: '500ms',
  });
  expect(timeoutsAfterGaps(increasing, [99, 100, 300, 430, 600])).toEqual([100, 100, 210, 430, 500, 500]);
});

test('a max below the first timeout does not shorten it', () => {
  expect(
    timeoutsAfterGaps(createTestDetector('increasing', { timeout: '100ms', max: '50ms' }), [200]),
  ).toEqual([100, 100]);
});

test('decays after every decayEvery heartbeats since the last false positive, down to the first timeout', () => {
  const increasing = createTestDetector('increasing', {
    timeout: '100ms',
    increment: '50ms',
    decay: '30ms',
    decayEvery: 3,
  });
  expect(timeoutsAfterGaps(increasing, [100, 50, 50, 50, 50, 50, 50])).toEqual([
    100, 150, 150, 150, 120, 120, 120, 100,
  ]);
});

test('the level is the silence as a share of the current timeout', () => {
  const increasing = createTestDetector('increasing', { timeout: '100ms', increment: '100ms' });
  timeoutsAfterGaps(increasing, [100]);
  expect([1150, 1300].map((now) => increasing.suspicion!(now))).toEqual([0.25, 1]);
});
