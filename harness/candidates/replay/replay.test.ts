import { describe, expect, test } from 'vitest';
import type { Detector } from '../../base/detector.ts';
import { Rng } from '../../base/stats/random.ts';
import { createTestDetector, observerPausesArbitrary, VirtualClock } from '../../dev/testing/heartbeats.ts';
import { fc, prop } from '../../dev/testing/scenarios.ts';
import { LiveDetectorRunner } from '../../run/cluster/observer.ts';
import type { JournalRecord } from '../../trace/journal.ts';
import { OpinionTimeline, type TimeSpan } from '../../trace/timeline.ts';
import { loadDetector } from '../loading/load.ts';
import { dropStaleHeartbeats, replaySuspicionSpans } from './fresh.ts';
import { buildOpinionTimeline, suspicionsToOpinionChanges } from './opinions.ts';
import { createReplayTotals, type IncarnationHeartbeats, Replay } from './replay.ts';

interface Beat {
  readonly at: number;
  readonly seq: number;
  readonly incarnation: number;
}

const END = 120;

/**
 * Generates random heartbeats at whole milliseconds close together, so that ties, duplicates, reordering and
 * restarts are common.
 */
const beats = fc
  .array(
    fc.record({
      at: fc.integer({ min: 0, max: END - 1 }),
      seq: fc.integer({ min: 0, max: 25 }),
      incarnation: fc.integer({ min: 0, max: 2 }),
    }),
    { maxLength: 25 },
  )
  .map((list) => [...list].sort((a, b) => a.at - b.at));

const finishedStalls = observerPausesArbitrary.filter((list) => list.every(({ until }) => until < END));

const PHASE = 0.4;

const heard = (list: readonly Beat[]) => ({
  at: Float64Array.from(list, ({ at }) => at),
  seq: Uint32Array.from(list, ({ seq }) => seq),
  incarnation: Uint32Array.from(list, ({ incarnation }) => incarnation),
  sentAt: Float64Array.from(list, ({ seq }) => seq * 10),
});

const link = { from: 'n1', to: 'observer' };

/** Returns a detector's opinions for these heartbeats. */
function replay(
  list: readonly Beat[],
  detector: () => Detector,
  stalls: readonly TimeSpan[] = [],
): OpinionTimeline {
  const fresh = dropStaleHeartbeats({ heard: heard(list), stalls });
  return buildOpinionTimeline(
    suspicionsToOpinionChanges(replaySuspicionSpans(link, fresh, detector, END), fresh, END),
    END,
  );
}

/**
 * Returns whether a fixed timeout suspects the peer at the time `at`. This reference follows the detector's
 * definition, and shares no code with the replay.
 */
function bruteForce(list: readonly Beat[], timeout: number, at: number): boolean {
  let incarnation = -1;
  let seq = -1;
  let last = Number.NEGATIVE_INFINITY;
  for (const beat of list) {
    if (beat.at > at) break;
    const newer = beat.incarnation > incarnation || (beat.incarnation === incarnation && beat.seq > seq);
    if (!newer) continue;
    incarnation = beat.incarnation;
    seq = beat.seq;
    last = beat.at;
  }
  return at - last >= timeout;
}

prop.prop([beats, fc.integer({ min: 1, max: 30 })], { numRuns: 500 })(
  'suspects in exactly the same milliseconds as a brute-force check',
  (list, timeout) => {
    const timeline = replay(list, () => ({ heartbeat: (at) => at + timeout }));
    for (let at = 0; at < END; at++) {
      expect(timeline.at(at) === 'suspect', `at ${at}`).toBe(bruteForce(list, timeout, at));
    }
  },
);

describe.each([
  ['fixed', { timeout: '20ms' }],
  ['chen', { alpha: '5ms', window: 8 }],
  ['phi', { threshold: 1, minStd: '2ms' }],
  ['akka', { pause: '0ms', firstEstimate: '10ms', minStd: '2ms' }],
  ['cassandra', { threshold: 1, maxInterval: '20ms' }],
  ['fixed', { timeout: '20ms', pauseGuard: '5ms', check: '7ms' }],
  ['phi', { threshold: 1, minStd: '2ms', samples: 'skip-if-suspected', health: 2, pauseGuard: '8ms' }],
])('%s %j', (name, written) => {
  prop.prop([beats, finishedStalls])(
    'gives the same opinions live, with timers, and replayed',
    async (sent, frozen) => {
      // Heartbeats that arrive while the observer is paused are handled when the pause ends.
      const list = sent.map((beat) => ({
        ...beat,
        at: frozen.find(({ from, until }) => from < beat.at && beat.at < until)?.until ?? beat.at,
      }));
      const definition = await loadDetector({ detector: name });
      const params = definition.params.parse(written) as Record<string, unknown>;
      const candidate = { label: name, detector: name, params };
      const clock = new VirtualClock();
      const online = new OpinionTimeline('suspect');
      const journal = {
        write: ({ other }: JournalRecord) => online.flip(other!),
      };
      const bench = {
        clock,
        journal,
        interval: 10,
        awake: () => undefined,
        candidates: [{ candidate, definition }],
        failed: () => expect.unreachable(),
      };
      const observer = new LiveDetectorRunner(bench, [{ index: 0, id: 'n1', phase: PHASE }]);
      const pending = [...frozen];
      const advanceTo = (to: number): void => {
        for (let next = pending[0]; next && next.until <= to; next = pending[0]) {
          pending.shift();
          clock.advance(next.from);
          clock.freeze(next.until);
          observer.stalled(next.from, next.until);
        }
        clock.advance(to);
      };
      for (const { at, seq, incarnation } of list) {
        advanceTo(at);
        observer.heard(0, { kind: 'heartbeat', seq, incarnation, sentAt: seq * 10 }, at);
      }
      advanceTo(END);
      const replayed = replay(list, () => createTestDetector(name, written, 10, PHASE), frozen);
      // An opinion change exactly at the end of the trial is ignored.
      expect(online.flips.filter((at) => at < END)).toEqual(replayed.flips);
    },
  );
});

test('suspects a peer without heartbeats all the time', () => {
  const timeline = replay([], () => createTestDetector('fixed'));
  expect(timeline.spans('suspect', 0, END)).toEqual([{ from: 0, until: END }]);
});

/** Builds 5000 heartbeats, some of which arrive late. */
function lateNowAndThen(stalls: readonly TimeSpan[] = []): IncarnationHeartbeats {
  const random = new Rng(42, 'phi');
  const at = Float64Array.from({ length: 5000 }, (_, k) => 100 * k + 60 * random.float() ** 4);
  return { link, at, seq: Uint32Array.from(at.keys()), sentAt: at, until: at.at(-1)! + 200, stalls };
}

test.each([
  [100, 100, 565.1297124413777],
  [1000, 82, 351.9619847625017],
])(
  'φ with a window of %d gives the same to the last digit, however fast it is',
  (window, falsePositives, suspected) => {
    const life = lateNowAndThen();
    const tally = createReplayTotals();
    new Replay(createTestDetector('phi', { threshold: 2, window }), life).replay(0, life.at.length, tally);
    expect(tally).toMatchObject({ falsePositives, suspected });
  },
);

test.each([
  ['phi', { threshold: 2 }],
  ['phi', { threshold: 2, pauseGuard: '5ms' }],
])('%s %j suspects at the same times, whether heartbeats come together or one by one', (name, written) => {
  const life = lateNowAndThen([
    { from: 102_350, until: 102_500 },
    { from: 300_010, until: 300_130 },
  ]);
  const suspicions = (step: number): number[] => {
    const found: number[] = [];
    const tally = createReplayTotals(undefined, (from, until) => found.push(from, until));
    const replay = new Replay(createTestDetector(name, written), life);
    for (let from = 0; from < life.at.length; from += step)
      replay.replay(from, Math.min(life.at.length, from + step), tally);
    return found;
  };
  const together = suspicions(life.at.length);
  expect(together.length).toBeGreaterThan(50);
  expect(suspicions(1)).toEqual(together);
});
