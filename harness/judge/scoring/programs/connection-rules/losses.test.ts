import { describe, expect, test } from 'vitest';
import type { TrialEvent } from '../../../../base/event-log.ts';
import {
  attemptAt,
  connectAt,
  exitAt,
  findLiteralSymptom,
  forgetAt,
  giveUpAt,
  hearNothingDuring,
  impairAt,
  judgeLiteralTrial,
  type LiteralConnectionTrial,
  omitDuring,
  resetAt,
  sendDuring,
  stallNodeDuring,
} from '../../../../dev/testing/connection-trials.ts';
import { buildPartitionEffect, buildTestFaultEvent } from '../../../../dev/testing/literal-trials.ts';

const CRASH = { kind: 'crash', node: 'client', reason: 'boom', stack: [] } as const;

describe('no-crash', () => {
  test.each<[string, LiteralConnectionTrial, string]>([
    ['an end crashes', { end: 5000, early: CRASH }, 'violated: the client crashed at 5s: boom'],
    ['no end crashes', { end: 5000 }, 'held'],
    ['the trial ends early for another reason', { end: 5000, early: { kind: 'messages', count: 9 } }, 'held'],
    [
      'a command exits when it is down',
      { end: 5000, system: { exitsWhenDown: true } },
      'not judged: exit-means-down',
    ],
    ['the trial is interrupted', { end: 5000, isInterrupted: true }, 'not judged: ended-early'],
  ])('%s', (_, trial, expected) => {
    expect(judgeLiteralTrial('no-crash', trial)).toBe(expected);
  });

  test.each([
    ['client', 'server'],
    ['server', 'client'],
  ])('a crash of the %s is an error towards the %s', (node, peer) => {
    expect(findLiteralSymptom('no-crash', { end: 5000, early: { ...CRASH, node } })).toEqual({
      kind: 'error',
      node,
      peer,
      since: 5000,
      at: 5000,
    });
  });
});

test('the crash of one end says nothing about the other', () => {
  expect(judgeLiteralTrial('no-crash', { end: 5000, early: CRASH }, 'server')).toBe('not judged: other-end');
});

describe('no-collateral-damage', () => {
  const RESET = resetAt(20_000, 'client1');
  const TWO_CLIENTS = { end: 60_000, clients: ['client1', 'client2'], faults: [RESET] };
  const DROPS = { ...TWO_CLIENTS, events: [giveUpAt(25_000, 2, 'client2')] };
  const SERVER_DROPS = { ...TWO_CLIENTS, events: [{ ...giveUpAt(25_000, 2, 'server'), peer: 'client2' }] };
  const DAMAGE = 'violated: client2 lost its connection at 25s, although only other clients had faults';

  test.each<[string, LiteralConnectionTrial, string]>([
    ['the spared client drops its connection', DROPS, DAMAGE],
    ['the server drops the spared client', SERVER_DROPS, DAMAGE],
    [
      'a server that does not watch reports a drop',
      { ...SERVER_DROPS, system: { watchers: ['client'] } },
      'held',
    ],
    [
      'the server has closed on purpose',
      { ...DROPS, plannedCloses: [{ node: 'server', peer: 'client2', at: 27_000, upAt: 0 }] },
      'held',
    ],
    [
      'the client has closed on purpose',
      { ...SERVER_DROPS, plannedCloses: [{ node: 'client2', peer: 'server', at: 23_000, upAt: 0 }] },
      'held',
    ],
    [
      'a planned close was long before',
      { ...DROPS, plannedCloses: [{ node: 'server', peer: 'client2', at: 22_999, upAt: 0 }] },
      DAMAGE,
    ],
    [
      'a planned close was long after',
      { ...DROPS, plannedCloses: [{ node: 'server', peer: 'client2', at: 27_002, upAt: 0 }] },
      DAMAGE,
    ],
    [
      'a planned close was that of another client',
      { ...DROPS, plannedCloses: [{ node: 'server', peer: 'client1', at: 25_000, upAt: 0 }] },
      DAMAGE,
    ],
    [
      'a planned close was that of an older connection',
      { ...DROPS, plannedCloses: [{ node: 'server', peer: 'client2', at: 24_000, upAt: -1001 }] },
      DAMAGE,
    ],
    ['only the struck client drops', { ...TWO_CLIENTS, events: [giveUpAt(20_000, 1, 'client1')] }, 'held'],
    [
      'the drop follows a fault of its own',
      { ...DROPS, faults: [RESET, resetAt(25_000, 'client2')] },
      'held',
    ],
    [
      'both are struck within a promise',
      { ...DROPS, faults: [RESET, resetAt(22_000, 'client2')] },
      'not judged: no-spared-client',
    ],
    [
      'the server is struck',
      { ...DROPS, faults: [buildTestFaultEvent({ kind: 'down', node: 'server' }, 20_000, 21_000)] },
      'not judged: no-spared-client',
    ],
    [
      'a drop before any fault',
      { ...TWO_CLIENTS, events: [giveUpAt(5000, 2, 'client2')] },
      'not judged: drop-without-fault',
    ],
    ['a drop 5 promises after traffic', { ...DROPS, faults: [sendDuring(13_000, 15_000), RESET] }, DAMAGE],
    [
      'a drop within 5 promises of traffic',
      { ...DROPS, faults: [sendDuring(13_000, 15_001), RESET] },
      'not judged: application-traffic',
    ],
    [
      'the other client is stalled',
      { ...DROPS, faults: [stallNodeDuring(20_000, 21_000, 'client1')] },
      DAMAGE,
    ],
    [
      'the client that drops is stalled',
      { ...DROPS, faults: [stallNodeDuring(20_000, 21_000, 'client2')] },
      'held',
    ],
    [
      'a partition includes the link to the client that drops',
      {
        ...DROPS,
        faults: [
          RESET,
          buildTestFaultEvent(
            buildPartitionEffect({ from: 'server', to: 'client1' }, { from: 'server', to: 'client2' }),
            24_000,
            26_000,
          ),
        ],
      },
      'held',
    ],
  ])('%s', (_, trial, expected) => {
    expect(judgeLiteralTrial('no-collateral-damage', trial)).toBe(expected);
  });

  test('the lost connection is a false positive', () => {
    expect(findLiteralSymptom('no-collateral-damage', DROPS)).toMatchObject({
      kind: 'false-positive',
      node: 'client2',
      peer: 'server',
      since: 25_000,
      at: 25_000,
    });
  });
});

describe('no-dead-connection', () => {
  function silence(
    events: TrialEvent[],
    overrides: Partial<LiteralConnectionTrial> = {},
  ): LiteralConnectionTrial {
    return { end: 15_000, faults: [forgetAt(5000)], events: [...connectAt(0, 1), ...events], ...overrides };
  }
  const LATE_TRUNCATION = {
    end: 60_000,
    faults: [impairAt({ middlebox: { does: 'truncate', ending: 'forget' } }, 5000, 45_000)],
  };
  const DEAD = 'violated: the connection of the client went silent at 5s, and was still up 10 s later';

  test.each<[string, LiteralConnectionTrial, string]>([
    ['the client never reacts', silence([]), DEAD],
    ['it gives up after 5 promises', silence([giveUpAt(15_000, 1)]), 'held'],
    ['it gives up just too late', silence([giveUpAt(15_001, 1)], { end: 20_000 }), DEAD],
    ['it connects again without down()', silence([attemptAt(8000, 2)]), 'held'],
    ['only the server gives up', silence([giveUpAt(8000, 1, 'server')]), DEAD],
    [
      'a second silence comes too late to judge',
      silence([giveUpAt(8000, 1)], { faults: [forgetAt(5000), forgetAt(14_000)] }),
      'held',
    ],
    ['data stops at the fault', silence([hearNothingDuring(4500)]), DEAD],
    ['data keeps arriving', silence([hearNothingDuring(14_500)]), 'not judged: no-silenced-connection'],
    [
      'data arrives again within 5 promises',
      silence([hearNothingDuring(4500, 14_999)]),
      'not judged: no-silenced-connection',
    ],
    [
      'only the server hears nothing',
      silence([{ ...hearNothingDuring(4500), node: 'server', peer: 'client' }]),
      'not judged: no-silenced-connection',
    ],
    [
      'a truncation strikes late',
      silence([hearNothingDuring(25_000)], LATE_TRUNCATION),
      'violated: the connection of the client went silent at 25s, and was still up 10 s later',
    ],
    [
      'it gives up after a late truncation',
      silence([hearNothingDuring(25_000), giveUpAt(35_000, 1)], LATE_TRUNCATION),
      'held',
    ],
    ['the trial ends sooner', silence([], { end: 14_999 }), 'not judged: ends-too-soon'],
    ['it was not connected', silence([giveUpAt(4000, 1)]), 'not judged: no-silenced-connection'],
    ['the fault is a reset', silence([], { faults: [resetAt(5000)] }), 'not judged: no-silenced-connection'],
    [
      'it is stalled meanwhile',
      silence([], {
        faults: [forgetAt(5000), buildTestFaultEvent({ kind: 'stalled', node: 'client' }, 6000, 7000)],
      }),
      'not judged: no-silenced-connection',
    ],
    ['its reaction may be omitted', silence([omitDuring(6000, 7000)]), 'not judged: events-omitted'],
    [
      'it does not watch',
      silence([], { system: { watchers: ['server'] } }),
      'not judged: client-does-not-watch',
    ],
    ['the trial ends early', silence([], { end: 9000, early: CRASH }), 'not judged: ended-early'],
    ['events are omitted until the silence', silence([omitDuring(4000, 5000)]), DEAD],
    ['events are omitted from the deadline on', silence([omitDuring(15_000, 16_000)], { end: 20_000 }), DEAD],
    [
      'it is stalled until the silence',
      silence([], { faults: [stallNodeDuring(4000, 5000), forgetAt(5000)] }),
      DEAD,
    ],
    [
      'it is stalled from the deadline on',
      silence([], { end: 20_000, faults: [forgetAt(5000), stallNodeDuring(15_000, 16_000)] }),
      DEAD,
    ],
    ['it had reconnected before', silence([giveUpAt(2000, 1), ...connectAt(3000, 2)]), DEAD],
    ['it had exited before', silence([exitAt(4000)]), 'not judged: no-silenced-connection'],
    ['it never connected', silence([], { events: [] }), 'not judged: no-silenced-connection'],
    ['it gives up as the fault strikes', silence([giveUpAt(5000, 1)]), 'held'],
    [
      'another client has no reason to react',
      silence([giveUpAt(8000, 1), ...connectAt(0, 2, 'client2')], { clients: ['client', 'client2'] }),
      'held',
    ],
  ])('%s', (_, trial, expected) => {
    expect(judgeLiteralTrial('no-dead-connection', trial)).toBe(expected);
  });

  test('a dead connection is a missed detection', () => {
    expect(findLiteralSymptom('no-dead-connection', silence([]))).toMatchObject({
      kind: 'missed-detection',
      node: 'client',
      peer: 'server',
      since: 5000,
      at: 15_000,
    });
  });
});
