import { expect, test } from 'vitest';
import {
  formatByteRate,
  formatCpuTime,
  formatFalsePositiveBudget,
  formatHeartbeatInterval,
  formatMessageRate,
  formatObservedLinkTime,
  formatRateWithConfidenceInterval,
} from './quantities.ts';

test.each([
  [0, '0 B/s'],
  [496, '496 B/s'],
  [999.6, '1.0 kB/s'],
  [4960, '5.0 kB/s'],
  [9960, '10 kB/s'],
  [491_040, '491 kB/s'],
  [49_104_000, '49 MB/s'],
  [5e15, '5,000 TB/s'],
])('%d bytes per second are %s', (rate, text) => {
  expect(formatByteRate(rate)).toBe(text);
});

test('a rate of zero is shown as its upper bound, never as 0', () => {
  expect(formatRateWithConfidenceInterval({ value: 0, low: 0, high: 0.2512 }, 'hour')).toBe('< 0.25');
  expect(formatRateWithConfidenceInterval({ value: 0, low: 0, high: null }, 'hour')).toBe('none seen');
  expect(formatRateWithConfidenceInterval({ value: 62.3, low: 57.1, high: 1067.2 }, 'hour')).toBe(
    '62 (57–1,067)',
  );
  expect(formatRateWithConfidenceInterval({ value: 62.3, low: null, high: null }, 'hour')).toBe('62');
  expect(formatRateWithConfidenceInterval({ value: null }, 'hour')).toBe('–');
});

test('quantities name their units', () => {
  expect([formatCpuTime(24.4), formatCpuTime(1_282_000)]).toEqual(['24 ns', '1.3 ms']);
  expect([formatMessageRate(0.033), formatMessageRate(99_000)]).toEqual(['0.033 msg/s', '99,000 msg/s']);
  expect([formatMessageRate(9.853), formatMessageRate(98_998)]).toEqual(['9.9 msg/s', '99,000 msg/s']);
  expect([formatObservedLinkTime(3_600_000, 'hour'), formatObservedLinkTime(444_000, 'hour')]).toEqual([
    '1 link-hour',
    '7.4 link-minutes',
  ]);
  expect([formatHeartbeatInterval(250), formatHeartbeatInterval(1500)]).toEqual(['250 ms', '1.5 s']);
  expect([formatFalsePositiveBudget(1, 'hour'), formatFalsePositiveBudget(0.1, 'hour')]).toEqual([
    '1 false positive per link-hour',
    '0.1 false positives per link-hour',
  ]);
});
