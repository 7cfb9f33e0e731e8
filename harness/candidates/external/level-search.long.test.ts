import { describe, expect, test } from 'vitest';
import { type Detector, defineDetector } from '../../base/detector.ts';
import type { LevelDetector } from '../../base/level-adapter.ts';
import { findLevelCrossing } from '../../base/level-search.ts';
import type { Ms } from '../../base/model/cluster.ts';
import { createLevelDetector, LEVEL_SHAPES, type LevelShape } from '../../dev/testing/level-shapes.ts';
import {
  generateCalmHeartbeats,
  generateHeartbeatsWithOutage,
  generateJitteryHeartbeats,
} from '../../judge/contract/heartbeats.ts';
import { LevelProgram } from './level-program.ts';
import { ProgramResponseError } from './program-errors.ts';

/** Lets a level detector stand in for a program's peer. */
const toPeer = (detector) => (steps) =>
  steps.flatMap((step) => {
    if ('now' in step) return [detector.suspicion(step.now)];
    detector.heartbeat(step.at, step.seq, step.sentAt);
    return [];
  });

/** The precision that docs/reference/plugins.md states. */
const PRECISION_MS: Ms = 0.001;

const NETWORKS = {
  jitter: generateJitteryHeartbeats(600, 100),
  loss: generateJitteryHeartbeats(600, 100).filter(({ seq }) => seq % 7 !== 3 && seq % 31 !== 5),
  outage: generateHeartbeatsWithOutage(200, 50, 300, 100),
};

function createModule(threshold: number, create: () => LevelDetector): Detector {
  return defineDetector({ level: { threshold: () => threshold, create } }).create({}, { interval: 100 });
}

/** Returns a detector that finds its deadlines by plain bisection, and shares no code with the search. */
function createBisectingDetector(shape: LevelShape): Detector {
  const inner = createLevelDetector(shape);
  return {
    heartbeat(at, seq, sentAt) {
      inner.heartbeat(at, seq, sentAt);
      let trusted = 0;
      let suspected = 2 ** 20;
      while (suspected - trusted > PRECISION_MS) {
        const middle = (trusted + suspected) / 2;
        if (inner.suspicion(at + middle) >= shape.threshold) suspected = middle;
        else trusted = middle;
      }
      return at + suspected;
    },
  };
}

function observeRequests(inner: LevelDetector, onRequest: () => void): LevelDetector {
  return {
    heartbeat(at, seq, sentAt) {
      onRequest();
      inner.heartbeat(at, seq, sentAt);
    },
    suspicion(now) {
      onRequest();
      return inner.suspicion(now);
    },
  };
}

describe.each(Object.entries(NETWORKS))('with %s', (_, heartbeats) => {
  test.each([
    ['normal', 5],
    ['capped', 5],
    ['milliseconds', 4.5],
    ['exponential', 5],
    ['saturating', 5.5],
    ['count', 4],
    ['histogram', 5.5],
    ['movingStep', 19],
  ] as const)('the level "%s" agrees with bisection, in at most %d requests per heartbeat', (name, limit) => {
    const shape = LEVEL_SHAPES[name];
    let requests = 0;
    const program = new LevelProgram(() => expect.unreachable());
    const detector = program.createDetector(shape.threshold, () =>
      toPeer(observeRequests(createLevelDetector(shape), () => requests++)),
    );
    const reference = createBisectingDetector(shape);
    const differences = heartbeats.map(({ at, seq, sentAt }) =>
      Math.abs(detector.heartbeat(at, seq, sentAt) - reference.heartbeat(at, seq, sentAt)),
    );
    expect(Math.max(...differences)).toBeLessThan(PRECISION_MS);
    expect(requests / heartbeats.length).toBeLessThanOrEqual(limit);
  });
});

describe.each([100, 1000, 30_000])(
  'a module with a heartbeat every %d ms and a little jitter',
  (interval) => {
    const heartbeats = generateCalmHeartbeats(300, interval);

    test.each([
      ['normal', 'a level', 8],
      ['milliseconds', 'a level', 8],
      ['exponential', 'a level', 8],
      ['normal', 'yes or no', 20],
      ['milliseconds', 'yes or no', 20],
      ['exponential', 'yes or no', 20],
    ])('"%s" as %s agrees with bisection, in at most %d calls per heartbeat', (name, answer, limit) => {
      const { threshold, level, ...rest } = LEVEL_SHAPES[name];
      const isDead = (silence, gaps) => (level(silence, gaps) >= threshold ? threshold : 0);
      const shape = { ...rest, threshold, level: answer === 'a level' ? level : isDead };
      let calls = 0;
      const detector = createModule(threshold, () =>
        observeRequests(createLevelDetector(shape), () => calls++),
      );
      const reference = createBisectingDetector(shape);
      const differences = heartbeats.map(({ at, seq, sentAt }) =>
        Math.abs(detector.heartbeat(at, seq, sentAt) - reference.heartbeat(at, seq, sentAt)),
      );
      expect(Math.max(...differences)).toBeLessThan(PRECISION_MS);
      expect(calls / heartbeats.length).toBeLessThanOrEqual(limit);
    });
  },
);

describe('after a timeout that is no guide to the next', () => {
  const TIMEOUTS_MS = [0, 0.25, 3, 299.5, 300, 301.125, 5000, 86_400_000, Number.POSITIVE_INFINITY];
  /** The interpolations that can be wasted, and the first short strides. */
  const MAX_EXTRA_PROBES = 8 + 4;
  /** Returns the probes that it takes to double the silence from 1 ms, and to bisect the last doubling. */
  const countBisectionProbes = (timeout: Ms): number =>
    2 * Math.ceil(Math.log2(Math.min(Math.max(timeout, 1), 2 ** 31))) + 11;
  /** Levels that reach 1 when `overdue` is 0. */
  const LEVELS: Record<string, (overdue: Ms) => number> = {
    linear: (overdue) => 1 + overdue / 100,
    step: (overdue) => (overdue < 0 ? 0 : 1),
    infinite: (overdue) => (overdue < 0 ? Number.NEGATIVE_INFINITY : Number.POSITIVE_INFINITY),
    steep: (overdue) => Math.exp(overdue),
    kinked: (overdue) => 1 + overdue * (overdue < 0 ? 1e-6 : 1e6),
  };

  test.each(Object.entries(LEVELS))(
    'the deadline of the level "%s" is exact, at a bounded cost',
    (_, level) => {
      for (const at of [1000, 1000.0625]) {
        let probes = 0;
        const createInput = (timeout: Ms) => ({
          at,
          threshold: 1,
          levelAt(now: Ms): number {
            probes++;
            return level(now - at - timeout);
          },
        });
        for (const earlier of TIMEOUTS_MS) {
          const previous = findLevelCrossing(createInput(earlier));
          for (const timeout of TIMEOUTS_MS) {
            probes = 0;
            expect(findLevelCrossing(createInput(timeout), previous).deadline).toBe(at + timeout);
            const limit = countBisectionProbes(Math.max(earlier, timeout)) + MAX_EXTRA_PROBES;
            expect(probes, `from ${earlier} to ${timeout} ms`).toBeLessThanOrEqual(limit);
          }
        }
      }
    },
  );
});

test('a threshold that is still out of reach takes three probes', () => {
  const input = { at: 0, threshold: 1, levelAt: () => 0 };
  const previous = findLevelCrossing(input);
  let probes = 0;
  const levelAt = (): number => {
    probes++;
    return 0;
  };
  expect(findLevelCrossing({ ...input, levelAt }, previous).deadline).toBe(Number.POSITIVE_INFINITY);
  expect(probes).toBe(3);
});

test('a threshold that comes within reach is found although the level overflows after 24 days', () => {
  const previous = findLevelCrossing({ at: 0, threshold: 3000, levelAt: () => 0 });
  expect(findLevelCrossing({ at: 0, threshold: 3000, levelAt: (now) => now | 0 }, previous).deadline).toBe(
    3000,
  );
});

describe('a level that fails', () => {
  /** Returns a level that fails on a silence of more than 512 ms, if the last gap was short. */
  function createFragileLevel(error = new Error('math domain error')): LevelDetector {
    let last = 0;
    let gap = 0;
    return {
      heartbeat(at) {
        gap = at - last;
        last = at;
      },
      suspicion(now) {
        if (gap <= 500 && now - last > 512) throw error;
        return (now - last) / gap;
      },
    };
  }

  test('only far beyond its deadline is restarted once, and gives the right deadlines', () => {
    let restarts = 0;
    const detector = new LevelProgram(() => restarts++).createDetector(1, () => toPeer(createFragileLevel()));
    const deadlines = [5000, 5100, 9100, 9600].map((at, seq) => detector.heartbeat(at, seq, at));
    expect(deadlines).toEqual([10_000, 5200, 13_100, 10_100]);
    expect(restarts).toBe(1);
  });

  test('without exiting, in a program or a module, needs no restart', () => {
    const create = () => createFragileLevel(new ProgramResponseError({ message: 'no level' }, ''));
    for (const detector of [
      new LevelProgram(() => expect.unreachable()).createDetector(1, () => toPeer(create())),
      createModule(1, create),
    ]) {
      const deadlines = [5000, 5100, 9100, 9600].map((at, seq) => detector.heartbeat(at, seq, at));
      expect(deadlines).toEqual([10_000, 5200, 13_100, 10_100]);
    }
  });

  test('before its deadline has its error reported', () => {
    const detector = new LevelProgram(() => undefined).createDetector(2, () => toPeer(createFragileLevel()));
    expect(detector.heartbeat(100, 0, 100)).toBe(300);
    expect(() => detector.heartbeat(500, 1, 500)).toThrow('math domain error');
  });
});
