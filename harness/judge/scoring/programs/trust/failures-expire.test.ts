import { expect, test } from 'vitest';
import { FAILURES_EXPIRE_RULE } from './failures-expire.ts';

/** Judges two freezes of n1 that last 10 s. The first is suspected after 4 s. */
function judge({ secondAt, suspectedAfter }) {
  const freezes = [10_000, secondAt].map((from) => ({
    from,
    until: from + 10_000,
    effect: { kind: 'paused', node: 'n1' },
  }));
  const suspicions = [{ from: 14_000 }, { from: secondAt + suspectedAfter }];
  const pair = {
    observation: { link: { from: 'n1', to: 'n2' } },
    opinion: {
      spans: (_, from, until) => suspicions.filter((span) => span.from >= from && span.from < until),
    },
  };
  const trial = { plan: { faultEvents: freezes, scenario: { warmup: 0 } }, end: { end: 200_000 } };
  return FAILURES_EXPIRE_RULE.judge({ calm: 60_000, phaseSpread: 1000 }, { trial, pairs: [pair] }).kind;
}

test('a freeze after a calm time may be suspected in half the time of the first, but no sooner', () => {
  expect(judge({ secondAt: 100_000, suspectedAfter: 2000 })).toBe('held');
  expect(judge({ secondAt: 100_000, suspectedAfter: 1999 })).toBe('violated');
});

test('a freeze that follows the first too soon proves nothing', () => {
  expect(judge({ secondAt: 50_000, suspectedAfter: 100 })).toMatch(/^not.judged$/);
});
