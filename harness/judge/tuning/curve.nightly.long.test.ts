import { describe, expect, test } from 'vitest';
import { detectors } from '../../../detectors/index.ts';
import type { Detector } from '../../base/detector.ts';
import { createReplayTotals, type IncarnationHeartbeats, Replay } from '../../candidates/replay/replay.ts';
import { fc, prop } from '../../dev/testing/scenarios.ts';
import { toReplayableLife } from '../scoring/margins/heartbeats.ts';
import { TradeoffCurveAccumulator } from './curve.ts';
import {
  computeDetectionQuantiles,
  DetectionTimeDistribution,
  type MixturePart,
  sumWeightDetectedWithin,
} from './detection-times.ts';
import { splitLifeIntoSegments } from './replay-input.ts';

const INTERVAL = 8;
const BLOCKS = 4;

/**
 * Generates short observations in whole milliseconds, with many losses, ties, bursts and long gaps.
 * Heartbeats arrive in order.
 */
const observations = fc
  .array(fc.record({ skip: fc.integer({ min: 1, max: 4 }), late: fc.integer({ min: 0, max: 30 }) }), {
    minLength: 2,
    maxLength: 40,
  })
  .map((list): IncarnationHeartbeats => {
    let seq = 0;
    let at = 0;
    const beats = list.map(({ skip, late }) => {
      seq += skip;
      at = Math.max(at, seq * INTERVAL + late);
      return { seq, at };
    });
    return {
      link: { from: 'a', to: 'b' },
      at: Float64Array.from(beats, (beat) => beat.at),
      seq: Uint32Array.from(beats, (beat) => beat.seq),
      sentAt: Float64Array.from(beats, (beat) => beat.seq * INTERVAL),
      until: at + 10,
      stalls: [],
    };
  });

const segments = (observation: IncarnationHeartbeats, warmup: number) =>
  splitLifeIntoSegments(toReplayableLife(observation, 0), {
    leadIn: 0,
    warmup,
    from: 0,
    until: observation.until,
    blocks: BLOCKS,
  });

function scored(observation: IncarnationHeartbeats, warmup: number, detector: Detector) {
  const score = new Replay(detector, observation);
  const times = new DetectionTimeDistribution();
  const all = createReplayTotals(times);
  const falsePositives = new Array<number>(BLOCKS).fill(0);
  for (const { from, to, block, observedTime } of segments(observation, warmup)) {
    const before = all.falsePositives;
    score.replay(from, to, block === undefined ? undefined : all);
    if (block === undefined) continue;
    falsePositives[block]! += all.falsePositives - before;
    all.observedTime += observedTime;
  }
  return { ...all, falsePositives, mixture: [{ components: times.components(), margin: 0 }] };
}

/**
 * Determines whether the peer is suspected at a given time, by feeding all earlier heartbeats to a new
 * detector. This reference shares no code with the replay.
 */
function suspectedAt(
  { at, seq, sentAt }: IncarnationHeartbeats,
  create: () => Detector,
  now: number,
  sentBy = Infinity,
): boolean {
  const detector = create();
  let deadline = Number.NEGATIVE_INFINITY;
  for (let i = 0; i < at.length && at[i]! <= now && sentAt[i]! <= sentBy; i++)
    deadline = detector.heartbeat(at[i]!, seq[i]!, sentAt[i]!);
  return now >= deadline;
}

const quantileOf = (mixture: readonly MixturePart[], share: number): number =>
  computeDetectionQuantiles(mixture, [share], INTERVAL)[0]!;

const GRID = 1;
const fixed = (timeout: number) => (): Detector => ({ heartbeat: (at) => at + timeout });
/** A detector whose deadline can be earlier than the arrival of the heartbeat. */
const sendingPlus = (delta: number) => (): Detector => ({ heartbeat: (_, __, sentAt) => sentAt + delta });

describe.each([
  ['a timeout', fixed],
  ['a deadline after the sending', sendingPlus],
])('%s, compared with a check every millisecond', (_, detector) => {
  prop.prop([observations, fc.integer({ min: 1, max: 40 }), fc.integer({ min: 0, max: 5 })], {
    numRuns: 150,
  })('has the same false positives and suspected time', (observation, parameter, warmup) => {
    const create = detector(parameter);
    const { falsePositives, suspected, observedTime } = scored(observation, warmup, create());
    const first = observation.at[Math.min(warmup, observation.at.length)]!;
    const suspicions: boolean[] = [];
    for (let now = first; now < observation.until; now += GRID)
      suspicions.push(suspectedAt(observation, create, now));
    const before = suspectedAt(observation, create, first - GRID);
    const began = suspicions.filter((now, i) => now && !(i === 0 ? before : suspicions[i - 1]!)).length;
    expect(falsePositives.reduce((a, b) => a + b)).toBe(began);
    expect(suspected).toBe(suspicions.filter(Boolean).length * GRID);
    expect(observedTime).toBe(Math.max(0, suspicions.length * GRID));
  });

  prop.prop([observations, fc.integer({ min: 1, max: 40 })], { numRuns: 100 })(
    'has the same detection times for crashes every millisecond',
    (observation, parameter) => {
      const create = detector(parameter);
      const { detection, crashTime, mixture } = scored(observation, 0, create());
      const seen: number[] = [];
      const horizon = observation.until + 80;
      for (let crash = observation.sentAt[0]! + 0.5; crash < observation.sentAt.at(-1)!; crash++) {
        let since = horizon;
        while (since > 0 && suspectedAt(observation, create, since - 1, crash)) since--;
        seen.push(Math.max(0, since - crash));
      }
      const mean = seen.reduce((a, b) => a + b, 0) / seen.length;
      // Detection time is linear between whole milliseconds, so sampling the midpoints gives the exact mean.
      expect(detection / crashTime).toBeCloseTo(mean, 6);
      const sorted = [...seen].sort((a, b) => a - b);
      for (const share of [0.25, 0.5, 0.9]) {
        // Any value between two neighbouring detection times is a valid quantile.
        const low = Math.ceil(share * seen.length) - 1;
        const high = Math.floor(share * seen.length);
        const quantile = quantileOf(mixture, share);
        expect(quantile).toBeGreaterThanOrEqual(sorted[low]! - 1.01);
        expect(quantile).toBeLessThanOrEqual(sorted[Math.min(high, seen.length - 1)]! + 1.01);
      }
    },
  );
});

const families = Object.values(detectors).filter(({ family }) => family);

describe.each(families.map((definition) => [definition.name, definition] as const))('%s', (_, definition) => {
  const family = definition.family!;
  const context = { interval: INTERVAL };
  const grid = definition.grid(context)[family.param] as readonly number[];
  const some = definition.params.parse({}) as Record<string, unknown>;
  const candidates = grid
    .map((value) => ({ ...some, [family.param]: value }))
    .sort((a, b) => family.margin(a, context) - family.margin(b, context));

  prop.prop([observations, fc.integer({ min: 0, max: 5 })], { numRuns: 60 })(
    'each point of its curve equals a replay of that setting',
    (observation, warmup) => {
      const curve = new TradeoffCurveAccumulator(
        Float64Array.from(candidates, (params) => family.margin(params, context)),
        BLOCKS,
      );
      const state = family.create(some, context);
      curve.begin();
      for (const { from, to, block } of segments(observation, warmup))
        curve.replay(state, observation, from, to, block);
      const mixtures = curve.mixtures();
      candidates.forEach((params, margin) => {
        const alone = scored(observation, warmup, definition.create(params, context));
        const column = (all: ArrayLike<number>): number[] =>
          Array.from({ length: BLOCKS }, (__, block) => all[block * candidates.length + margin]!);
        expect(column(curve.falsePositives)).toEqual(alone.falsePositives);
        const suspected = column(curve.suspected).reduce((a, b) => a + b);
        expect(suspected).toBeCloseTo(alone.suspected, 6);
        if (alone.crashTime === 0) return;
        expect(curve.detection(margin)).toBeCloseTo(alone.detection / alone.crashTime, 6);
        expect(curve.worst(margin)).toBeCloseTo(alone.bounds / alone.sendings, 6);
        // The fractions of detected crashes are compared, because any value between two neighbouring
        // detection times is a valid quantile.
        const shareBy = (time: number): number =>
          sumWeightDetectedWithin(alone.mixture[0]!, time) / alone.crashTime;
        for (const share of [0.5, 0.9]) {
          const quantile = quantileOf(mixtures[margin]!, share);
          expect(shareBy(1.02 * quantile + 0.02 * INTERVAL)).toBeGreaterThanOrEqual(share - 1e-6);
          if (quantile > 0)
            expect(shareBy(0.98 * quantile - 0.02 * INTERVAL)).toBeLessThanOrEqual(share + 1e-6);
        }
      });
    },
  );
});

test('rejects a deadline that is not a number', () => {
  const observation: IncarnationHeartbeats = {
    link: { from: 'a', to: 'b' },
    at: Float64Array.of(1, 2, 3),
    seq: Uint32Array.of(0, 1, 2),
    sentAt: Float64Array.of(0, 1, 2),
    until: 4,
    stalls: [],
  };
  const broken: Detector = { heartbeat: (_, seq) => (seq === 1 ? Number.NaN : 100) };
  expect(() => new Replay(broken, observation).replay(0, 3)).toThrow(
    'the deadline after heartbeat 1 is not a number',
  );
  const curve = new TradeoffCurveAccumulator(Float64Array.of(1), 1);
  curve.begin();
  const state = { heartbeat: () => undefined, centre: Number.NaN, spread: 1 };
  expect(() => curve.replay(state, observation, 0, 3, 0)).toThrow('after heartbeat 0 is not a number');
});
