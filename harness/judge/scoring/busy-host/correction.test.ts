import { expect, test } from 'vitest';
import {
  buildLiteralTrial,
  buildPartitionEffect,
  buildTestFaultEvent,
  buildTestFaultRecord,
  N1_TO_OBSERVER_LINK,
} from '../../../dev/testing/literal-trials.ts';
import { OpinionTimeline } from '../../../trace/timeline.ts';
import { DelayCorrection } from './correction.ts';

const WHOLE = { from: 0, until: 600_000 };
const CONNECTION = { kind: 'connection', counts: 'suspect', heartbeat: { interval: 100 }, timeout: 60_000 };
const CLUSTER = { kind: 'cluster', counts: 'suspect', allowance: { duration: 5000 } };
const PAIR = { observation: {}, truth: { lives: [WHOLE], observed: WHOLE, blocked: [], senderStalls: [] } };

/** The host stalls until 100 s. */
function afterStall(pattern, late) {
  const plan = { pattern, end: WHOLE.until };
  return new DelayCorrection(
    buildLiteralTrial(plan, { cluster: 'real', harnessLags: [{ at: 100_000, late }] }),
  );
}

test.for([
  ['a lag of 50 ms against a minute', CONNECTION, 50, [101_000, 102_000], false],
  ['a third of the timeout', CONNECTION, 20_000, [101_000, 102_000], false],
  ['over a third of it', CONNECTION, 20_001, [101_000, 102_000], true],
  ['a stall long before', CONNECTION, 50_000, [200_000, 201_000], false],
  ['a stall that comes later', CONNECTION, 50_000, [40_000, 41_000], false],
  ['a client that never comes back', CONNECTION, 50_000, [101_000], false],
  ['a short stall of a cluster', CLUSTER, 300, [100_100, 101_000], false],
  ['a long stall of a cluster', CLUSTER, 900, [100_100, 101_000], true],
])('what excuses the false positive of a program: %s', ([_, pattern, late, flips, isExcused]) => {
  const corrected = afterStall(pattern, late).correctOpinion(
    PAIR,
    new OpinionTimeline('suspect', [0, ...flips]),
  );
  expect(corrected.flips).toEqual(isExcused ? [0] : [0, ...flips]);
});

test.for([
  ['heartbeats-continue', 'defect', 101_000, 'held'],
  ['heartbeats-continue', 'defect', 200_000, 'violated'],
  ['no-crash', 'error', 101_000, 'violated'],
  ['single-owner', 'defect', 101_000, 'violated'],
])('after a harmful stall, %s with a symptom of the kind %s at %i ms is %s', ([name, kind, at, outcome]) => {
  const violated = { kind: 'violated', symptom: { kind, at } };
  expect(afterStall(CONNECTION, 50_000).correctOutcome({ rule: { name } }, violated).kind).toBe(outcome);
});

test.for([
  [1400, undefined],
  [1600, { part: 'fault', from: 1000, until: 1600 }],
])(
  'a pass is in doubt only if a partition lost over half of its length (it began at %i ms)',
  ([began, delay]) => {
    const faultEvents = [buildTestFaultEvent(buildPartitionEffect(N1_TO_OBSERVER_LINK), 1000, 2000)];
    const faultRecords = [buildTestFaultRecord(0, [1000, began], [2000, 2000])];
    expect(
      new DelayCorrection(buildLiteralTrial({ faultEvents }, { faultRecords })).findShortenedFault(),
    ).toEqual(delay);
  },
);
