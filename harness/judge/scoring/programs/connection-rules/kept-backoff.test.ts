import { expect, test } from 'vitest';
import { Rng } from '../../../../base/stats/random.ts';
import { FRESH_DELAYS, hasKeptBackoff, LATER_DELAYS } from './kept-backoff.ts';

const CLIENTS = 10_000;

/** Each takes a uniform draw, the cap as a multiple of the first delay, the attempt and the delay before. */
const STYLES = {
  'full jitter': (u, cap, n) => u * Math.min(cap, 2 ** n),
  'jitter before the cap': (u, cap, n) => Math.min(cap, u * 2 ** n),
  'jitter of 50%': (u, cap, n) => (0.5 + u) * Math.min(cap, 2 ** n),
  'decorrelated jitter': (u, cap, _, previous) => Math.min(cap, 1 + u * (3 * previous - 1)),
  'linear growth': (_, cap, n) => Math.min(cap, n + 1),
};

function measureWarnedShare(style, cap, keptAttempts) {
  const random = new Rng(1);
  const draw = (count) => {
    const delays = [];
    for (let n = 0; n < count; n++) delays.push(STYLES[style](random.float(), cap, n, delays.at(-1) ?? 1));
    return delays;
  };
  let warned = 0;
  for (let i = 0; i < CLIENTS; i++)
    if (hasKeptBackoff(draw(FRESH_DELAYS), draw(keptAttempts + LATER_DELAYS).slice(keptAttempts))) warned++;
  return warned / CLIENTS;
}

test.each(Object.keys(STYLES))('a backoff with %s that starts again is hardly ever blamed', (style) => {
  expect(measureWarnedShare(style, 30, 0)).toBe(0);
  for (const cap of [1, 2.5, 5]) expect(measureWarnedShare(style, cap, 0), `cap ${cap}`).toBeLessThan(0.001);
});

test.each([
  ['full jitter', 0.8],
  ['jitter before the cap', 0.99],
  ['jitter of 50%', 0.99],
  ['linear growth', 0.99],
])('a kept backoff with %s is found', (style, share) => {
  expect(measureWarnedShare(style, 30, 12)).toBeGreaterThan(share);
});

test.each([1.2, 1.5, 2])(
  'a backoff that grows by %d without jitter is blamed only if it is kept',
  (factor) => {
    for (const cap of [5000, 30_000, 240_000, Infinity]) {
      const delays = Array.from(
        { length: 40 },
        (_, n) => Math.min(cap, 1000 * factor ** n) + (n > 0 ? 2 : 0),
      );
      const fresh = delays.slice(0, FRESH_DELAYS);
      expect(hasKeptBackoff(fresh, delays.slice(6, 6 + LATER_DELAYS)), `cap ${cap}`).toBe(true);
      expect(hasKeptBackoff(fresh, delays.slice(0, LATER_DELAYS)), `cap ${cap}`).toBe(false);
    }
  },
);
