import { describe, expect, test } from 'vitest';
import { fc, prop } from '../../../dev/testing/scenarios.ts';
import { OpinionTimeline, totalSpanDuration } from '../../../trace/timeline.ts';
import type { NodeIncarnation } from '../../../trace/trace.ts';
import { narrowScoreToPhase, type PairScoringContext, scoreObservation } from './observation.ts';
import type { PairGroundTruth } from './truth.ts';

const END = 1000;
const whole: NodeIncarnation = { incarnation: 0, from: 0, until: END, crashed: false, bracket: 0 };

/**
 * Builds the scoring input for one observer and one peer, with no faults and a heartbeat every 10 ms, scored
 * from 100 ms on. `flips` are the times at which the opinion changes, starting with a change to trust.
 */
function view(
  flips: readonly number[],
  truth: Partial<PairGroundTruth> = {},
  more: Partial<PairScoringContext> = {},
): [PairScoringContext, OpinionTimeline] {
  const beats = Array.from({ length: 100 }, (_, i) => i * 10);
  const pair: PairScoringContext = {
    truth: {
      sender: 'n1',
      lives: [whole],
      observed: whole,
      senderStalls: [],
      observerStalls: [],
      blocked: [],
      ...truth,
    },
    fresh: {
      at: Float64Array.from(beats),
      sentAt: Float64Array.from(beats, (at) => at - 1),
      seq: Uint32Array.from(beats, (_, i) => i),
      starts: [0],
      stalls: [],
    },
    scored: [{ from: 100, until: END }],
    policy: { paused: 'trust', partitioned: 'trust' },
    rewarm: 50,
    interval: 10,
    end: END,
    ...more,
  };
  return [pair, new OpinionTimeline('suspect', flips)];
}

const crashAt = (at: number, back?: number, bracket = 0): NodeIncarnation[] => [
  { incarnation: 0, from: 0, until: at, crashed: true, bracket },
  ...(back === undefined ? [] : [{ incarnation: 1, from: back, until: END, crashed: false, bracket: 0 }]),
];

describe('a crash', () => {
  test('that was not noticed when the trial was stopped is nobody’s fault', () => {
    const lives = crashAt(990);
    const seen = (stopped: boolean) => scoreObservation(...view([5], { lives }, { stopped })).crashes;
    expect(seen(true)).toMatchObject([{ kind: 'censored', observerEnded: true }]);
    expect(seen(false)[0]).not.toHaveProperty('observerEnded');
    // If the peer restarts before the trial is stopped, the crash counts as missed rather than cut short.
    const missed = scoreObservation(...view([5], { lives: crashAt(500, 900) }, { stopped: true }));
    expect(missed.crashes[0]).not.toHaveProperty('observerEnded');
  });

  test('is detected by the lasting suspicion, not by one that a late heartbeat ended', () => {
    const { crashes } = scoreObservation(...view([5, 520, 530, 560], { lives: crashAt(500) }));
    expect(crashes).toMatchObject([
      { crash: 'n1.0', kind: 'detected', time: 60, already: false, wavered: true },
    ]);
  });

  test('of a suspected peer counts as detected at once, and is marked', () => {
    const { crashes, falsePositives } = scoreObservation(...view([5, 480], { lives: crashAt(500) }));
    expect(crashes).toMatchObject([
      { crash: 'n1.0', kind: 'detected', time: 0, already: true, wavered: false },
    ]);
    expect(falsePositives.map(({ at, until }) => [at, until])).toEqual([[480, 500]]);
  });

  test('is censored if the trial ends before its detection', () => {
    expect(scoreObservation(...view([5], { lives: crashAt(900) })).crashes).toMatchObject([
      { crash: 'n1.0', kind: 'censored', time: 100, already: false, wavered: false },
    ]);
  });

  test('is missed if the node restarts before it is suspected', () => {
    expect(scoreObservation(...view([5], { lives: crashAt(500, 600) })).crashes).toMatchObject([
      { crash: 'n1.0', kind: 'missed', time: 100, already: false, wavered: false },
    ]);
  });

  test('does not count if the observer has not heard from the node since it started', () => {
    const lives = [
      ...crashAt(500, 600).slice(0, 1),
      { incarnation: 1, from: 1200, until: 1210, crashed: true, bracket: 0 },
    ];
    const { crashes } = scoreObservation(
      ...view([5, 510], { lives }, { end: 1300, scored: [{ from: 100, until: 1300 }] }),
    );
    expect(crashes.length).toBe(1);
  });

  test('is discarded if its time is uncertain by more than a twentieth of the interval', () => {
    const precise = scoreObservation(...view([5, 560], { lives: crashAt(500, undefined, 0.5) }));
    expect(precise).toMatchObject({ crashes: [{ time: 60 }], discarded: [] });
    const imprecise = scoreObservation(...view([5, 498, 499, 560], { lives: crashAt(500, undefined, 4) }));
    // The time of the crash is uncertain. A suspicion while the peer may already have been down is not a
    // false positive.
    expect(imprecise).toMatchObject({ crashes: [], discarded: ['n1.0'], falsePositives: [] });
  });

  test('does not count during the warm-up, or while the observer is down', () => {
    expect(scoreObservation(...view([5, 70], { lives: crashAt(50) })).crashes).toEqual([]);
    const late = { incarnation: 1, from: 700, until: END, crashed: false, bracket: 0 };
    expect(scoreObservation(...view([5, 520], { lives: crashAt(500), observed: late })).crashes).toEqual([]);
  });
});

describe('a false positive', () => {
  test('is a change to suspicion in scored time, even if it lasts beyond it', () => {
    const { falsePositives, observedTime, suspected } = scoreObservation(
      ...view([5, 90, 110, 300, 340, 980]),
    );
    expect(falsePositives.map(({ at, until }) => [at, until])).toEqual([
      [300, 340],
      [980, 1000],
    ]);
    expect(totalSpanDuration(observedTime)).toBe(900);
    expect(totalSpanDuration(suspected)).toBe(10 + 40 + 20);
  });

  test('does not count after a restart until the warm-up is over', () => {
    const beats = [0, 600];
    const fresh = {
      at: Float64Array.from(beats),
      sentAt: Float64Array.from(beats),
      seq: Uint32Array.from([0, 0]),
      starts: [0, 1],
      stalls: [],
    };
    const { falsePositives, observedTime } = scoreObservation(
      ...view([5, 510, 600, 620, 630, 700, 710], { lives: crashAt(500, 590) }, { fresh }),
    );
    expect(falsePositives.map(({ at }) => at)).toEqual([700]);
    expect(observedTime).toEqual([
      { from: 100, until: 500 },
      { from: 650, until: 1000 },
    ]);
  });

  test.each([
    ['clean', {}, false],
    ['stall', { senderStalls: [{ from: 280, until: 320 }] }, false],
    ['stall', { observerStalls: [{ from: 291, until: 299 }] }, true],
    ['partition', { blocked: [{ from: 250, until: 295 }] }, false],
    // If a stall and a partition both explain a false positive, the stall is reported as its cause.
    ['stall', { senderStalls: [{ from: 295, until: 296 }], blocked: [{ from: 250, until: 295 }] }, false],
    // Both faults ended before the last heartbeat was sent, so neither explains the false positive.
    ['clean', { blocked: [{ from: 250, until: 270 }], senderStalls: [{ from: 250, until: 280 }] }, false],
  ] as const)('has cause %s after %j', (cause, truth, byObserver) => {
    const { falsePositives } = scoreObservation(...view([5, 300, 340], truth as Partial<PairGroundTruth>));
    const stalledAt = cause === 'stall' ? (truth.senderStalls ?? truth.observerStalls)[0].from : undefined;
    expect(falsePositives).toEqual([{ at: 300, until: 340, cause, byObserver, stalledAt, excused: false }]);
  });

  test('is allowed during partitions by the policy `partitioned: suspect`', () => {
    const policy = { paused: 'trust', partitioned: 'suspect' } as const;
    const { observedTime, suspected } = scoreObservation(
      ...view([5, 300, 340], { blocked: [{ from: 290, until: 340 }] }, { policy }),
    );
    // Suspicions are allowed during the partition and for two more heartbeat intervals, until the next
    // heartbeat arrives.
    expect(totalSpanDuration(observedTime)).toBe(830);
    expect(totalSpanDuration(suspected)).toBe(0);
  });
});

describe('a truth policy', () => {
  const falsePositivesOf = (truth: Partial<PairGroundTruth>, policy: PairScoringContext['policy']) =>
    scoreObservation(...view([5, 300, 340], truth, { policy })).falsePositives.map(({ cause, excused }) => [
      cause,
      excused,
    ]);

  test('that allows suspicion of a paused peer does not excuse a stalled observer', () => {
    const policy = { paused: 'suspect', partitioned: 'trust' } as const;
    expect(falsePositivesOf({ observerStalls: [{ from: 280, until: 320 }] }, policy)).toEqual([
      ['stall', false],
    ]);
    expect(falsePositivesOf({ senderStalls: [{ from: 280, until: 320 }] }, policy)).toEqual([
      ['stall', true],
    ]);
  });

  test('excuses any suspicion during a partition, whatever caused it', () => {
    const policy = { paused: 'trust', partitioned: 'suspect' } as const;
    const truth = { blocked: [{ from: 250, until: 400 }], senderStalls: [{ from: 290, until: 295 }] };
    expect(falsePositivesOf(truth, policy)).toEqual([['stall', true]]);
  });

  test('does not excuse suspicions after the partition, even if it caused them', () => {
    const policy = { paused: 'trust', partitioned: 'suspect' } as const;
    const beats = [270, 310];
    const fresh = { ...view([])[0].fresh, at: Float64Array.from(beats), sentAt: Float64Array.from(beats) };
    const truth = { blocked: [{ from: 271, until: 278 }] };
    const { falsePositives } = scoreObservation(...view([5, 300, 310], truth, { policy, fresh }));
    expect(falsePositives).toMatchObject([{ cause: 'partition', excused: false }]);
  });
});

test('measures suspicion from the start of a partition, and trust from its end', () => {
  const blocked = [
    { from: 200, until: 300 },
    { from: 500, until: 520 },
    { from: 700, until: 900 },
  ];
  const { unreachable, retrust } = scoreObservation(...view([5, 250, 330, 750], { blocked }));
  expect(unreachable).toEqual([
    { cut: 200, time: 50, seen: true },
    { cut: 500, time: 20, seen: false },
    { cut: 700, time: 50, seen: true },
  ]);
  expect(retrust).toEqual([
    { cut: 200, time: 30, seen: true },
    { cut: 700, time: 100, seen: false },
  ]);
});

prop.prop([
  fc
    .uniqueArray(fc.integer({ min: 1, max: END - 1 }), { maxLength: 20 })
    .map((f) => [...f].sort((a, b) => a - b)),
])('query accuracy = 1 − false positive rate × mean duration', (flips) => {
  const score = scoreObservation(...view(flips));
  const observedTime = totalSpanDuration(score.observedTime);
  const suspected = totalSpanDuration(score.suspected);
  const count = score.falsePositives.length;
  if (count === 0) return;
  const rate = count / observedTime;
  const duration = suspected / count;
  expect(1 - suspected / observedTime).toBeCloseTo(1 - rate * duration, 12);
});

prop.prop([
  fc
    .uniqueArray(fc.integer({ min: 1, max: END - 1 }), { maxLength: 20 })
    .map((f) => [...f].sort((a, b) => a - b)),
  fc.uniqueArray(fc.integer({ min: 100, max: END }), { minLength: 2, maxLength: 2 }),
  fc.integer({ min: 50, max: END }),
])('the score of a phase follows from that of all scored time', (flips, edges, crash) => {
  const from = Math.min(...edges);
  const until = Math.max(...edges);
  const truth = { lives: crashAt(crash), blocked: [{ from: 400, until: 450 }] };
  const [part, opinion] = view(flips, truth, { scored: [{ from, until }] });
  const derived = narrowScoreToPhase(part, opinion, scoreObservation(...view(flips, truth)));
  const { falsePositives, ...others } = scoreObservation(part, opinion);
  expect(derived).toMatchObject(others);
  expect(derived.falsePositives.map(({ at, cause }) => [at, cause])).toEqual(
    falsePositives.map(({ at, cause }) => [at, cause]),
  );
});

test('an observer that restarts judges only the partitions of its own life', () => {
  const blocked = [
    { from: 200, until: 300 },
    { from: 500, until: 600 },
  ];
  const observed = { ...whole, incarnation: 1, from: 400 };
  const { unreachable, retrust } = scoreObservation(...view([405, 530, 620], { blocked, observed }));
  expect(unreachable).toEqual([{ cut: 500, time: 30, seen: true }]);
  expect(retrust).toEqual([{ cut: 500, time: 20, seen: true }]);
});
