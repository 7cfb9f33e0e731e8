import { expect, test } from 'vitest';
import type { Detector } from '../../base/detector.ts';
import type { Opinion } from '../../base/model/cluster.ts';
import { FreshnessFilter } from '../../trace/trace.ts';
import { OpinionTracker } from './opinion-tracker.ts';

/** A detector with a fixed timeout of 10 ms. */
const ten = (): Detector => ({ heartbeat: (at) => at + 10 });

function createMonitor(create: () => Detector = ten) {
  const flips: [number, Opinion][] = [];
  return { flips, tracker: new OpinionTracker(create, (at, opinion) => flips.push([at, opinion])) };
}

test('suspects until the first heartbeat, trusts until the deadline', () => {
  const { flips, tracker } = createMonitor();
  tracker.expire(5);
  tracker.heartbeat(7, 0, 7);
  tracker.expire(16.9);
  expect(flips).toEqual([[7, 'trust']]);
  tracker.expire(17);
  expect(flips).toEqual([
    [7, 'trust'],
    [17, 'suspect'],
  ]);
});

test('starts a suspicion at the deadline, even if a late heartbeat reveals it', () => {
  const { flips, tracker } = createMonitor();
  tracker.heartbeat(0, 0, 0);
  tracker.heartbeat(25, 1, 25);
  expect(flips).toEqual([
    [0, 'trust'],
    [10, 'suspect'],
    [25, 'trust'],
  ]);
});

test('keeps suspecting after a stale heartbeat', () => {
  const { flips, tracker } = createMonitor(() => ({ heartbeat: (at) => (at < 20 ? at + 10 : at - 1) }));
  tracker.heartbeat(0, 0, 0);
  tracker.heartbeat(25, 1, 25);
  expect(flips.at(-1)).toEqual([10, 'suspect']);
});

test('suspects a trusted peer when a stale heartbeat arrives', () => {
  const { flips, tracker } = createMonitor(() => ({ heartbeat: (at) => (at < 5 ? at + 10 : at - 1) }));
  tracker.heartbeat(0, 0, 0);
  tracker.heartbeat(8, 1, 8);
  expect(flips.at(-1)).toEqual([8, 'suspect']);
});

test('creates a new detector after a restart and keeps its opinion', () => {
  let created = 0;
  const { flips, tracker } = createMonitor(() => {
    created++;
    return ten();
  });
  tracker.heartbeat(0, 0, 0);
  tracker.restart();
  tracker.heartbeat(5, 0, 5);
  expect(created).toBe(2);
  expect(flips).toEqual([[0, 'trust']]);
});

test('throws if a deadline is not a number', () => {
  const { tracker } = createMonitor(() => ({ heartbeat: () => Number.NaN }));
  expect(() => tracker.heartbeat(0, 12, 0)).toThrow('the deadline after heartbeat 12 is not a number');
});

test('accepts only heartbeats with a newer sequence number or incarnation', () => {
  const filter = new FreshnessFilter();
  const freshness = [
    [0, 3],
    [0, 3],
    [0, 2],
    [0, 5],
    [1, 0],
    [0, 6],
    [1, 1],
  ].map(([incarnation, seq]) => filter.judge(incarnation!, seq!));
  expect(freshness).toEqual(['fresh', 'stale', 'stale', 'fresh', 'restarted', 'stale', 'fresh']);
});

test('a heartbeat that newer ones have overtaken is no copy', () => {
  const filter = new FreshnessFilter();
  const overtaken = (...heard: readonly (readonly [incarnation: number, seq: number])[]): boolean[] =>
    heard.map((heartbeat) => filter.judge(...heartbeat) === 'stale' && filter.isReordered);
  expect(overtaken([0, 5], [0, 8], [0, 7], [0, 7], [0, 5], [0, 8], [0, 6])).toEqual(
    // Heartbeat 7 (its first copy) and heartbeat 6 are reordered. The other old heartbeats are duplicates.
    [false, false, true, false, false, false, true],
  );
  expect(overtaken([0, 9], [0, 80], [0, 79], [0, 20], [1, 3], [0, 78], [1, 2])).toEqual(
    // Heartbeat 20 is too old to tell whether it is a duplicate, and heartbeat 78 belongs to an earlier
    // incarnation.
    [false, false, true, false, false, false, true],
  );
});
