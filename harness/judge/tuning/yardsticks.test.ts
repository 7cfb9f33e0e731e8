import { expect, test } from 'vitest';
import { countPublishedSilencesLongerThan, SILENCE_LENGTH_THRESHOLDS_MS } from './yardsticks.ts';

test.each([
  // At a length for which the source has a count, both bounds equal that count.
  [1000, { atLeast: 26, atMost: 26 }],
  // Between two such lengths, the bounds are the counts for 1 s and 1.5 s.
  [1001, { atLeast: 5, atMost: 26 }],
  // Beyond the last count, only the longest silence is known to be longer.
  [4691, { atLeast: 1, atMost: 2 }],
  [4692, { atLeast: 0, atMost: 0 }],
])('silences of over %d ms on 4G', (time, bounds) => {
  expect(countPublishedSilencesLongerThan(time)[0]).toMatchObject({
    where: 'one phone on 4G',
    observed: 87_840_000,
    ...bounds,
  });
});

test.each([0, 1])('the counts of recording %d are exact at every length, and never rise', (place) => {
  const yardsticks = SILENCE_LENGTH_THRESHOLDS_MS.map(
    (time) => countPublishedSilencesLongerThan(time)[place]!,
  );
  const counts = yardsticks.map(({ atLeast }) => atLeast!);
  expect(yardsticks.map(({ atMost }) => atMost)).toEqual(counts);
  expect(counts).toEqual(counts.toSorted((a, b) => b - a));
});

test.each([
  [50, { atLeast: 14_021, atMost: undefined }],
  [8500, { atLeast: 14, atMost: 26 }],
  [600_000, { atLeast: 1, atMost: 1 }],
  [700_000, { atLeast: 0, atMost: 0 }],
])('silences of over %d ms on Wi-Fi', (time, bounds) => {
  const { atLeast, atMost } = countPublishedSilencesLongerThan(time)[1]!;
  expect({ atLeast, atMost }).toEqual(bounds);
});

test('where nobody has counted, there is no count, and whatever is known has a source', () => {
  const [, , azure, dataCenters] = countPublishedSilencesLongerThan(7000);
  expect([azure!.atLeast, azure!.atMost]).toEqual([undefined, undefined]);
  expect(dataCenters).toEqual({ where: 'data centers' });
  for (const { longest, source } of countPublishedSilencesLongerThan(7000))
    expect(source === undefined).toBe(longest === undefined);
});
