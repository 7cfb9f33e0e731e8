import { expect, test } from 'vitest';
import {
  attemptAt,
  closeSocketAt,
  connectAt,
  impairAt,
  judgeLiteralTrial,
} from '../../../../dev/testing/connection-trials.ts';

const timeOutAt = (at) => [
  { kind: 'socket-error', node: 'client', peer: 'server', connection: 1, code: 'ETIMEDOUT', at },
  closeSocketAt(at, 1),
];

function judge(events, system = {}) {
  const faults = [impairAt({ middlebox: { does: 'hang' } }, 0, 60_000)];
  return judgeLiteralTrial('connect-deadline', {
    end: 300_000,
    faults,
    events: [attemptAt(0, 1), ...events],
    system,
  });
}

test.each([
  ['the kernel ends', timeOutAt(127_000), /^violated: .* the kernel ended it/],
  ['a library ends with the same code', timeOutAt(10_000), /^held/],
  ['the client has replaced', [attemptAt(10_000, 2), ...timeOutAt(127_000)], /^held/],
  ['a connected client makes', [...connectAt(-10, 2), ...timeOutAt(127_000)], /no-unanswered-attempt/],
  ['never ends', [], /no-unanswered-attempt/],
])('an attempt that %s', (_, events, outcome) => {
  expect(judge(events)).toMatch(outcome);
});

test('only a page has the limit of a browser', () => {
  const events = [closeSocketAt(240_000, 1)];
  expect(judge(events)).toBe('held');
  expect(judge(events, { setup: { environment: 'browser' } })).toMatch(/the browser ended it/);
});
