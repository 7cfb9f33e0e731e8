import { expect, test } from 'vitest';
import type { RecommendationOutcome } from './backtest.ts';
import { tallyBacktestOutcomes } from './page.ts';

test('a change for speed alone that costs false positives is counted, although no target forbids it', () => {
  const change: RecommendationOutcome = {
    network: 'outages',
    system: 'akka',
    want: 'speed alone',
    decision: 'change',
    met: true,
    worse: false,
    more: true,
    couldImprove: true,
    improved: true,
  };
  const keep: RecommendationOutcome = { ...change, decision: 'keep', more: false, improved: false };
  const { met, worse, more, found } = tallyBacktestOutcomes([[change, keep], [{ ...change, more: false }]]);
  expect([met, worse, more, found].map((share) => share!.value)).toEqual([1, 0, 0.5, 0.75]);
});
