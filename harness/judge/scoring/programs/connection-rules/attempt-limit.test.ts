import { expect, test } from 'vitest';
import type { TrialEvent } from '../../../../base/event-log.ts';
import {
  attemptAt,
  buildConnectionTrial,
  closeSocketAt,
  connectAt,
  disconnectAt,
  impairAt,
  judgeLiteralTrial,
  type LiteralConnectionTrial,
} from '../../../../dev/testing/connection-trials.ts';
import { listDeclaredGiveUps } from '../give-ups.ts';

const failAt = (...times: number[]): TrialEvent[] =>
  times.flatMap((at) => [attemptAt(at, at), closeSocketAt(at + 1, at)]);
const callAt = (at: number): TrialEvent => ({ at, kind: 'called', node: 'client', name: 'retry' });

/** Connections are refused from 10 s to 20 s. */
function refuse(attemptLimit: number | undefined, events: TrialEvent[]): LiteralConnectionTrial {
  return {
    end: 60_000,
    system: { attemptLimit },
    faults: [impairAt({ cut: 'refuse' }, 10_000, 20_000)],
    events: [...connectAt(0, 1), ...disconnectAt(10_000, 1), ...events],
  };
}

const exceeds = (attempts: string, limit: number): string =>
  `violated: the client made ${attempts} in a row to reconnect, but its attemptLimit is ${limit}`;
const UNREACHED = 'not judged: limit-not-reached';

test.each([
  ['no declared limit', undefined, failAt(11_000, 12_000), 'not judged: not-recorded'],
  ['as many attempts as declared', 2, failAt(11_000, 12_000), 'held'],
  ['one more', 2, failAt(11_000, 12_000, 13_000), exceeds('3 attempts', 2)],
  [
    'one more that succeeds',
    2,
    [...failAt(11_000, 12_000), ...connectAt(21_000, 9)],
    exceeds('3 attempts', 2),
  ],
  ['a last attempt that succeeds', 2, [...failAt(11_000), ...connectAt(21_000, 9)], UNREACHED],
  ['one fewer', 2, failAt(11_000), UNREACHED],
  ['two sockets in each attempt', 2, failAt(11_000, 11_002, 12_000, 12_002), 'held'],
  ['four sockets in one attempt', 1, failAt(11_000, 11_002, 11_004, 11_006), 'held'],
  ['retries without a delay', 2, failAt(11_000, 11_002, 11_004, 11_006, 11_008), exceeds('5 attempts', 2)],
  ['no attempt with a limit of 0', 0, [], 'held'],
  ['an attempt with a limit of 0', 0, failAt(10_000), exceeds('1 attempt', 0)],
  [
    'a call, its attempt and the limit anew',
    1,
    [...failAt(11_000), callAt(12_000), ...failAt(12_000, 13_000)],
    'held',
  ],
  [
    'one more after a call',
    1,
    [...failAt(11_000), callAt(12_000), ...failAt(12_000, 13_000, 14_000)],
    exceeds('2 attempts', 1),
  ],
])('%s', (_, limit, events, expected) => {
  expect(judgeLiteralTrial('attempt-limit', refuse(limit, events))).toBe(expected);
});

test.each([
  ['for good after the last attempt', 2, failAt(11_000, 12_000), 60_000],
  ['not before the limit', 2, failAt(11_000), undefined],
  ['not while the last attempt hangs', 2, [...failAt(11_000), attemptAt(12_000, 9)], undefined],
  ['not if the last attempt failed on a healthy link', 2, failAt(11_000, 21_000), undefined],
  ['until a call that does nothing', 2, [...failAt(11_000, 12_000), callAt(30_000)], 30_000],
  ['until a call, also with a limit of 0', 0, [callAt(30_000)], 30_000],
  [
    'beyond a call whose attempt met the fault',
    1,
    [...failAt(11_000), callAt(12_000), ...failAt(12_000)],
    60_000,
  ],
])('a client is excused %s', (_, limit, events, until) => {
  const spans = listDeclaredGiveUps(buildConnectionTrial(refuse(limit, events)), 'client');
  expect(spans).toEqual(until === undefined ? [] : [{ from: 10_000, until }]);
});

test.each([
  ['that passes excuses', impairAt({ delay: 3000 }, 10_000, 20_000), [{ from: 10_000, until: 60_000 }]],
  ['that lasts does not excuse', impairAt({ delay: 3000 }, 10_000, 60_000), []],
  ['that spares handshakes does not excuse', impairAt({ delay: 3000, whileUp: true }, 10_000, 20_000), []],
])('a delay %s a give-up', (_, delay, expected) => {
  const trial = buildConnectionTrial({ ...refuse(2, failAt(11_000, 12_000)), faults: [delay] });
  expect(listDeclaredGiveUps(trial, 'client')).toEqual(expected);
});

test('a reset does not excuse the attempts that begin after it', () => {
  const faults = [impairAt({ reset: true }, 10_000, 20_000)];
  const trial = buildConnectionTrial({ ...refuse(2, failAt(11_000, 12_000)), faults });
  expect(listDeclaredGiveUps(trial, 'client')).toEqual([]);
});
