import { expect, test } from 'vitest';
import { Rng } from '../base/stats/random.ts';
import { roundToMicroseconds } from '../base/util/units.ts';
import {
  buildTestObservation,
  buildTestTrace,
  observationToPlainObject,
  type TestHeartbeat,
} from '../dev/testing/traces.ts';
import { toWallClockTime } from './one-recording.ts';
import type { TimeSpan } from './timeline.ts';
import { removeWatchPauses } from './without-pauses.ts';

/**
 * Generates a heartbeat every 100 ms, up to 5 ms late. Heartbeats that arrive during a pause are read after
 * it.
 */
function heardWith(pauses: readonly TimeSpan[], interval = 100, restartsAt = Number.POSITIVE_INFINITY) {
  const random = new Rng(1, 'pauses');
  return Array.from({ length: 200 }, (_, slot): TestHeartbeat => {
    const sentAt = slot * interval;
    const at = sentAt + Math.round(5000 * random.float()) / 1000;
    const pause = pauses.find(({ from, until }) => at >= from && at < until);
    const again = slot >= restartsAt;
    return {
      seq: again ? slot - restartsAt : slot,
      sentAt,
      at: pause?.until ?? at,
      incarnation: again ? 1 : 0,
    };
  });
}

function rowsWithout(stalls: readonly TimeSpan[], beats: readonly TestHeartbeat[]) {
  const observation = buildTestObservation(beats, { stalls });
  const { trials } = removeWatchPauses(buildTestTrace([observation], { about: { watched: true } }));
  return observationToPlainObject(trials[0]!.observations[0]!);
}

test('a pause of flatline watch leaves neither a silence nor a gap in numbers', () => {
  const random = new Rng(2, 'pauses');
  for (let i = 0; i < 200; i++) {
    const from = roundToMicroseconds(1000 + 5000 * random.float());
    const until = roundToMicroseconds(from + 2000 * random.float());
    const pauses = [
      { from, until },
      { from: until + 500, until: roundToMicroseconds(until + 5000 * random.float() + 501) },
    ];
    const { heard, stalls } = rowsWithout(pauses, heardWith(pauses));
    expect(stalls).toEqual([]);
    heard.slice(1).forEach(({ at, seq, sentAt }, row) => {
      expect(seq).toBe(heard[row]!.seq! + 1);
      expect(at - heard[row]!.at).toBeLessThanOrEqual(115);
      expect(at).toBeGreaterThanOrEqual(heard[row]!.at);
      expect(at - sentAt!).toBeGreaterThanOrEqual(-0.001);
    });
  }
});

test('a sender may be slower than expected, or restart during a pause', () => {
  const pauses = [{ from: 1030, until: 3070 }];
  const slow = rowsWithout(pauses, heardWith(pauses, 210)).heard;
  const gaps = slow.slice(1).map(({ at }, i) => at - slow[i]!.at);
  expect(Math.max(...gaps)).toBeLessThan(220);
  const restarted = rowsWithout(pauses, heardWith(pauses, 100, 20)).heard;
  expect(restarted.filter(({ incarnation }) => incarnation === 1)[0]).toMatchObject({ seq: 0, at: 1030 });
  // Ten more heartbeats were buffered with the restarted sender's first, and are dropped.
  expect(restarted.at(-1)).toMatchObject({ seq: 169, incarnation: 1 });
});

test('a silence outside of pauses stays as long as it was', () => {
  const pauses = [{ from: 1030, until: 3070 }];
  const beats = heardWith(pauses).filter(({ seq }) => seq < 50 || seq >= 60);
  const { heard } = rowsWithout(pauses, beats);
  const next = heard.findIndex(({ seq }, i) => seq! > (heard[i - 1]?.seq ?? 0) + 1);
  expect(heard[next]!.seq! - heard[next - 1]!.seq!).toBe(11);
  expect(heard[next]!.at - heard[next - 1]!.at).toBeCloseTo(1100, -1);
});

test('a recording made where the cluster decides stays as it is', () => {
  const trace = buildTestTrace([
    buildTestObservation(heardWith([]), { stalls: [{ from: 1030, until: 3070 }] }),
  ]);
  expect(removeWatchPauses(trace)).toBe(trace);
});

test('each heartbeat keeps its time by the clock', () => {
  const stalls = [{ from: 1030, until: 3070 }];
  const beats = heardWith(stalls);
  const { trials } = removeWatchPauses(
    buildTestTrace([buildTestObservation(beats, { stalls })], { about: { watched: true } }),
  );
  const { heard, clock } = trials[0]!.observations[0]!;
  const arrivals = new Set(beats.map(({ at }) => at!.toFixed(3)));
  expect([...heard.at].filter((at) => !arrivals.has(toWallClockTime(clock!, at).toFixed(3)))).toEqual([]);
});
