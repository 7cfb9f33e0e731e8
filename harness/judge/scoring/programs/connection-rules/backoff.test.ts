import { expect, test } from 'vitest';
import {
  attemptAt,
  connectAt,
  giveUpAt,
  impairAt,
  judgeLiteralTrial,
  omitDuring,
} from '../../../../dev/testing/connection-trials.ts';

const SECOND_OUTAGE_AT = 1_000_000;
const END = SECOND_OUTAGE_AT + 3_600_000;

/** Delays are in seconds, and the last one repeats. */
function retry(from, until, delays) {
  const events = [giveUpAt(from, 1)];
  for (
    let at = from + 1000 * delays[0];
    at < until;
    at += 1000 * (delays[events.length - 1] ?? delays.at(-1))
  )
    events.push(attemptAt(at, at));
  return events;
}

function buildTrial(first, second, upAt = 100_000) {
  return {
    end: END,
    faults: [impairAt({ cut: 'refuse' }, 0, 60_000), impairAt({ cut: 'refuse' }, SECOND_OUTAGE_AT, END)],
    events: [...retry(0, 60_000, first), ...connectAt(upAt, 1), ...retry(SECOND_OUTAGE_AT, END, second)],
  };
}

test.each([
  ['a cap at the limit', [1, 300], /^held/],
  ['a delay above the limit', [1, 302, 30], /^violated: .* exceeds the recovery limit of 5 min/],
  ['a client that gives up', [1, 2, Infinity], /^violated/],
  ['no attempt', [Infinity], /no-long-outage/],
])('the cap is judged for %s', (_, delays, outcome) => {
  expect(judgeLiteralTrial('backoff-capped', buildTrial([1], delays))).toMatch(outcome);
});

test('a declared limit and omitted attempts excuse a long delay', () => {
  const trial = buildTrial([1], [1, 400, 30]);
  expect(judgeLiteralTrial('backoff-capped', { ...trial, system: { recoveryLimit: 420_000 } })).toBe('held');
  trial.events.push(omitDuring(SECOND_OUTAGE_AT + 2000, SECOND_OUTAGE_AT + 400_000, 100));
  expect(judgeLiteralTrial('backoff-capped', trial)).toBe('not judged: events-omitted');
});

test.each([
  ['a backoff that starts again', [1, 2, 4, 30], [1, 2, 4, 30], /^held/],
  ['a fixed delay', [5], [5], /^held/],
  ['unlucky jitter', [0.1, 0.3, 1, 30], [1, 2, 4, 30], /^held/],
  ['a backoff that stays at a low cap', [1, 2, 4, 5], [5], /^violated/],
  ['a kept backoff with full jitter', [0.5, 1, 2, 4, 8, 15], [20, 2, 25, 15], /^violated/],
  ['three short draws of a fixed delay with full jitter', [0.5, 1, 2, 15], [20, 2, 25, 15], /^held/],
  ['too few attempts', [25], [25], /no-second-outage/],
])('the reset is judged for %s', (_, first, second, outcome) => {
  expect(judgeLiteralTrial('backoff-resets', buildTrial(first, second))).toMatch(outcome);
});

test('a short connection need not reset the backoff', () => {
  const trial = buildTrial([1, 2, 4, 30], [30], SECOND_OUTAGE_AT - 299_000);
  expect(judgeLiteralTrial('backoff-resets', trial)).toBe('not judged: no-second-outage');
});
