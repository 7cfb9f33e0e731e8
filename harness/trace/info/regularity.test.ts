import { expect, test } from 'vitest';
import { Rng } from '../../base/stats/random.ts';
import {
  buildSteadyHeartbeats,
  buildTestObservation,
  buildTestTrace,
  type TestHeartbeat,
} from '../../dev/testing/traces.ts';
import { computeTraceInfo } from './info.ts';

const burstsOf = (beats: readonly TestHeartbeat[]) =>
  computeTraceInfo(buildTestTrace([buildTestObservation(beats)])).all.bursts;

test('counts consecutive losses as one burst, and lists the longest bursts', () => {
  const lost = new Set([3, 10, 11, 12, 13, 14, 20, 21, 40, 41, 42, 60]);
  const beats = buildSteadyHeartbeats(70, 100, (seq) => (lost.has(seq) ? null : 1));
  const bursts = burstsOf(beats);
  expect(bursts).toEqual({
    count: 5,
    mean: 12 / 5,
    longest: [
      { link: 'n1-observer', length: 5, seq: 10, sentAt: 1000 },
      { link: 'n1-observer', length: 3, seq: 40, sentAt: 4000 },
      { link: 'n1-observer', length: 2, seq: 20, sentAt: 2000 },
      { link: 'n1-observer', length: 1, seq: 3, sentAt: 300 },
      { link: 'n1-observer', length: 1, seq: 60, sentAt: 6000 },
    ],
    lengths: [
      { from: 1, to: 1, count: 2 },
      { from: 2, to: 2, count: 1 },
      { from: 3, to: 4, count: 1 },
      { from: 5, to: 8, count: 1 },
    ],
  });
});

test('finds bursts in unordered losses', () => {
  const beats = [4, 2, 9, 3].map((seq) => ({ seq, sentAt: 100 * seq }));
  expect(burstsOf(beats).longest.map(({ seq, length }) => [seq, length])).toEqual([
    [2, 3],
    [9, 1],
  ]);
});

const INTERVAL = 100;
const infoOfBeats = (beats: readonly TestHeartbeat[]) =>
  computeTraceInfo(buildTestTrace([buildTestObservation(beats)]));
const random = new Rng(5, 'info test');
const noise = (): number => 4 * (random.float() + random.float());

test('measures a correlation of −1/2 on a fixed schedule', () => {
  const { gaps, interval } = infoOfBeats(buildSteadyHeartbeats(4000, INTERVAL, noise)).all;
  expect(gaps.correlation).toBeGreaterThan(-0.55);
  expect(gaps.correlation).toBeLessThan(-0.45);
  expect(interval).toBeCloseTo(INTERVAL, 9);
});

test('measures a correlation of 0 and a longer interval if the sender sleeps after each heartbeat', () => {
  let sentAt = 0;
  const beats = Array.from({ length: 4000 }, (_, seq) => {
    sentAt += INTERVAL + noise();
    return { seq, sentAt, at: sentAt + 1 };
  });
  const { all, notes } = infoOfBeats(beats);
  expect(Math.abs(all.gaps.correlation!)).toBeLessThan(0.06);
  expect(all.interval).toBeGreaterThan(103.7);
  expect(all.interval).toBeLessThan(104.3);
  expect(notes[0]).toMatch(
    /^the measured interval is 10[34]\.?\d*ms, not 100ms\. A detector configured for 100ms expects each heartbeat [34][.\d]*ms early, or (1\.9\d|2(\.0\d)?)s early if it averages over 1000 heartbeats$/,
  );
});

test('ignores a long outage when correlating gaps', () => {
  const held = (seq: number): number => (seq >= 1000 && seq < 1500 ? (1500 - seq) * INTERVAL : noise());
  expect(infoOfBeats(buildSteadyHeartbeats(4000, INTERVAL, held)).all.gaps.correlation).toBeLessThan(-0.4);
});

test('ignores gaps with lost heartbeats when correlating gaps', () => {
  const lossy = buildSteadyHeartbeats(8000, INTERVAL, () => (random.float() < 0.3 ? null : noise()));
  const { gaps } = infoOfBeats(lossy).all;
  expect(gaps.correlation).toBeGreaterThan(-0.57);
  expect(gaps.correlation).toBeLessThan(-0.43);
});

test('has no correlation for equal gaps, and neither correlation nor interval for a few', () => {
  expect(infoOfBeats(buildSteadyHeartbeats(4000, INTERVAL)).all.gaps.correlation).toBeNull();
  const few = infoOfBeats(buildSteadyHeartbeats(20, INTERVAL, noise)).all;
  expect([few.gaps.correlation, few.interval]).toEqual([null, null]);
});

test.each([
  [100.4, undefined],
  [101, /is 101ms, not 100ms\. .* each heartbeat 1ms early, or 500ms early if/],
  [98, /is 98ms, not 100ms\. .* each heartbeat 2ms late, or 1s late if/],
])('compares a measured interval of %d ms with the nominal 100 ms', (interval, note) => {
  const { all, notes } = infoOfBeats(buildSteadyHeartbeats(500, interval));
  expect(all.interval).toBeCloseTo(interval, 6);
  if (note) expect(notes.join()).toMatch(note);
  else expect(notes).toEqual([]);
});

test('measures the interval from arrivals without timestamps', () => {
  const beats = buildSteadyHeartbeats(500, INTERVAL).map((beat) => ({ ...beat, at: 1.02 * beat.sentAt }));
  const { all } = computeTraceInfo(
    buildTestTrace([buildTestObservation(beats)], { about: { sendTimes: 'scheduled' } }),
  );
  expect(all.interval).toBeCloseTo(102, 6);
});

test('measures the interval within each life of the sender', () => {
  const before = buildSteadyHeartbeats(300, INTERVAL);
  const after = buildSteadyHeartbeats(200, INTERVAL).map((beat) => ({
    ...beat,
    sentAt: beat.sentAt + 34_567,
    at: beat.at! + 34_567,
    incarnation: 1,
  }));
  const { all, notes } = infoOfBeats([...before, ...after]);
  expect(all.interval).toBeCloseTo(INTERVAL, 6);
  expect(notes).toEqual([]);
});
