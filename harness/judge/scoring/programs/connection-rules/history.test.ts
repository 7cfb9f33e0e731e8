import { describe, expect, test } from 'vitest';
import type { TrialEvent } from '../../../../base/event-log.ts';
import type { FaultEvent } from '../../../../base/model/fault.ts';
import {
  attemptAt,
  buildConnectionTrial,
  closeSocketAt,
  connectAt,
  exitAt,
  forgetAt,
  giveUpAt,
  impairAt,
  type LiteralConnectionTrial,
  omitDuring,
  resetAt,
  sendDuring,
  stallNodeDuring,
} from '../../../../dev/testing/connection-trials.ts';
import { buildTestFaultEvent } from '../../../../dev/testing/literal-trials.ts';
import { ConnectionHistory } from './history.ts';

function buildHistory(trial: Partial<LiteralConnectionTrial>): ConnectionHistory {
  return new ConnectionHistory(buildConnectionTrial({ end: 60_000, ...trial }));
}

describe('faults', () => {
  test('are in the order of their start, without the traffic', () => {
    const history = buildHistory({
      faults: [resetAt(9000), sendDuring(1000, 2000), resetAt(5000), resetAt(7000)],
    });
    expect(history.faults.map(({ from }) => from)).toEqual([5000, 7000, 9000]);
    expect(history.firstFaultAt).toBe(5000);
  });

  test.each<[string, FaultEvent, number]>([
    ['a cut', impairAt({ cut: 'drop' }, 5000, Infinity), 60_000],
    ['loss', impairAt({ loss: 0.1 }, 5000, Infinity), 60_000],
    ['a bandwidth limit', impairAt({ rate: 1 }, 5000, Infinity), 60_000],
    ['a proxy that hangs', impairAt({ middlebox: { does: 'hang' } }, 5000, Infinity), 60_000],
    ['a stall', stallNodeDuring(5000, Infinity), 60_000],
    ['a delay', impairAt({ delay: 100 }, 5000, Infinity), 5000],
    [
      'a step of the wall clock',
      buildTestFaultEvent({ kind: 'wall-clock', node: 'client', by: 1000 }, 5000, Infinity),
      5000,
    ],
  ])(
    'the calm begins at the end of the trial only if the ends cannot connect: %s that stays',
    (_, fault, calmFrom) => {
      expect(buildHistory({ faults: [resetAt(1000), fault] }).calmFrom).toBe(calmFrom);
    },
  );

  test('what happens as the first one strikes is neither a baseline nor a reconnect', () => {
    const history = buildHistory({
      faults: [resetAt(5000)],
      events: [omitDuring(5000, 6000), ...connectAt(5000, 1)],
    });
    expect(history.hasBaseline).toBe(false);
    expect(history.countReconnects('client')).toBe(0);
  });
});

describe('sockets', () => {
  test('begin with the attempt at the client, and with the opening at the server', () => {
    const [, ...handshake] = connectAt(1200, 1);
    const history = buildHistory({ events: [attemptAt(1000, 1), ...handshake, attemptAt(2000, 2)] });
    const socket = { connection: 1, openedAt: 1200, closedAt: Infinity };
    expect(history.listSockets('client')).toEqual([{ ...socket, beganAt: 1000 }]);
    expect(history.listSockets('server')).toEqual([{ ...socket, beganAt: 1200 }]);
  });

  test.each<[string, TrialEvent[], number]>([
    ['ends when it is closed', [closeSocketAt(3000, 1)], 3000],
    ['ends with its process', [exitAt(3000)], 3000],
    ['ends only once', [closeSocketAt(3000, 1), exitAt(4000)], 3000],
    ['outlives the process of the peer', [exitAt(3000, 'server')], Infinity],
    ['ends where sockets are omitted', [{ ...omitDuring(3000, 4000), lacksSockets: true }], 3000],
    ['outlives omitted messages', [omitDuring(3000, 4000)], Infinity],
  ])('a socket %s', (_, events, closedAt) => {
    expect(buildHistory({ events: [...connectAt(1000, 1), ...events] }).listSockets('client')).toMatchObject([
      { closedAt },
    ]);
  });

  test('are open from their opening to their closing, both included', () => {
    const history = buildHistory({ events: [...connectAt(1000, 1), closeSocketAt(3000, 1)] });
    expect([999, 1000, 3000, 3001].map((at) => history.listOpenSockets('client', at).length)).toEqual([
      0, 1, 1, 0,
    ]);
  });

  test.each<[string, FaultEvent[], boolean]>([
    ['without a fault', [], true],
    ['after a silence that was over before it opened', [forgetAt(4998)], true],
    ['not after a silence that ended as it opened', [resetAt(1000), forgetAt(4999)], false],
    ['not after a later silence', [forgetAt(9000)], false],
  ])('a socket is usable %s', (_, faults, isUsable) => {
    const history = buildHistory({ faults, events: connectAt(5000, 1) });
    expect(history.isUsable(history.listSockets('client')[0])).toBe(isUsable);
  });

  test('a connection is given up only if down() came after its last up()', () => {
    const history = buildHistory({
      events: [giveUpAt(1000, 1), ...connectAt(1000, 1), ...connectAt(1000, 2), giveUpAt(1001, 2)],
    });
    expect(history.findGivingUp('client', 1)).toBeUndefined();
    expect(history.findGivingUp('client', 2)?.at).toBe(1001);
  });
});

test.each([
  ['server', 'client1'],
  ['client2', 'server'],
])('a defect of %s has the peer %s', (node, peer) => {
  const history = buildHistory({ clients: ['client1', 'client2'] });
  expect(history.reportDefect('open-socket', node, { from: 1, until: 2 }, 'it leaks')).toEqual({
    kind: 'violated',
    violation: 'it leaks',
    symptom: { kind: 'defect', defect: 'open-socket', description: 'it leaks', node, peer, since: 1, at: 2 },
  });
});
