import { expect, test } from 'vitest';
import { judgeEndlessSuspicions } from './endless.ts';

const evidence = (endless: number, already: number, allowed = 0) => ({
  observedTime: 1000,
  suspected: 100,
  allowed,
  unreachable: { views: 10, times: { detected: { times: [0, 50], counts: [already, 10 - already] } } },
  persistent: { count: 3, endless },
  longestPersistent: 40_000,
  crashes: { already, views: 10 },
});

test.each([
  ['false_positives', 1, 0, 'fail'],
  ['false_positive_rate', 1, 0, 'fail'],
  ['false_positives_clean', 1, 0, 'fail'],
  ['false_positive_rate', 0, 0, undefined],
  // An endless suspicion makes these two metrics worse, so they need no special verdict.
  ['false_positive_duration', 1, 0, undefined],
  ['query_accuracy', 1, 0, undefined],
  ['detection_time', 1, 6, 'fail'],
  ['missed', 1, 6, 'fail'],
  ['detection_time', 1, 5, undefined],
  ['detection_time', 0, 10, undefined],
  ['unreachable_time', 1, 6, 'fail'],
  ['unreachable_time', 1, 5, undefined],
  ['bytes_sent', 1, 10, undefined],
])(
  '%s with %d endless suspicions and %d of 10 peers already suspected: %s',
  (metric, endless, already, verdict) => {
    expect(judgeEndlessSuspicions({ metric }, evidence(endless, already))?.verdict).toBe(verdict);
  },
);

test.each([
  ['false_positives', 0, 801, 'fail'],
  ['false_positives', 0, 800, undefined],
  ['detection_time', 6, 401, 'fail'],
  ['detection_time', 6, 400, undefined],
  ['detection_time', 5, 900, undefined],
  ['unreachable_time', 6, 401, 'fail'],
])(
  '%s with %d of 10 already suspected and %d of 1,000 ms within a long allowance: %s',
  (metric, already, allowed, verdict) => {
    expect(judgeEndlessSuspicions({ metric }, evidence(0, already, allowed))?.verdict).toBe(verdict);
  },
);

test('the reason says how long a live peer stayed suspected', () => {
  expect(judgeEndlessSuspicions({ metric: 'false_positives' }, evidence(2, 0)).why).toBe(
    '2 false positives never ended, and a live peer stayed suspected for up to 40 s; this fails every threshold because it hides later false positives',
  );
});
