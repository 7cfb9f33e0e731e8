import { describe, expect, test } from 'vitest';
import { createTestDetector, observerPausesArbitrary } from '../../dev/testing/heartbeats.ts';
import { fc, prop } from '../../dev/testing/scenarios.ts';
import { buildTestTrace } from '../../dev/testing/traces.ts';
import { HeartbeatSlidingWindow, type ReplayableSenderLife } from '../../judge/scoring/margins/heartbeats.ts';
import { buildReplayInput, splitLifeIntoSegments } from '../../judge/tuning/replay-input.ts';
import { totalSpanDuration } from '../../trace/timeline.ts';
import type { Observation, Trial } from '../../trace/trace.ts';
import { dropStaleHeartbeats, replaySuspicionSpans, splitByIncarnation } from './fresh.ts';
import { createReplayTotals, Replay } from './replay.ts';

interface Beat {
  readonly at: number;
  readonly seq: number;
  readonly incarnation: number;
}

function observationOf(beats: readonly Beat[], until: number, link = { from: 'a', to: 'o' }): Observation {
  return {
    link,
    life: 0,
    from: 0,
    until,
    heard: {
      at: Float64Array.from(beats, ({ at }) => at),
      seq: Uint32Array.from(beats, ({ seq }) => seq),
      sentAt: Float64Array.from(beats, ({ seq }) => 10 * seq),
      incarnation: Uint32Array.from(beats, ({ incarnation }) => incarnation),
    },
    lost: { seq: new Uint32Array(0), sentAt: new Float64Array(0) },
    stalls: [],
    opinions: [],
  };
}

/** Returns the heartbeats of each sender incarnation, as `tune` replays them. */
function livesOf(
  observations: readonly Observation[],
  truth: Trial['truth'] = [],
): readonly ReplayableSenderLife[] {
  return buildReplayInput(buildTestTrace(observations, { about: { interval: 10 }, truth }), 'x', {
    warmup: 0,
  }).lives;
}

const rows = (life: ReplayableSenderLife): number[] => [
  ...new HeartbeatSlidingWindow(life).moveTo(0, life.heartbeats.count).at,
];

describe('lives', () => {
  test('end with the last heartbeat before a restart, and contain no stale heartbeats', () => {
    const beats = [
      { at: 5, seq: 0, incarnation: 0 },
      { at: 22, seq: 2, incarnation: 0 },
      { at: 23, seq: 1, incarnation: 0 },
      { at: 40, seq: 0, incarnation: 1 },
      // This delayed heartbeat was sent before the sender restarted.
      { at: 41, seq: 3, incarnation: 0 },
      { at: 52, seq: 1, incarnation: 1 },
    ];
    const observation = observationOf(beats, 80);
    const expected = [
      [5, 22],
      [40, 52],
    ];
    expect(livesOf([observation]).map(rows)).toEqual(expected);
    expect(livesOf([observation]).map(({ until }) => until)).toEqual([22, 80]);
    // The trace itself is unchanged, and still contains its duplicate and reordered heartbeats.
    expect(observation.heard.at.length).toBe(6);
  });

  test('end when their sender crashes, or when its last heartbeat arrives after that', () => {
    const beats = [0, 1, 2].map((seq) => ({ at: 10 * seq + 6, seq, incarnation: 0 }));
    const crash = (node: string, from: number) => ({ cause: 'crash' as const, node, from, until: 90 });
    const until = (...truth: Trial['truth']): number[] =>
      livesOf([observationOf(beats, 80), observationOf(beats, 70, { from: 'b', to: 'o' })], truth).map(
        (life) => life.until,
      );
    expect(until()).toEqual([80, 70]);
    expect(until(crash('a', 30))).toEqual([30, 70]);
    expect(until(crash('b', 21))).toEqual([80, 26]);
  });
});

/**
 * Generates random heartbeats at whole milliseconds close together, so that ties, duplicates, reordering and
 * restarts are common.
 */
const beats = fc
  .array(
    fc.record({
      at: fc.integer({ min: 0, max: 119 }),
      seq: fc.integer({ min: 0, max: 12 }),
      incarnation: fc.integer({ min: 0, max: 2 }),
    }),
    { minLength: 1, maxLength: 30 },
  )
  .map((list) => [...list].sort((a, b) => a.at - b.at));

prop.prop([beats, observerPausesArbitrary, fc.constantFrom(undefined, '5ms')], { numRuns: 400 })(
  'scores the same suspected time in lives as for the whole link',
  (list, frozen, pauseGuard) => {
    const observation = { ...observationOf(list, 120), stalls: frozen };
    const settings = { timeout: '15ms', ...(pauseGuard && { pauseGuard }) };
    const fresh = dropStaleHeartbeats(observation);
    let suspected = 0;
    for (const life of splitByIncarnation(observation.link, fresh, 120)) {
      const tally = createReplayTotals();
      new Replay(createTestDetector('fixed', settings, 10), life).replay(0, life.at.length, tally);
      suspected += tally.suspected;
    }
    const suspicions = replaySuspicionSpans(
      observation.link,
      fresh,
      () => createTestDetector('fixed', settings, 10),
      120,
    );
    expect(suspected).toBe(totalSpanDuration(suspicions));
  },
);

test('scores every heartbeat once, with any number of blocks', () => {
  const list = Array.from({ length: 50 }, (_, seq) => ({ at: 10 * seq + 3, seq, incarnation: 0 }));
  const [life] = livesOf([observationOf(list, 500)]);
  for (const blocks of [1, 3, 7, 96]) {
    const segments = splitLifeIntoSegments(life!, { leadIn: 0, warmup: 5, from: 0, until: 500, blocks });
    expect(segments[0]).toMatchObject({ from: 0, to: 5, block: undefined });
    const scored = segments.slice(1);
    expect(scored.reduce((sum, segment) => sum + segment.to - segment.from, 0)).toBe(45);
    expect(scored.reduce((sum, segment) => sum + segment.observedTime, 0)).toBe(500 - 53);
    scored.forEach((segment, i) => expect(segment.from).toBe(i === 0 ? 5 : scored[i - 1]!.to));
  }
});

test('replays the same heartbeats up to different ends', () => {
  const observation = observationOf([{ at: 10, seq: 0, incarnation: 0 }], 100);
  const fresh = dropStaleHeartbeats(observation);
  const create = () => createTestDetector('fixed', { timeout: '15ms' }, 10);
  for (const end of [100, 50, 100])
    expect(replaySuspicionSpans(observation.link, fresh, create, end)).toEqual([{ from: 25, until: end }]);
});
