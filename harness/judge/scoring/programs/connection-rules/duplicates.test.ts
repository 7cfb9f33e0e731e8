import { describe, expect, test } from 'vitest';
import type { FaultEvent, LinkImpairment } from '../../../../base/model/fault.ts';
import {
  closeSocketAt,
  connectAt,
  countEachSecond,
  disconnectAt,
  findLiteralSymptom,
  forgetAt,
  giveUpAt,
  impairAt,
  judgeLiteralTrial,
  type LiteralConnectionTrial,
  type LiteralCounts,
  omitDuring,
  resetAt,
  sendDuring,
  stallNodeDuring,
} from '../../../../dev/testing/connection-trials.ts';

interface Reopening extends Partial<LiteralConnectionTrial> {
  readonly lostAt?: number;
}

/** The connection is reset, by default at 20 s. The client then opens one at each of the times, and keeps them. */
function reopen(
  times: number[],
  { lostAt = 20_000, ...overrides }: Reopening = {},
  counts: (at: number) => LiteralCounts = () => ({}),
): LiteralConnectionTrial {
  const { end = 60_000 } = overrides;
  const countUpCalls = (at: number): number => 1 + times.filter((time) => time <= at).length;
  const events = [
    ...connectAt(0, 1),
    ...disconnectAt(lostAt, 1),
    ...times.flatMap((at, i) => connectAt(at, i + 2)),
    ...countEachSecond('client', end, (at) => ({ upCalls: countUpCalls(at), ...counts(at) })),
    ...(overrides.events ?? []),
  ];
  return { faults: [resetAt(lostAt)], ...overrides, end, events };
}

const TWICE = [20_500, 21_000];
const DUPLICATE =
  'violated: the client kept 2 connections open for 39 s after it had reconnected, and had 1 before the faults';
const POOL = 'not judged: possible-pool';
const LONG_CUT = [impairAt({ cut: 'drop' }, 20_000, 50_000)];
const HELD_THEN_RESET = [impairAt({ cut: 'hold' }, 15_000, 20_000), resetAt(20_000)];
const shareOneUpCall = (at: number): LiteralCounts => ({ upCalls: at > 20_500 ? 2 : 1 });
const listPoolTimes = (size: number): number[] => [20_500, ...Array(size - 1).fill(21_000)];

test.each<[string, LiteralConnectionTrial, string]>([
  ['one new connection', reopen([20_500]), 'held'],
  ['two new connections', reopen(TWICE), DUPLICATE],
  ['the second one is closed again', reopen(TWICE, { events: disconnectAt(25_000, 3) }), 'held'],
  [
    'two before and two after',
    reopen(TWICE, { events: [...connectAt(0, 9), ...disconnectAt(20_000, 9)] }),
    'held',
  ],
  ['the second one lasts 10 s', reopen(TWICE, { end: 31_000 }), DUPLICATE.replace('39 s', '10 s')],
  ['the trial ends within 10 s of the fault', reopen(TWICE, { end: 29_000 }), 'not judged: ends-too-soon'],
  ['the reconnect comes late', reopen([55_000]), 'not judged: ends-too-soon'],
  ['no reconnect', reopen([]), 'not judged: no-reconnect'],
  ['no fault', reopen(TWICE, { faults: [] }), 'not judged: no-reconnect'],
  [
    'the baseline is omitted',
    reopen(TWICE, { events: [omitDuring(1000, 2000)] }),
    'not judged: events-omitted',
  ],
  ['a pool shares one up()', reopen(TWICE, {}, shareOneUpCall), 'not judged: possible-pool'],
  ['a pool grows by 16', reopen(listPoolTimes(17), {}, shareOneUpCall), 'not judged: possible-pool'],
  [
    'a pool grows by 17',
    reopen(listPoolTimes(18), {}, shareOneUpCall),
    DUPLICATE.replace('kept 2', 'kept 18'),
  ],
  [
    'idle traffic grows with a pool',
    reopen(TWICE, {}, (at) => ({ ...shareOneUpCall(at), messages: (at < 21_000 ? at : 3 * at) / 1000 })),
    DUPLICATE,
  ],
  [
    'a fault delayed the answers',
    reopen(TWICE, { faults: [impairAt({ cut: 'drop' }, 20_000, 20_400)] }),
    'not judged: possible-pool',
  ],
  ['a race held an answer back', reopen(TWICE, { faults: HELD_THEN_RESET }), DUPLICATE],
  [
    'a pool had begun to grow while an answer was held back',
    reopen(TWICE, { faults: HELD_THEN_RESET, events: [...connectAt(17_000, 9), ...disconnectAt(20_000, 9)] }),
    POOL,
  ],
  [
    'a refusal too short to delay an answer',
    reopen(TWICE, { faults: [impairAt({ cut: 'refuse' }, 20_000, 20_400)] }),
    DUPLICATE,
  ],
  [
    'two new connections long after traffic',
    reopen(TWICE, { faults: [sendDuring(1000, 3000), resetAt(20_000)] }),
    DUPLICATE,
  ],
  [
    'two new connections during traffic',
    reopen(TWICE, { faults: [sendDuring(19_000, 22_000), resetAt(20_000)] }),
    'not judged: application-traffic',
  ],
  [
    'one new connection during traffic',
    reopen([20_500], { faults: [sendDuring(19_000, 22_000), resetAt(20_000)] }),
    'held',
  ],
  [
    'the simulator ends a flood of sockets',
    reopen([], { early: { kind: 'sockets', node: 'client', count: 500 } }),
    'violated: the client had 500 sockets at once',
  ],
  [
    'three new connections',
    reopen([...TWICE, 22_000]),
    DUPLICATE.replace('kept 2', 'kept 3').replace('39 s', '38 s'),
  ],
  [
    'the server has closed the second one',
    reopen(TWICE, { events: [closeSocketAt(25_000, 3, 'server')] }),
    'held',
  ],
  [
    'the second one was given up, but still works',
    reopen(TWICE, { events: [giveUpAt(26_000, 3)] }),
    DUPLICATE,
  ],
  [
    'the second one is dead and was given up',
    reopen(TWICE, { faults: [resetAt(20_000), forgetAt(25_000)], events: [giveUpAt(26_000, 3)] }),
    'held',
  ],
  [
    'both are dead, and neither was given up',
    reopen(TWICE, { faults: [resetAt(20_000), forgetAt(25_000)] }),
    DUPLICATE,
  ],
  ['only an old connection lasts', reopen([], { events: connectAt(0, 9) }), 'not judged: no-reconnect'],
  ['a connection that was begun as the fault struck', reopen([20_000]), 'not judged: no-reconnect'],
  ['10 s of calm', reopen([20_500], { faults: LONG_CUT }), 'held'],
  [
    'less than 10 s of calm',
    reopen([20_500], { faults: LONG_CUT, end: 59_999 }),
    'not judged: ends-too-soon',
  ],
  [
    'an early end cuts the calm short',
    reopen([20_500], { faults: LONG_CUT, end: 55_000, early: { kind: 'messages', count: 9 } }),
    'not judged: ended-early',
  ],
  [
    'three calls of up() for two connections',
    reopen(TWICE, {}, (at) => ({ upCalls: at > 20_500 ? 4 : 1 })),
    DUPLICATE,
  ],
  ['a pool calls up() for every answer', reopen(TWICE, {}, (at) => ({ upCalls: at > 20_500 ? 5 : 1 })), POOL],
])('%s', (_, trial, expected) => {
  expect(judgeLiteralTrial('one-connection', trial)).toBe(expected);
});

test('a duplicate is dated at the opening of the last connection', () => {
  expect(findLiteralSymptom('one-connection', reopen(TWICE))).toMatchObject({
    defect: 'duplicate-connection',
    node: 'client',
    peer: 'server',
    since: 21_000,
    at: 21_000,
  });
});

test('a flood of sockets is dated at the end', () => {
  expect(
    findLiteralSymptom(
      'one-connection',
      reopen([], { early: { kind: 'sockets', node: 'client', count: 500 } }),
    ),
  ).toMatchObject({
    defect: 'duplicate-connection',
    node: 'client',
    peer: 'server',
    since: 60_000,
    at: 60_000,
  });
});

describe('a fault in the first 10 s', () => {
  /** The client has a second connection when the fault strikes. Of its new ones, it closes `closed` at `closedAt`. */
  function reopenAfterTwo(
    lostAt: number,
    times: number[],
    closed: number,
    closedAt: number,
  ): LiteralConnectionTrial {
    return reopen(times, {
      lostAt,
      events: [...connectAt(0, 9), ...disconnectAt(lostAt, 9), ...disconnectAt(closedAt, closed)],
    });
  }
  const LATE_SECOND = reopen([2500, 21_000], { lostAt: 2000 });

  test.each<[string, LiteralConnectionTrial, string]>([
    ['a second connection may not have been due before it', reopen([18_499, 21_000], { lostAt: 2500 }), POOL],
    [
      'a second connection would have been due before it',
      reopen([18_500, 21_000], { lostAt: 2500 }),
      DUPLICATE,
    ],
    ['a fault just within that time', reopen([10_500, 21_000], { lostAt: 9999 }), POOL],
    ['a fault just after that time', reopen([10_500, 21_000], { lostAt: 10_000 }), DUPLICATE],
    [
      'only the server reports the late second connection',
      {
        ...LATE_SECOND,
        events: LATE_SECOND.events.filter(
          (event) => !(event.kind === 'up' && event.node === 'client' && event.connection === 3),
        ),
      },
      DUPLICATE,
    ],
    [
      'the reconnect shows that one of two was short-lived',
      reopenAfterTwo(2000, [20_500, 21_000, 21_000], 4, 25_000),
      DUPLICATE,
    ],
    ['both had lasted for 10 s', reopenAfterTwo(10_000, [20_500, 21_000, 21_000], 4, 25_000), 'held'],
    [
      'the reconnect never has more sockets than the start',
      reopenAfterTwo(2000, [20_500, 21_000, 26_000], 3, 25_000),
      'held',
    ],
    [
      'a failed reconnect is no short-lived connection',
      reopenAfterTwo(2000, [20_000, 21_000, 21_000], 2, 21_000),
      'held',
    ],
  ])('%s', (_, trial, expected) => {
    expect(judgeLiteralTrial('one-connection', trial)).toBe(expected);
  });
});

describe('a pool may grow while answers are late', () => {
  function impairFor(length: number, impairment: LinkImpairment): FaultEvent {
    return impairAt(impairment, 20_000, 20_000 + length);
  }

  test.each<[string, FaultEvent, string]>([
    ['a stall of half an interval', stallNodeDuring(20_000, 20_500, 'server'), POOL],
    ['a shorter stall', stallNodeDuring(20_000, 20_499, 'server'), DUPLICATE],
    ['a refusal of half an interval', impairFor(500, { cut: 'refuse' }), POOL],
    ['a proxy closes for half an interval', impairFor(500, { middlebox: { does: 'close' } }), POOL],
    ['a proxy closes more briefly', impairFor(499, { middlebox: { does: 'close' } }), DUPLICATE],
    [
      'a truncation that ends in silence',
      impairFor(1, { middlebox: { does: 'truncate', ending: 'forget' } }),
      POOL,
    ],
    [
      'a truncation that ends in a reset',
      impairFor(1, { middlebox: { does: 'truncate', ending: 'reset' } }),
      DUPLICATE,
    ],
    ['a delay of a quarter of an interval', impairFor(500, { delay: 250 }), POOL],
    ['a shorter delay', impairFor(500, { delay: 249 }), DUPLICATE],
    ['a reset on a slow link', impairFor(500, { reset: true, delay: 250 }), DUPLICATE],
    ['loss', impairFor(1, { loss: 0.1 }), POOL],
    ['a bandwidth limit', impairFor(1, { rate: 1 }), POOL],
  ])('%s', (_, fault, expected) => {
    expect(judgeLiteralTrial('one-connection', reopen(TWICE, { faults: [fault] }))).toBe(expected);
  });

  const CUT = impairFor(400, { cut: 'drop' });
  const sendEvery =
    (gap: number) =>
    (at: number): LiteralCounts => ({ messages: at / gap });

  test.each<[string, LiteralConnectionTrial, string]>([
    [
      'a stall of half the gap between frequent requests',
      reopen(TWICE, { faults: [stallNodeDuring(20_000, 20_125)] }, sendEvery(250)),
      POOL,
    ],
    [
      'a stall of less than half that gap',
      reopen(TWICE, { faults: [stallNodeDuring(20_000, 20_124)] }, sendEvery(250)),
      DUPLICATE,
    ],
    [
      'rare requests count as one per interval',
      reopen(TWICE, { faults: [stallNodeDuring(20_000, 20_500)] }, sendEvery(4000)),
      POOL,
    ],
    ['a connection 5 promises after a cut', reopen([30_400, 31_000], { faults: [CUT] }), POOL],
    [
      'both connections later than that',
      reopen([30_401, 31_000], { faults: [CUT] }),
      DUPLICATE.replace('39 s', '29 s'),
    ],
    [
      'a cut as the second one is begun',
      reopen(TWICE, { faults: [resetAt(20_000), impairAt({ cut: 'drop' }, 21_000)] }),
      POOL,
    ],
    [
      'a cut after both were begun',
      reopen(TWICE, { faults: [resetAt(20_000), impairAt({ cut: 'drop' }, 21_001)] }),
      DUPLICATE,
    ],
  ])('%s', (_, trial, expected) => {
    expect(judgeLiteralTrial('one-connection', trial)).toBe(expected);
  });
});

describe('a second connection that the server drops', () => {
  const dropAt = (at: number) => [
    { at, kind: 'dropped-in-silence', node: 'server', peer: 'client', connection: 2 } as const,
    ...disconnectAt(at + 1, 2),
  ];
  const DROPPED =
    'violated: the client kept 2 connections open for 10 s after it had reconnected, until the server dropped the silent one, and had 1 before the faults';
  const events = dropAt(31_000);
  const faults = [impairAt({ delay: 900 }, 18_000, 19_000), resetAt(20_000)];

  test.each<[string, LiteralConnectionTrial, string]>([
    ['after 10 s', reopen(TWICE, { events }), DROPPED],
    ['sooner', reopen(TWICE, { events: dropAt(30_999) }), 'held'],
    ['of a pool, after late answers', reopen(TWICE, { events, faults }), 'held'],
    [
      'of a WebSocket, after late answers',
      reopen(TWICE, { events, faults, system: { setup: { observed: ['client'] } } }),
      DROPPED,
    ],
    ['after a handover', reopen([20_500, 30_000], { events: dropAt(45_000) }), 'held'],
    [
      'after an upgrade, as at the start',
      reopen(TWICE, { events: [...events, ...connectAt(500, 9), ...disconnectAt(15_000, 9)] }),
      'held',
    ],
  ])('%s', (_, trial, expected) => {
    expect(judgeLiteralTrial('one-connection', trial)).toBe(expected);
  });
});

test.each([
  ['ended before the fault excuses no duplicate', 12_000, DUPLICATE],
  ['met the fault may have grown a pool', 20_000, 'not judged: application-traffic'],
])('traffic that %s', (_, until, expected) => {
  const trial = reopen(TWICE, { faults: [sendDuring(10_000, until), resetAt(20_000)] });
  expect(judgeLiteralTrial('one-connection', trial)).toBe(expected);
});
