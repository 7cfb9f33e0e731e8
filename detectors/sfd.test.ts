import { expect, test } from 'vitest';
import { createTestDetector } from '../harness/dev/testing/heartbeats.ts';
import { timeoutsAfterGaps } from './testdata/timeouts.ts';

/** The margin after each heartbeat. It starts at 50 ms, and moves by 10 ms after every two gaps. */
function marginsAfter(targets: Record<string, unknown>, gaps: number[]) {
  const noTargets = { detectWithin: '1h', falsePositivesPerHour: 1_000_000, accuracy: '0%' };
  const sfd = createTestDetector('sfd', {
    window: 1,
    slot: 2,
    margin: '50ms',
    step: '20ms',
    rate: 0.5,
    ...noTargets,
    ...targets,
  });
  // With a window of 1, the next heartbeat is expected one interval after the last.
  return timeoutsAfterGaps(sfd, gaps).map((timeout) => timeout - 100);
}

test('shrinks the margin until the mean timeout is at most detectWithin', () => {
  expect(marginsAfter({ detectWithin: '130ms' }, [100, 100, 100, 100, 100, 100])).toEqual([
    50, 50, 40, 40, 30, 30, 30,
  ]);
});

test('the margin does not fall below 0', () => {
  expect(marginsAfter({ detectWithin: '50ms', margin: '5ms' }, [100, 100])).toEqual([5, 5, 0]);
});

// The second pair of gaps has one false positive in 250 ms, which is 14,400 per hour.
test.each([
  [14_400, 50],
  [14_399, 60],
])(
  'with a target of %d false positives per hour, a heartbeat at the deadline leaves a margin of %d ms',
  (falsePositivesPerHour, margin) => {
    expect(marginsAfter({ falsePositivesPerHour }, [100, 100, 100, 150, 100, 100])).toEqual([
      50,
      50,
      50,
      50,
      margin,
      margin,
      margin,
    ]);
  },
);

// During the first pair of gaps, the peer is suspected for 150 of 400 ms.
test.each([
  ['62.5%', 50],
  ['62.6%', 60],
])('with a target accuracy of %s, a late heartbeat leaves a margin of %d ms', (accuracy, margin) => {
  expect(marginsAfter({ accuracy }, [100, 300, 100, 100])).toEqual([50, 50, margin, margin, margin]);
});

test('keeps the margin if detection is both too slow and too inaccurate', () => {
  expect(marginsAfter({ detectWithin: '130ms', accuracy: '99%' }, [100, 300])).toEqual([50, 50, 50]);
});

test('a slot that is one burst has no false positives', () => {
  expect(marginsAfter({ detectWithin: '130ms', falsePositivesPerHour: 0, accuracy: '100%' }, [0, 0])).toEqual(
    [50, 50, 40],
  );
});
