import { expect, test } from 'vitest';
import { Rng } from '../../base/stats/random.ts';
import { estimateFractionAcrossNetworks, formatFractionWithInterval } from './share.ts';

const same = (answer: boolean, count: number): boolean[] => new Array<boolean>(count).fill(answer);

test('none on 99 networks means below 3%, however many answers each gave', () => {
  const networks = Array.from({ length: 99 }, () => same(false, 6));
  expect(estimateFractionAcrossNetworks(networks)).toEqual({
    value: 0,
    low: 0,
    high: expect.closeTo(0.0298, 4),
  });
  expect(formatFractionWithInterval(estimateFractionAcrossNetworks(networks))).toBe('0% (below 3%)');
});

test('all on 9 networks means above 71%', () => {
  expect(
    formatFractionWithInterval(estimateFractionAcrossNetworks(Array.from({ length: 9 }, () => [true]))),
  ).toBe('100% (above 71%)');
});

test('networks without such an answer do not count', () => {
  expect(estimateFractionAcrossNetworks([[], [true, false], [true, true], []])).toEqual(
    estimateFractionAcrossNetworks([
      [true, false],
      [true, true],
    ]),
  );
  expect(formatFractionWithInterval(estimateFractionAcrossNetworks([[], []]))).toBe('–');
});

test.each([
  { kind: 'networks that always give the same answer', spread: 1 },
  { kind: 'networks that differ a little', spread: 0.2 },
])('the interval has the truth in 95% of samples of 24 $kind', ({ spread }) => {
  const random = new Rng(1, 'shares');
  const truth = 0.78;
  let covered = 0;
  for (let sample = 0; sample < 1000; sample++) {
    const networks = Array.from({ length: 24 }, () => {
      const own = random.float() < truth ? truth + (1 - truth) * spread : truth * (1 - spread);
      return Array.from({ length: 8 }, () => random.float() < own);
    });
    const { low, high } = estimateFractionAcrossNetworks(networks)!;
    if (low <= truth && truth <= high) covered++;
  }
  expect(covered).toBeGreaterThan(930);
});
