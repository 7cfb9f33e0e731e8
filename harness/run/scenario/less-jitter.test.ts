import { expect, test } from 'vitest';
import { parseDistribution } from '../../base/stats/distributions.ts';
import { reduceJitter } from './less-jitter.ts';

test('keeps the median delay and the rare delays, with a fifth of the jitter', () => {
  const rare = { adds: 'delay', share: 0.1, law: 'exponential:mean=1s' };
  const draws = [{ adds: 'delay', share: 1, law: 'uniform:min=0ms,max=200ms' }, rare];
  const { impairment } = reduceJitter({
    kind: 'impairment',
    links: [],
    impairment: { delay: 40, jitter: 10, draws },
  });
  expect(impairment).toMatchObject({ delay: 40, jitter: 2, draws: [{ share: 1 }, rare] });
  const { params } = parseDistribution(impairment.draws[0].law);
  expect([params['p0'], params['p100']]).toEqual([expect.closeTo(80, -1), expect.closeTo(120, -1)]);
});
