import { expect, test } from 'vitest';
import { findTippingPoints } from './cliff.ts';

const REQUEST = { simulate: true, step: 100, interval: 100, upTo: 3000, trials: 5 } as const;

test.each(['pause', 'delay'] as const)('finds the %s that a timeout does not survive', async (what) => {
  const tried: number[] = [];
  const cliffs = await findTippingPoints({
    ...REQUEST,
    what,
    trying: (length) => tried.push(length),
    detectors: ['fixed:timeout=1s', 'fixed:timeout=10s'],
  });
  const [short, long] = cliffs;
  // When the fault begins, the last heartbeat is up to one interval (100 ms) old, so the result is not
  // exactly 1 s.
  expect(short!.tipped!.length).toBeGreaterThanOrEqual(900);
  expect(short!.tipped!.length).toBeLessThanOrEqual(1100);
  expect(short!.survived).toBe(short!.tipped!.length - 100);
  expect(long).toMatchObject({ survived: 3000, tipped: undefined });
  expect(tried.length).toBeLessThanOrEqual(6);
});

test('tells a setting that is wrong without any fault', async () => {
  const detectors = ['fixed:timeout=50ms'];
  const [cliff] = await findTippingPoints({ ...REQUEST, what: 'pause', trying: () => undefined, detectors });
  expect(cliff).toMatchObject({ survived: 0, tipped: { length: 0 } });
});

test('refuses a step that is longer than everything that would be tried', async () => {
  const request = { ...REQUEST, what: 'pause', step: 5000, trying: () => undefined } as const;
  await expect(findTippingPoints(request)).rejects.toMatchObject({ code: 'invalid-value' });
});

test.each(['pause', 'delay'] as const)('lets a detector settle before a %s', async (what) => {
  // Pekko's own class tolerates 1,187 ms with these values, and more while it has its first estimate.
  const detectors = ['akka:threshold=213,window=100,minStd=10ms,pause=1s'];
  const [cliff] = await findTippingPoints({
    ...REQUEST,
    interval: 1000,
    what,
    trying: () => undefined,
    detectors,
  });
  expect(cliff.survived).toBe(1100);
});

test('marks a detector that has not settled after the longest warm-up', async () => {
  const cliffs = await findTippingPoints({
    ...REQUEST,
    what: 'pause',
    interval: 30_000,
    upTo: 100,
    trials: 1,
    trying: () => undefined,
    detectors: ['akka:window=100000,firstEstimate=30s,pause=1s', 'fixed:timeout=75s'],
  });
  expect(cliffs.map(({ isUnsettled }) => isUnsettled)).toEqual([true, undefined]);
});
