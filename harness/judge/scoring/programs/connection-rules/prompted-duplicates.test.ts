import { expect, test } from 'vitest';
import type { TrialEvent } from '../../../../base/event-log.ts';
import type { FaultEvent } from '../../../../base/model/fault.ts';
import {
  connectAt,
  countEachSecond,
  disconnectAt,
  giveUpAt,
  impairAt,
  judgeLiteralTrial,
  resetAt,
} from '../../../../dev/testing/connection-trials.ts';

const END = 60_000;
const CALL_AT = 20_000;
const CALL = {
  fault: 'call',
  from: CALL_AT,
  until: CALL_AT + 1,
  effect: { kind: 'call', node: 'client', callee: 'connect' },
} as const;

/** The client is connected from the start, and its application calls connect() at 20 s. */
function judge(events: TrialEvent[], faults: FaultEvent[] = []): string {
  const all: TrialEvent[] = [
    ...connectAt(0, 1),
    { at: CALL_AT, kind: 'called', node: 'client', name: 'connect' },
    ...events,
  ];
  const ups = all.filter((event) => event.kind === 'up' && event.node === 'client');
  const counts = countEachSecond('client', END, (time) => ({
    upCalls: ups.filter(({ at }) => at < time).length,
  }));
  return judgeLiteralTrial('one-connection', {
    end: END,
    faults: [...faults, CALL],
    events: [...all, ...counts],
  });
}

function dropSilentAt(at: number): TrialEvent[] {
  return [
    { at, kind: 'dropped-in-silence', node: 'server', peer: 'client', connection: 1 },
    ...disconnectAt(at + 1, 1),
  ];
}

const SECOND = connectAt(CALL_AT, 2);

test('a call that is the first fault, and dials at once, has opened a duplicate', () => {
  expect(judge(SECOND)).toContain('kept 2 connections open for 40 s after a call of connect()');
});

test('a duplicate counts although the server drops the silent one', () => {
  expect(judge([...SECOND, ...dropSilentAt(45_000)])).toContain(
    'kept 2 connections open for 25 s after a call of connect(), until the server dropped the silent one',
  );
});

test.each<[string, TrialEvent[], FaultEvent[]?]>([
  ['the client closes the old socket at once', [...SECOND, ...disconnectAt(20_010, 1)]],
  ['the client drains the old socket for 25 s', [...SECOND, ...disconnectAt(45_000, 1)]],
  ['the server drops the old socket within 5 s', [...SECOND, ...dropSilentAt(24_999)]],
  ['the client has given the old socket up', [...SECOND, giveUpAt(20_010, 1), ...dropSilentAt(45_000)]],
  [
    'the client has reported only one socket',
    [...SECOND.filter(({ kind }) => kind !== 'up'), ...dropSilentAt(45_000)],
  ],
  [
    'an outage may have swallowed the close',
    [...SECOND, ...dropSilentAt(45_000)],
    [impairAt({ cut: 'drop' }, 10_000, 19_000)],
  ],
])('no duplicate if %s', (_, events, faults) => {
  expect(judge(events, faults)).toBe('held');
});

test('the call is named although a retry has replaced its attempt', () => {
  const events = [
    ...disconnectAt(19_000, 1),
    ...connectAt(19_999, 2),
    ...connectAt(CALL_AT, 3),
    ...disconnectAt(30_000, 3),
    ...connectAt(30_500, 4),
  ];
  expect(judge(events, [resetAt(19_000)])).toContain('after a call of connect()');
});
