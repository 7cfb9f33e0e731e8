import { describe, expect, test } from 'vitest';
import { buildTestClusterSystem, buildTestProtocol } from '../../../dev/testing/literal-patterns.ts';
import {
  buildLiteralScenario,
  buildLiteralTrial,
  buildLiteralTrialPlan,
  buildPartitionEffect,
  buildTestFaultEvent,
  buildTestNodeLife,
  N1_TO_OBSERVER_LINK,
} from '../../../dev/testing/literal-trials.ts';
import { OpinionTimeline } from '../../../trace/timeline.ts';
import { computeAllowanceEnd, defaultDetectorAllowance, resolveAllowance } from './allowance.ts';
import { narrowScoreToPhase, type PairScoringContext, scoreObservation } from './observation.ts';
import { buildPairGroundTruth, type PairGroundTruth } from './truth.ts';

const span = (from: number, until: number) => ({ from, until });

/** Builds heartbeats that are sent every 10 ms during the given periods, and arrive 1 ms later. */
function heartbeats(...spans: { from: number; until: number }[]) {
  const sentAt = spans.flatMap(({ from, until }) =>
    Array.from({ length: (until - from) / 10 }, (_, i) => from + 10 * i),
  );
  return {
    at: Float64Array.from(sentAt, (time) => time + 1),
    sentAt: Float64Array.from(sentAt),
    seq: Uint32Array.from(sentAt.keys()),
    starts: [0],
    stalls: [],
  };
}

/**
 * Builds the scoring input for a one-second trial, scored from 100 ms on. The detector's allowance is 50 ms.
 */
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
      allowance: { afterFirstHeartbeat: defaultDetectorAllowance(10) },
      ...truth,
    },
    fresh: heartbeats(span(0, 1000)),
    scored: [span(100, 1000)],
    policy: { paused: 'trust', partitioned: 'trust' },
    rewarm: 200,
    interval: 10,
    end: 1000,
    ...given,
  };
}

/**
 * Builds an opinion that trusts the peer from its first heartbeat on, and then alternates between suspect and
 * trust at each of the given times.
 */
const opinion = (...flips: number[]) => new OpinionTimeline('suspect', [1, ...flips]);
const persisted = (at: number, until: number) => ({
  at,
  until,
  cause: 'clean',
  byObserver: false,
  excused: false,
  persisted: true,
});

describe('after the warm-up', () => {
  test('a peer that is never trusted is one false positive, for all scored time', () => {
    const score = scoreObservation(view(), new OpinionTimeline('suspect'));
    expect(score.falsePositives).toEqual([persisted(100, 1000)]);
    expect(score.persistent).toEqual([{ since: 0, overdue: [span(100, 1000)], endless: true }]);
    expect(score.suspected).toEqual([span(100, 1000)]);
  });

  test('a short suspicion across its end is no false positive, and lowers accuracy as before', () => {
    const score = scoreObservation(view(), opinion(95, 111));
    expect(score.falsePositives).toEqual([]);
    expect(score.suspected).toEqual([span(100, 111)]);
  });
});

describe('after a heal', () => {
  const healed = (partitioned: 'trust' | 'suspect', deliveredFrom = 400) =>
    view(
      { blocked: [span(300, 400)] },
      {
        policy: { paused: 'trust', partitioned },
        fresh: heartbeats(span(0, 300), span(deliveredFrom, 1000)),
      },
    );
  const counted = (pair: PairScoringContext, timeline: OpinionTimeline) =>
    scoreObservation(pair, timeline).falsePositives.filter(({ excused }) => !excused);

  test('trust at the very end of the allowance is no mistake', () => {
    const score = scoreObservation(healed('suspect'), opinion(320, 451));
    expect(score.persistent).toEqual([]);
    expect(score.suspected).toEqual([]);
    expect(score.allowed).toEqual([span(420, 451)]);
    expect(score.readmissions.heal).toEqual({ expected: 1, seen: 1 });
  });

  test('one millisecond later it is a false positive, which ended', () => {
    const score = scoreObservation(healed('suspect'), opinion(320, 452));
    expect(counted(healed('suspect'), opinion(320, 452))).toEqual([persisted(451, 452)]);
    expect(score.persistent).toEqual([{ since: 400, overdue: [span(451, 452)], endless: false }]);
    expect(score.suspected).toEqual([span(451, 452)]);
  });

  test('the allowance waits for the first heartbeat, however long TCP backs off', () => {
    expect(counted(healed('suspect', 800), opinion(320, 801))).toEqual([]);
    expect(counted(healed('suspect', 800), opinion(320))).toEqual([persisted(851, 1000)]);
  });

  test('if the partition was a false positive, a suspicion that outlasts it is another one', () => {
    expect(counted(healed('trust'), opinion(320))).toEqual([
      { at: 320, until: 1000, cause: 'partition', byObserver: false, excused: false },
      persisted(451, 1000),
    ]);
  });

  test('a readmission that the trial cuts off within the allowance is expected, but not seen', () => {
    const score = scoreObservation(healed('suspect', 970), opinion(320));
    expect(score.persistent).toEqual([]);
    expect(score.readmissions.heal).toEqual({ expected: 1, seen: 0 });
  });
});

test('a false positive that never ends counts once, and is endless', () => {
  const score = scoreObservation(view(), opinion(505));
  expect(score.falsePositives).toEqual([
    { at: 505, until: 1000, cause: 'clean', byObserver: false, excused: false },
  ]);
  expect(score.persistent).toEqual([{ since: 505, overdue: [span(561, 1000)], endless: true }]);
});

describe('after a restart', () => {
  const lives = [
    buildTestNodeLife(0, 300, { crashed: true }),
    buildTestNodeLife(600, 1000, { incarnation: 1 }),
  ];
  const fresh = { ...heartbeats(span(0, 300), span(600, 1000)), starts: [0, 30] };

  test('a suspicion counts during rewarm too, and that time is then observed', () => {
    const score = scoreObservation(view({ lives }, { fresh }), opinion(320));
    expect(score.falsePositives).toEqual([persisted(651, 1000)]);
    expect(score.observedTime).toEqual([span(100, 300), span(801, 1000)]);
    expect(score.extraTime).toEqual([span(651, 801)]);
    expect(score.readmissions).toEqual({ restart: { expected: 1, seen: 0 }, heal: { expected: 0, seen: 0 } });
    expect(score.suspected).toEqual([span(651, 1000)]);
  });

  test('short suspicions during rewarm still do not count', () => {
    const score = scoreObservation(view({ lives }, { fresh }), opinion(320, 601, 700, 711));
    expect([score.falsePositives, score.extraTime, score.suspected]).toEqual([[], [], []]);
  });

  test('a protocol has its own allowance, from the restart on', () => {
    const pair = view({ lives, allowance: { afterRecovery: 300 } }, { fresh });
    expect(scoreObservation(pair, opinion(320, 900)).suspected).toEqual([]);
    expect(scoreObservation(pair, opinion(320, 901)).falsePositives).toEqual([persisted(900, 901)]);
  });

  test('past an estimated allowance, a suspicion lowers accuracy, and counts if it never ends or passes the limit', () => {
    const pair = view({ lives, allowance: { afterRecovery: 250, estimateLimit: 350 } }, { fresh });
    expect(scoreObservation(pair, opinion(320, 951)).falsePositives).toEqual([persisted(950, 951)]);
    expect(scoreObservation(pair, opinion(320, 950))).toMatchObject({
      falsePositives: [],
      suspected: [span(850, 950)],
    });
    expect(scoreObservation(pair, opinion(320)).falsePositives).toEqual([persisted(850, 1000)]);
  });

  test('a phase has the false positive if it began there, and the persistent suspicion as long as it lasts', () => {
    const whole = scoreObservation(view({ lives }, { fresh }), opinion(320));
    const phase = (from: number, until: number) =>
      narrowScoreToPhase(view({ lives }, { fresh, scored: [span(from, until)] }), opinion(320), whole);
    expect(phase(100, 651)).toMatchObject({ falsePositives: [], persistent: [], suspected: [] });
    expect(phase(651, 700)).toMatchObject({
      falsePositives: [persisted(651, 1000)],
      extraTime: [span(651, 700)],
    });
    expect(phase(700, 1000)).toMatchObject({
      falsePositives: [],
      persistent: [{ overdue: [span(700, 1000)], endless: true }],
      suspected: [span(700, 1000)],
    });
  });
});

describe('the end of an allowance', () => {
  const detector = { afterFirstHeartbeat: defaultDetectorAllowance(10) };

  test('waits for five more heartbeats if some are lost', () => {
    expect(computeAllowanceEnd(detector, heartbeats(span(0, 30), span(200, 300)), 0)).toBe(221);
  });

  test('waits for five intervals if a backlog arrives at once, and ignores what was sent before', () => {
    const sentAt = Float64Array.from([80, 90, 100, 110, 120, 130, 140, 150]);
    const at = Float64Array.from([105, 105, 160, 160, 160, 160, 160, 160]);
    expect(computeAllowanceEnd(detector, { at, sentAt }, 100)).toBe(210);
  });

  test('never comes for a detector without heartbeats, but does for a pattern that delivers none', () => {
    const silence = heartbeats(span(0, 100));
    expect(computeAllowanceEnd(detector, silence, 400)).toBe(Number.POSITIVE_INFINITY);
    expect(computeAllowanceEnd({ ...detector, afterRecovery: 150 }, silence, 400)).toBe(550);
  });
});

describe('the allowance of a trial', () => {
  const allowance = { duration: 3000, isEstimate: false };
  const pattern = buildTestProtocol('own', { allowance });
  const scenario = buildLiteralScenario({ truth: { paused: 'trust', partitioned: 'trust', allowance: 70 } });

  test.each([
    ['a detector', {}, { afterFirstHeartbeat: { time: 500, heartbeats: 5 } }],
    ['a detector, overridden', { scenario }, { afterFirstHeartbeat: { time: 70, heartbeats: 0 } }],
    ['a pattern', { pattern }, { afterFirstHeartbeat: { time: 500, heartbeats: 5 }, afterRecovery: 3500 }],
    ['a protocol', { pattern: { ...pattern, counts: 'dead' } }, { afterRecovery: 3000 }],
    ['a protocol, overridden', { scenario, pattern: { ...pattern, counts: 'dead' } }, { afterRecovery: 70 }],
    [
      'a protocol in an older trace',
      { pattern: { ...pattern, counts: 'dead', allowance: undefined } },
      undefined,
    ],
  ])('%s', (_, plan, expected) => {
    expect(resolveAllowance(buildLiteralTrialPlan(plan))).toEqual(expected);
  });

  test('of a protocol grows with the delay of links', () => {
    const slow = { kind: 'impairment', links: [N1_TO_OBSERVER_LINK], impairment: { delay: 100, jitter: 10 } };
    const plan = buildLiteralTrialPlan({
      pattern: { ...pattern, counts: 'dead' },
      faultEvents: [buildTestFaultEvent(slow, 0, 3000)],
    });
    expect(resolveAllowance(plan)).toEqual({ afterRecovery: 3000 + 20 * 110 });
  });

  test('of a real system starts after its restart, and after TCP backoff as long as the outage', () => {
    const faultEvents = [
      buildTestFaultEvent(buildPartitionEffect(N1_TO_OBSERVER_LINK), 1000, 1200),
      buildTestFaultEvent({ kind: 'down', node: 'n1' }, 1500, 1600),
      buildTestFaultEvent({ kind: 'down', node: 'n1', silent: true }, 2000, 2300),
    ];
    const product = buildTestClusterSystem({ allowance });
    const trial = buildLiteralTrial(
      { pattern: product, faultEvents },
      { product: { leaders: [], blind: [] } },
    );
    expect(buildPairGroundTruth(trial, trial.observations[0]).reconnecting).toEqual([
      span(1000, 1400),
      span(1500, 1600),
      span(2000, 2600),
    ]);
  });
});
