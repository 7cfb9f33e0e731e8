import { expect, test } from 'vitest';
import { LatenessTally, mergeLatenessTallies } from './lateness.ts';

test('what was on time counts as 0 in quantiles, also after adding up', () => {
  const a = new LatenessTally();
  const b = new LatenessTally();
  for (const late of [0, 30, 0]) a.add(late);
  for (const late of [10, 0]) b.add(late);
  const sum = mergeLatenessTallies([a, b]);
  expect([0.5, 0.6, 0.99].map((quantile) => sum.at(quantile).value)).toEqual([0, 10, 30]);
  expect(sum.at(0.5).n).toBe(5);
  expect(new LatenessTally().at(0.5).value).toBeNull();
});
