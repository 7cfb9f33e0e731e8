import { expect, test } from 'vitest';
import { combineImpairments } from './define.ts';

test('a link without impairments delays and loses nothing', () => {
  expect(combineImpairments([])).toEqual({ delay: 0, jitter: 0, loss: 0 });
});

test('delays add up, losses are independent, and the lowest rate and the strictest cut win', () => {
  const sum = combineImpairments([
    { delay: 20, jitter: 5, loss: 0.5, cut: 'hold', rate: 9 },
    { delay: 30, loss: 0.2, cut: 'drop', rate: 4 },
    { reset: true },
  ]);
  expect(sum.loss).toBeCloseTo(0.6, 12);
  expect(sum).toMatchObject({ delay: 50, jitter: 5, cut: 'drop', rate: 4, reset: true });
  expect(combineImpairments([{ cut: 'drop' }, { cut: 'refuse' }]).cut).toBe('refuse');
});
