import { expect, test } from 'vitest';
import type { Detector } from '../../harness/base/detector.ts';
import { SpyDetector, scriptedDetector } from '../testdata/inner-detectors.ts';
import { closeToEach } from '../testdata/timeouts.ts';
import samples from './samples.ts';

const wrap = (inner: Detector, policy: string) =>
  samples.wrap(inner, samples.value.parse(policy), { interval: 100 });

type Step = [gap: number, seqStep: number];

/**
 * Returns the gap and the sequence number increment between consecutive heartbeats, as the wrapped detector
 * sees them.
 */
function stepsSeen(policy: string, steps: Step[]) {
  const inner = new SpyDetector();
  const detector = wrap(inner, policy);
  let at = 1000;
  let seq = 10;
  detector.heartbeat(at, seq, at);
  for (const [gap, seqStep] of steps) {
    at += gap;
    seq += seqStep;
    detector.heartbeat(at, seq, at);
  }
  const { heartbeats } = inner;
  return heartbeats
    .slice(1)
    .map(([seenAt, seenSeq], i) => [seenAt - heartbeats[i]![0], seenSeq - heartbeats[i]![1]]);
}

test.each(['', 'drop', 'clamp:', 'clamp:soon', 'clamp:0ms', 'no-clamp:2s', 'clamp:2s\nkeep'])(
  'rejects %j, and quotes it',
  (text) => {
    expect(samples.value.safeParse(text).error?.issues).toMatchObject([
      { code: 'custom', message: expect.stringContaining(`not "${text}"`) },
    ]);
  },
);

test('accepts its own examples', () => {
  const examples = samples.value.meta()!['examples'] as string[];
  expect(examples.map((example) => samples.value.parse(example))).toEqual([
    { keep: 'unsuspected' },
    { keep: 'below', limit: 2000 },
    { keep: 'clamped', limit: 2000 },
  ]);
});

test('keep leaves the detector as it is', () => {
  const inner = new SpyDetector();
  expect(wrap(inner, 'keep')).toBe(inner);
});

test.each([
  ['drop-above:300ms', 300, [[300, 2]]],
  ['drop-above:300ms', 301, []],
  ['clamp:300ms', 300, [[300, 2]]],
  // The sequence number follows the clamped time.
  ['clamp:300ms', 301, [[300, 3]]],
  // The timeout is 150 ms.
  ['skip-if-suspected', 149, [[149, 2]]],
  ['skip-if-suspected', 150, []],
])('%s turns a gap of %d ms with one lost heartbeat into %j', (policy, gap, seen) => {
  expect(stepsSeen(policy, [[gap, 2]])).toEqual(seen);
});

test('skip-if-suspected learns a gap after a stale heartbeat, so that the peer can be trusted again', () => {
  const detector = wrap(scriptedDetector([1000, 1250]), 'skip-if-suspected');
  expect([1000, 1100].map((at, seq) => detector.heartbeat(at, seq, at))).toEqual([1000, 1250]);
});

test('shifts arrivals, send times, levels and pauses by the removed gap', () => {
  const inner = new SpyDetector();
  const detector = wrap(inner, 'drop-above:300ms');
  expect(detector.heartbeat(1000, 10, 990)).toBe(1150);
  expect(detector.heartbeat(1400, 14, 1390)).toBe(1550);
  expect(detector.heartbeat(1500, 15, 1490)).toBe(1650);
  expect(inner.heartbeats).toEqual([
    [1000, 10, 990],
    [1100, 11, 1090],
  ]);
  expect(detector.suspicion!(1520)).toBe(20);
  expect(detector.stalled!(1550, 1700)).toBe(1730);
  expect(inner.pauses).toEqual([[1150, 1300]]);
});

// A sender that is more than half an interval behind schedule is catching up if its gaps are less than half
// as long as scheduled. The sequence number then advances by gap / interval.
// biome-ignore format: a table
test.each<[string, string, Step[], number[]]>([
  ['until it is on schedule: 300, 220, 140 and 60 ms behind', 'drop-above:300ms', [[400, 1], [20, 1], [20, 1], [20, 1], [20, 1], [20, 1]], [0.2, 0.2, 0.2, 0.2, 1]],
  ['if it is 51 ms behind', 'drop-above:300ms', [[351, 3], [20, 1]], [0.2]],
  ['unless it is only 50 ms behind', 'drop-above:300ms', [[350, 3], [20, 1]], [1]],
  ['if two gaps put it 30 ms behind each', 'drop-above:300ms', [[330, 3], [330, 3], [20, 1]], [0.2]],
  ['even if it was early before', 'drop-above:300ms', [[400, 9], [360, 3], [20, 1]], [0.2]],
  ['until a gap is half of its schedule', 'drop-above:300ms', [[900, 1], [49, 1], [99, 2], [50, 1], [20, 1]], [0.49, 0.99, 1, 1]],
  ['after a clamped gap', 'clamp:300ms', [[500, 1], [20, 1]], [3, 0.2]],
  ['unless lost heartbeats explain the clamped gap', 'clamp:300ms', [[500, 5], [20, 1]], [3, 1]],
])('a sender catches up %s', (_, policy, steps, seqSteps) => {
  expect(stepsSeen(policy, steps).map(([, seqStep]) => seqStep)).toEqual(closeToEach(seqSteps));
});
