import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { repeatAtRate } from './repeat-at-rate.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => {
  vi.restoreAllMocks();
  vi.useRealTimers();
});

test.each([0.3, 8, 600, 750, 5000])(
  '%s calls a second keep their rate for 10 s, and then stop',
  (perSecond) => {
    const call = vi.fn();
    const stop = repeatAtRate(perSecond, call);
    vi.advanceTimersByTime(10_000);
    stop();
    vi.advanceTimersByTime(10_000);
    // The calls of the next millisecond may have been made too.
    expect(call.mock.calls.length).toBeGreaterThanOrEqual(10 * perSecond);
    expect(call.mock.calls.length).toBeLessThanOrEqual(10.001 * perSecond);
  },
);

test.each([
  ['a late timer are made up', 50, 6],
  ['a stall are not', 5000, 1],
])('the calls that were missed during %s', (_, delay, expected) => {
  const call = vi.fn();
  const stop = repeatAtRate(100, call);
  vi.spyOn(performance, 'now').mockReturnValue(performance.now() + 10 + delay);
  vi.advanceTimersByTime(10);
  stop();
  expect(call).toHaveBeenCalledTimes(expected);
});
