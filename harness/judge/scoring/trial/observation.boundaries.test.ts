import { describe, expect, test } from 'vitest';
import { buildTestNodeLife } from '../../../dev/testing/literal-trials.ts';
import { OpinionTimeline } from '../../../trace/timeline.ts';
import {
  computeObservedTime,
  narrowScoreToPhase,
  type PairScoringContext,
  scoreObservation,
} from './observation.ts';
import type { PairGroundTruth } from './truth.ts';

const span = (from: number, until: number) => ({ from, until });

function heard(at: number[], sentAt = at, starts = [0]) {
  const seq = Uint32Array.from(at.keys());
  return { at: Float64Array.from(at), sentAt: Float64Array.from(sentAt), seq, starts, stalls: [] };
}

/** Builds the scoring input for a one-second trial with a 10 ms heartbeat interval, scored from 100 ms on. */
function view(
  truth: Partial<PairGroundTruth> = {},
  given: Partial<PairScoringContext> = {},
): PairScoringContext {
  return {
    truth: {
      sender: 'n1',
      lives: [buildTestNodeLife(0, 1000)],
      observed: buildTestNodeLife(0, 1000),
      senderStalls: [],
      observerStalls: [],
      blocked: [],
      ...truth,
    },
    fresh: heard([5, 290, 480], [4, 289, 477]),
    scored: [span(100, 1000)],
    policy: { paused: 'trust', partitioned: 'trust' },
    rewarm: 50,
    interval: 10,
    end: 1000,
    ...given,
  };
}

/**
 * Builds an opinion that trusts the peer from 5 ms on, and then alternates between suspect and trust at each
 * of the given times.
 */
const opinion = (...flips: number[]) => new OpinionTimeline('suspect', [5, ...flips]);

const crashed = buildTestNodeLife(0, 500, { crashed: true });
const restarted = buildTestNodeLife(700, 1000, { incarnation: 1 });

test('a pair with a false positive, a partition and a crash', () => {
  const pair = view({ lives: [crashed], blocked: [span(280, 330)] });
  expect(scoreObservation(pair, opinion(200, 210, 300, 345, 560))).toEqual({
    // The last heartbeat was sent 23 ms, or 2.3 intervals, before the crash. The crash's position in the
    // interval is therefore 0.3.
    crashes: [{ crash: 'n1.0', share: 0.3, kind: 'detected', time: 60, already: false, wavered: false }],
    discarded: [],
    falsePositives: [
      { at: 200, until: 210, cause: 'clean', byObserver: false, excused: false },
      { at: 300, until: 345, cause: 'partition', byObserver: false, excused: false },
    ],
    persistent: [],
    extraTime: [],
    allowed: [],
    readmissions: { restart: { expected: 0, seen: 0 }, heal: { expected: 1, seen: 1 } },
    observedTime: [span(100, 500)],
    suspected: [span(200, 210), span(300, 345)],
    reachable: [span(100, 280), span(330, 500)],
    suspectedReachable: [span(200, 210), span(330, 345)],
    unreachable: [{ cut: 280, time: 20, seen: true }],
    retrust: [{ cut: 280, time: 15, seen: true }],
  });
});

test('without a partition, reachable time is observed time, and blocks of time need no second list', () => {
  const whole = scoreObservation(view(), opinion(300, 340));
  const part = narrowScoreToPhase(view({}, { scored: [span(100, 320)] }), opinion(300, 340), whole);
  for (const score of [whole, part]) {
    expect(score.reachable).toBe(score.observedTime);
    expect(score.suspectedReachable).toBe(score.suspected);
    expect([score.unreachable, score.retrust]).toEqual([[], []]);
  }
});

describe('a crash at 500 ms', () => {
  const counts = (truth: Partial<PairGroundTruth>, given: Partial<PairScoringContext> = {}) => {
    const { crashes, discarded } = scoreObservation(
      view({ lives: [crashed], ...truth }, given),
      opinion(560),
    );
    return { counted: crashes.length, discarded };
  };
  const COUNTED = { counted: 1, discarded: [] };
  const IGNORED = { counted: 0, discarded: [] };
  const DISCARDED = { counted: 0, discarded: ['n1.0'] };

  test.each([
    [span(500, 900), COUNTED],
    [span(501, 900), IGNORED],
    [span(100, 501), COUNTED],
    [span(100, 500), IGNORED],
  ])('must be in scored time and in the life of the observer: %j', ({ from, until }, expected) => {
    expect(counts({}, { scored: [span(from, until), span(950, 1000)] })).toEqual(expected);
    expect(counts({ observed: buildTestNodeLife(from, until) })).toEqual(expected);
  });

  test('is not the same as a life that just ends', () => {
    expect(counts({ lives: [buildTestNodeLife(0, 500)] })).toEqual(IGNORED);
  });

  test.each([
    [[199], IGNORED],
    [[200], COUNTED],
    [[500], COUNTED],
    [[501], IGNORED],
    [[199, 300], COUNTED],
  ])('needs a heartbeat that was sent since the start at 200 ms: %j', (sentAt, expected) => {
    const fresh = heard(
      sentAt.map((time) => time + 10),
      sentAt,
    );
    expect(counts({ lives: [{ ...crashed, from: 200 }] }, { fresh })).toEqual(expected);
  });

  test.each([
    [0.5, {}, COUNTED],
    [0.501, {}, DISCARDED],
    [50, { widestBracket: 50 }, COUNTED],
    [51, { widestBracket: 50 }, DISCARDED],
  ])('with an uncertainty of %d ms and the limit %j', (bracket, limit, expected) => {
    expect(counts({ lives: [{ ...crashed, bracket }] }, limit)).toEqual(expected);
  });

  test.each([
    [span(500, 600), DISCARDED],
    [span(501, 600), COUNTED],
    [span(400, 501), DISCARDED],
    [span(400, 500), COUNTED],
  ])('is discarded while another member restarts: %j', (restart, expected) => {
    expect(counts({}, { restarts: [span(10, 20), restart] })).toEqual(expected);
  });

  test.each([
    [[500], 'detected', 0, true, false],
    [[501], 'detected', 1, false, false],
    [[490, 510, 540], 'detected', 40, false, true],
    [[699], 'detected', 199, false, false],
    [[560, 700], 'detected', 60, false, false],
    [[700], 'missed', 200, false, false],
    [[490, 500], 'missed', 200, false, false],
    [[490, 510], 'missed', 200, false, true],
  ])('with a restart at 700 ms and flips at %j is %s after %d ms', (flips, kind, time, already, wavered) => {
    const { crashes } = scoreObservation(view({ lives: [crashed, restarted] }), opinion(...flips));
    expect(crashes).toEqual([{ crash: 'n1.0', share: 0.3, kind, time, already, wavered }]);
  });

  test.each([
    ['the end of the trial', [crashed], 1000, {}, 'censored', 500, undefined],
    ['an early end', [crashed], 1000, { end: 800, stopped: true }, 'censored', 300, true],
    ['the end of the observer', [crashed, restarted], 600, {}, 'censored', 100, true],
    ['a restart', [crashed, restarted], 900, { stopped: true }, 'missed', 200, undefined],
  ])('that is not noticed before %s', (_, lives, observerEnd, given, kind, time, observerEnded) => {
    const { crashes } = scoreObservation(
      view({ lives, observed: buildTestNodeLife(0, observerEnd) }, given),
      opinion(),
    );
    expect(crashes).toEqual([
      { crash: 'n1.0', share: 0.3, kind, time, already: false, wavered: false, observerEnded },
    ]);
  });

  test('of a peer that was never trusted is detected at once', () => {
    const pair = view({ lives: [crashed] }, { fresh: heard([500]) });
    expect(scoreObservation(pair, new OpinionTimeline('suspect')).crashes).toEqual([
      { crash: 'n1.0', share: 0, kind: 'detected', time: 0, already: true, wavered: false },
    ]);
  });
});

describe('the time in which a peer is up', () => {
  const lives = [buildTestNodeLife(0, 300), buildTestNodeLife(400, 600, { incarnation: 1 }), restarted];

  test('begins 50 ms after the first heartbeat of each new life', () => {
    // The heartbeat that arrives at 405 ms is a delayed heartbeat from the peer's first incarnation.
    const fresh = heard([5, 405, 420, 730], [4, 295, 419, 729], [0, 2, 3]);
    expect(computeObservedTime(view({ lives }, { fresh })).up).toEqual([
      span(0, 300),
      span(470, 600),
      span(780, 1000),
    ]);
  });

  test('begins 50 ms after the restart if the observer saw no change of life', () => {
    const fresh = heard([420, 430]);
    expect(computeObservedTime(view({ lives }, { fresh })).up).toEqual([
      span(0, 300),
      span(450, 600),
      span(750, 1000),
    ]);
  });

  test('begins 50 ms after a restart of the observer, so a life that ends by then has none', () => {
    const observed = buildTestNodeLife(250, 900, { incarnation: 1 });
    const { up, alive } = computeObservedTime(view({ lives, observed }, { fresh: heard([]) }));
    expect(up).toEqual([span(450, 600), span(750, 1000)]);
    expect(alive).toEqual([span(450, 600), span(750, 900)]);
    expect(computeObservedTime(view({ observed })).up).toEqual([span(300, 1000)]);
  });

  test('ends before the uncertainty of a kill and before a graceful shutdown', () => {
    const leaving = { ...crashed, bracket: 3, leaving: 40 };
    expect(computeObservedTime(view({ lives: [leaving] })).up).toEqual([span(0, 500 - 3 - 40)]);
  });
});

test.each([
  ['trust', 'trust', [span(600, 670)]],
  ['suspect', 'trust', [span(200, 270), span(600, 670)]],
  ['trust', 'suspect', [span(400, 470), span(600, 670)]],
] as const)(
  'paused: %s, partitioned: %s excuses faults and two more intervals',
  (paused, partitioned, excused) => {
    const truth = { senderStalls: [span(200, 250)], blocked: [span(400, 450)], lacking: [span(600, 650)] };
    expect(computeObservedTime(view(truth, { policy: { paused, partitioned } })).excused).toEqual(excused);
  },
);

describe('a suspicion at 300 ms, after a heartbeat sent at 289 ms', () => {
  const falsePositives = (truth: Partial<PairGroundTruth>, given: Partial<PairScoringContext> = {}) =>
    scoreObservation(view(truth, given), opinion(300, 340)).falsePositives;

  test('is no false positive if scored time begins with it', () => {
    expect(falsePositives({}, { scored: [span(300, 1000)] })).toEqual([]);
    expect(falsePositives({}, { scored: [span(299, 320)] })).toMatchObject([{ at: 300, until: 320 }]);
  });

  test.each([
    [{ senderStalls: [span(200, 289)] }, 'stall', false],
    [{ senderStalls: [span(200, 288)] }, 'clean', false],
    [{ observerStalls: [span(300, 310)] }, 'stall', true],
    [{ observerStalls: [span(301, 310)] }, 'clean', false],
    [{ blocked: [span(200, 279)] }, 'partition', false],
    [{ blocked: [span(200, 278)] }, 'clean', false],
  ])('with %j has the cause %s', (truth, cause, byObserver) => {
    expect(falsePositives(truth)).toMatchObject([{ cause, byObserver }]);
  });

  test('has any earlier stall as its cause if that heartbeat is missing', () => {
    expect(falsePositives({ senderStalls: [span(0, 1)] }, { fresh: heard([400]) })).toMatchObject([
      { cause: 'stall' },
    ]);
  });

  test.each([
    [span(300, 310), true],
    [span(301, 310), false],
    [span(200, 281), true],
    [span(200, 280), false],
  ])('with a process missing during %j and 20 ms of grace is excused: %s', (lacking, excused) => {
    expect(falsePositives({ lacking: [lacking, span(900, 910)] })).toMatchObject([{ excused }]);
  });
});

describe('a partition from 200 to 300 ms', () => {
  const waits = (truth: Partial<PairGroundTruth>, given: Partial<PairScoringContext> = {}) =>
    scoreObservation(view({ blocked: [span(200, 300)], ...truth }, given), opinion(230));
  const NOTICED = [{ cut: 200, time: 30, seen: true }];

  test.each([
    [buildTestNodeLife(200, 300), NOTICED],
    [buildTestNodeLife(201, 300), []],
    [buildTestNodeLife(200, 299), []],
  ])('counts only if both nodes are up throughout: %j', (lifetime, expected) => {
    expect(waits({ lives: [lifetime] })).toMatchObject({ unreachable: expected, retrust: [] });
    expect(waits({ observed: lifetime })).toMatchObject({ unreachable: expected, retrust: [] });
  });

  test.each([
    [span(200, 201), NOTICED],
    [span(201, 400), []],
    [span(100, 200), []],
  ])('counts only if it begins in scored time: %j', (scored, expected) => {
    expect(waits({}, { scored: [scored, span(900, 1000)] }).unreachable).toEqual(expected);
  });

  test('that goes unnoticed has no time to trust again', () => {
    expect(scoreObservation(view({ blocked: [span(200, 300)] }), opinion(400))).toMatchObject({
      unreachable: [{ cut: 200, time: 100, seen: false }],
      retrust: [],
    });
  });

  test.each([
    ['the next partition', { blocked: [span(200, 300), span(450, 480)] }, 1000, 150],
    ['the end of the sender', { lives: [crashed] }, 1000, 200],
    ['the end of the observer', { observed: buildTestNodeLife(0, 600) }, 1000, 300],
    ['the end of the trial', {}, 800, 500],
  ])('is followed by a wait for trust until %s', (_, truth, end, time) => {
    expect(waits(truth, { end }).retrust[0]).toEqual({ cut: 200, time, seen: false });
  });
});

describe('a phase', () => {
  const scoreIn = (
    scored: PairScoringContext['scored'],
    truth: Partial<PairGroundTruth>,
    flips: OpinionTimeline,
  ) => narrowScoreToPhase(view(truth, { scored }), flips, scoreObservation(view(truth), flips));

  test('has only its own crashes, suspicions and partitions', () => {
    const lives = [
      buildTestNodeLife(0, 200, { crashed: true }),
      buildTestNodeLife(210, 500, { incarnation: 1, crashed: true }),
      buildTestNodeLife(700, 900, { incarnation: 2, crashed: true }),
    ];
    const truth = { lives, blocked: [span(120, 130), span(350, 380)] };
    expect(scoreIn([span(300, 600)], truth, opinion(150, 160, 290, 310, 360, 390, 560))).toEqual({
      crashes: [{ crash: 'n1.1', share: 0.3, kind: 'detected', time: 60, already: false, wavered: false }],
      discarded: [],
      persistent: [],
      extraTime: [],
      allowed: [],
      readmissions: { restart: { expected: 0, seen: 0 }, heal: { expected: 1, seen: 1 } },
      falsePositives: [{ at: 360, until: 390, cause: 'partition', byObserver: false, excused: false }],
      observedTime: [span(300, 500)],
      suspected: [span(300, 310), span(360, 390)],
      reachable: [span(300, 350), span(380, 500)],
      suspectedReachable: [span(300, 310), span(380, 390)],
      unreachable: [{ cut: 350, time: 10, seen: true }],
      retrust: [{ cut: 350, time: 10, seen: true }],
    });
  });

  test('names its discarded crashes', () => {
    const truth = { lives: [{ ...crashed, bracket: 4 }] };
    expect(scoreIn([span(300, 600)], truth, opinion()).discarded).toEqual(['n1.0']);
  });

  test.each([
    [span(299, 301), 1],
    [span(300, 400), 1],
    [span(200, 300), 0],
  ])('%j has %d false positives at 300 ms', (phase, count) => {
    expect(scoreIn([phase, span(900, 950)], {}, opinion(300, 340)).falsePositives).toHaveLength(count);
  });
});
