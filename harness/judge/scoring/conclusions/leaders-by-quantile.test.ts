import { expect, test } from 'vitest';
import { findQuantileLeaders } from './leaders-by-quantile.ts';

const row = (label, value, halfWidth) => ({
  label,
  metrics: { detection_time_p50: { value, low: value - halfWidth, high: value + halfWidth } },
});

test('a row loses only by more than 5% and beyond both intervals', () => {
  const rows = [
    row('close', 105, 1),
    row('uncertain', 150, 49),
    row('slower', 106, 1),
    row('leader', 100, 1),
  ];
  expect(findQuantileLeaders(rows, 'p50')).toEqual({ labels: ['close', 'uncertain', 'leader'], time: 100 });
});

test('names no leader without a rival, or without intervals', () => {
  expect(findQuantileLeaders([row('alone', 100, 1)], 'p50')).toBeUndefined();
  expect(findQuantileLeaders([row('a', 100, 1), row('b', 200, 1)], 'p99')).toBeUndefined();
});
