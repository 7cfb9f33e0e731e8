/** Fixtures for detector tests: detectors, heartbeat sequences, observer pauses and a virtual clock. */

import { getWrappedDetector } from '../../../detectors/wrappers/built-in.ts';
import type { Detector } from '../../base/detector.ts';
import type { Clock, Ms } from '../../base/model/cluster.ts';
import { fc } from './scenarios.ts';

/** A heartbeat's sequence number and arrival time. Heartbeats are sent every 100 ms. */
type Beat = readonly [seq: number, at: Ms];

/** Heartbeats without loss, and with a few milliseconds of jitter. */
export const CLEAN_HEARTBEATS: readonly Beat[] = [
  [0, 1000],
  [1, 1102],
  [2, 1199],
  [3, 1301],
  [4, 1400],
  [5, 1503],
  [6, 1598],
  [7, 1700],
  [8, 1801],
  [9, 1899],
];

/** A sequence in which three heartbeats are lost and some are late. */
export const LOSSY_HEARTBEATS: readonly Beat[] = [
  [0, 1000],
  [1, 1100],
  [2, 1205],
  [4, 1398],
  [5, 1502],
  [6, 1650],
  [9, 1905],
  [10, 2003],
];

/** Creates a built-in detector. `params` are written as in a scenario, and may include wrapper parameters. */
export function createTestDetector(
  name: string,
  params: Record<string, unknown> = {},
  interval: Ms = 100,
  phase = 0,
): Detector {
  const definition = getWrappedDetector(name);
  return definition.create(definition.params.parse(params) as Record<string, unknown>, { interval, phase });
}

/** Feeds heartbeats to a detector, and returns its deadline after the last heartbeat. */
export function feedAndGetLastDeadline(detector: Detector, beats: readonly Beat[]): Ms {
  return beats.map(([seq, at]) => detector.heartbeat(at, seq, seq * 100)).at(-1)!;
}

/** A fast-check arbitrary for up to three non-overlapping observer pauses at whole milliseconds. */
export const observerPausesArbitrary = fc
  .array(fc.tuple(fc.integer({ min: 1, max: 20 }), fc.integer({ min: 1, max: 20 })), { maxLength: 3 })
  .map((list) => {
    let at = 0;
    return list.map(([after, length]) => {
      const from = at + after;
      at = from + length;
      return { from, until: at };
    });
  });

/** A clock that tests advance manually. */
export class VirtualClock implements Clock {
  #now: Ms = 0;
  readonly #timers = new Set<{ readonly at: Ms; readonly call: () => void }>();

  now(): Ms {
    return this.#now;
  }

  at(time: Ms, call: () => void): () => void {
    const timer = { at: time, call };
    this.#timers.add(timer);
    return () => void this.#timers.delete(timer);
  }

  /** Moves time forward without firing timers, as if the process were paused. */
  freeze(until: Ms): void {
    this.#now = Math.max(this.#now, until);
  }

  /** Moves time forward, and fires the timers that become due, in order. */
  advance(to: Ms): void {
    for (;;) {
      const due = [...this.#timers].filter(({ at }) => at <= to).sort((a, b) => a.at - b.at)[0];
      if (!due) break;
      this.#timers.delete(due);
      this.#now = Math.max(this.#now, due.at);
      due.call();
    }
    this.#now = Math.max(this.#now, to);
  }
}
