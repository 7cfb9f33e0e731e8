import { describe, expect, test } from 'vitest';
import type { Figures } from '../../../base/result/row.ts';
import { tabulateDetectionTimes } from '../../../base/stats/survival.ts';
import { buildTestRow } from '../../../dev/testing/literal-rows.ts';
import { poolFigures } from './figures.ts';

const HOUR = 3_600_000;
const sum = (...all: Partial<Figures>[]) => poolFigures(all.map((figures) => buildTestRow('fixed', figures)));
const detected = (...times: number[]) =>
  buildTestRow(
    'fixed',
    { typical: 1, mean: 1 },
    { detectionTimes: tabulateDetectionTimes(times.map((time) => ({ kind: 'detected', time }))) },
  );

test('counts add up, the slowest detection is the greatest, and phases and clusters have no sum', () => {
  const { perHour: _, ...figures } = sum(
    {
      crashes: 9,
      unnoticed: 1,
      falsePositives: 4,
      suspectedWhileCut: 2,
      excused: 3,
      observedTime: 500,
      slowest: 700,
    },
    {
      crashes: 90,
      unnoticed: 10,
      falsePositives: 40,
      suspectedWhileCut: 20,
      excused: 30,
      observedTime: 5000,
      slowest: 300,
    },
    { observedTime: 0, phases: [{ phase: 'calm', typical: 5 }], cluster: { knownToAll: 5, traffic: 5 } },
  );
  expect(figures).toStrictEqual({
    crashes: 99,
    p99: null,
    unnoticed: 11,
    falsePositives: 44,
    suspectedWhileCut: 22,
    excused: 33,
    observedTime: 5500,
    slowest: 700,
    typical: null,
    mean: null,
    phases: [],
  });
});

test('median and mean are those of all detection times together', () => {
  // The five detection times add up to 1500 ms, so their mean is 300 ms.
  expect(poolFigures([detected(100, 150, 600), detected(200, 450)])).toMatchObject({
    typical: 200,
    mean: 300,
  });
});

test('median and mean of replays stand for their crashes', () => {
  const replays = [
    { typical: 100, mean: 110 },
    { typical: 300, mean: 320 },
    { typical: 800, mean: 830 },
  ];
  // The three mean detection times add up to 1260 ms, so their average is 420 ms.
  expect(sum(...replays, {}, {})).toMatchObject({ typical: 300, mean: 420 });
});

test('without a detection there are no times', () => {
  expect(poolFigures([detected(), detected()])).toMatchObject({ typical: null, mean: null, slowest: null });
});

test('write outages are listed together, and lost writes are unknown if any part of them is', () => {
  const first = { failed: [800, 700], unended: [700], faults: 3, lost: 5 };
  const second = { failed: [900], unended: [900], faults: 4, lost: 6 };
  expect(sum({ writes: first }, {}, { writes: second }).writes).toEqual({
    failed: [800, 700, 900],
    unended: [700, 900],
    faults: 7,
    lost: 11,
  });
  expect(sum({ writes: first }, { writes: { ...second, lost: null } }).writes!.lost).toBeNull();
});

describe('the false positive rate', () => {
  // Counted in false positives, the first interval reaches 3 below and 5 above its value. The second reaches
  // 4 below and 12 above.
  const short = { falsePositives: 5, observedTime: HOUR / 2, perHour: { value: 10, low: 4, high: 20 } };
  const long = { falsePositives: 20, observedTime: 2 * HOUR, perHour: { value: 10, low: 8, high: 16 } };
  const quiet = { observedTime: HOUR, perHour: { value: 0, low: 0, high: Math.log(20) } };
  const near = (value: number) => expect.closeTo(value, 5) as number;

  test('adds errors in squares, on each side', () => {
    // The errors add in quadrature, so the pooled bounds are (25 − 5) / 2.5 h and (25 + 13) / 2.5 h.
    expect(sum(short, long).perHour).toEqual({ value: near(10), low: near(8), high: near(15.2) });
  });

  test('treats quiet scenarios as one long one', () => {
    // Without false positives, the upper bound is ln 20 = 2.995732 events in the total of 2 hours.
    expect(sum(quiet, quiet).perHour).toEqual({ value: 0, low: 0, high: near(1.497866) });
    // The pooled bounds are (5 − 3) / 2.5 h and (5 + √(5² + 2.995732²)) / 2.5 h.
    expect(sum(short, quiet, quiet).perHour).toEqual({
      value: near(2),
      low: near(0.8),
      high: near(4.331503),
    });
  });

  test('keeps the wider bound of a quiet scenario in which one fault can hit four pairs', () => {
    const together = { observedTime: 3 * HOUR, perHour: { value: 0, low: 0, high: (4 * Math.log(20)) / 3 } };
    // The upper bound is 4 · ln 20 false positives in the total of 4 hours.
    expect(sum(quiet, together).perHour).toEqual({ value: 0, low: 0, high: near(2.995732) });
    // The pooled upper bound is (5 + √(5² + 11.982929²)) / 3.5 h.
    expect(sum(short, together).perHour.high).toEqual(near(5.138356));
  });

  test('has no upper bound if a peer was never trusted in one scenario', () => {
    const neverTrusted = { observedTime: HOUR, perHour: { value: 0, low: 0, high: null } };
    expect(sum(quiet, neverTrusted).perHour).toEqual({ value: 0, low: 0, high: null });
  });

  test('has no upper bound if a part has none, and takes 0 for a missing lower bound', () => {
    const unbounded = {
      falsePositives: 3,
      observedTime: 2 * HOUR,
      perHour: { value: 1.5, low: null, high: null },
    };
    // The pooled lower bound is (23 − √(3² + 4²)) / 4 h.
    expect(sum(unbounded, long).perHour).toEqual({ value: near(5.75), low: near(4.5), high: null });
  });

  test('is unknown without observed time', () => {
    expect(sum({ observedTime: 0 }, { observedTime: 0 }).perHour).toEqual({ value: null });
  });
});
