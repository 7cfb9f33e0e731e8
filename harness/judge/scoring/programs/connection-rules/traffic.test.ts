import { describe, expect, test } from 'vitest';
import type { NotJudgedReason } from '../../../../base/result/not-judged.ts';
import {
  buildConnectionTrial,
  connectAt,
  countEachSecond,
  findLiteralSymptom,
  giveUpAt,
  impairAt,
  judgeLiteralTrial,
  type LiteralConnectionTrial,
  resetAt,
  sendDuring,
} from '../../../../dev/testing/connection-trials.ts';
import { notJudged } from '../../rules/outcome.ts';
import { ConnectionHistory } from './history.ts';
import { measureTrafficGrowth } from './traffic.ts';

function idle(
  node: string,
  perSecond: number,
  overrides: Partial<LiteralConnectionTrial> = {},
): LiteralConnectionTrial {
  const { end = 30_000, clients = ['client'] } = overrides;
  const events = ['server', ...clients].flatMap((other) =>
    countEachSecond(other, end, (at) => (other === node ? { messages: (perSecond * at) / 1000 } : {})),
  );
  return { end, events, ...overrides };
}

const CHATTY = 'violated: the client sent 11 messages per interval on an idle connection';
const TWO_CLIENTS = { clients: ['client1', 'client2'] };
const BURST = [
  ...countEachSecond('server', 30_000),
  ...countEachSecond('client', 30_000, (at) => ({ messages: at < 20_000 ? 0 : 900 })),
];

test.each<[string, LiteralConnectionTrial, string]>([
  ['10 messages per interval', idle('client', 10), 'held'],
  ['11 messages per interval', idle('client', 11), CHATTY],
  ['a server sends 10 to each of two clients', idle('server', 20, TWO_CLIENTS), 'held'],
  [
    'a server sends 11 to each of two clients',
    idle('server', 22, TWO_CLIENTS),
    CHATTY.replace('client', 'server'),
  ],
  ['11 messages around 2 s of traffic', idle('client', 11, { faults: [sendDuring(2000, 4000)] }), CHATTY],
  [
    'only a burst of the application',
    { end: 30_000, events: BURST, faults: [sendDuring(20_000, 21_000, 900)] },
    'held',
  ],
  [
    'traffic throughout',
    idle('client', 11, { faults: [sendDuring(0, 30_000)] }),
    'not judged: application-traffic',
  ],
  ['a fault', idle('client', 11, { faults: [resetAt(20_000)] }), 'not judged: not-idle'],
  ['two intervals', idle('client', 11, { end: 2000 }), CHATTY],
  ['less than two intervals', idle('client', 11, { end: 1999 }), 'not judged: not-idle'],
  [
    'one end has no counts',
    { end: 30_000, events: countEachSecond('server', 30_000) },
    'not judged: not-idle',
  ],
  ['one of two clients sends 11', idle('client1', 11, TWO_CLIENTS), CHATTY.replace('the client', 'client1')],
])('%s', (_, trial, expected) => {
  expect(judgeLiteralTrial('idle-traffic', trial)).toBe(expected);
});

test('high traffic is dated after the first interval', () => {
  expect(findLiteralSymptom('idle-traffic', idle('client', 11))).toMatchObject({
    defect: 'high-traffic',
    node: 'client',
    peer: 'server',
    since: 1000,
    at: 1000,
  });
});

describe('growth', () => {
  /** A fault lasts from 10 s to 11 s. The node sends `early` messages before it, and `late` in the 10 s from 13 s on. */
  function measure(
    node: string,
    early: number,
    late: number,
    overrides: Partial<LiteralConnectionTrial> = {},
  ): ReturnType<typeof measureTrafficGrowth> {
    const counts = countEachSecond(node, 23_000, (at) => ({
      messages: (at > 0 ? early : 0) + (at > 13_000 ? late : 0),
    }));
    const trial = {
      end: 23_000,
      faults: [impairAt({ cut: 'drop' }, 10_000, 11_000)],
      ...overrides,
      events: [...counts, ...(overrides.events ?? [])],
    };
    return measureTrafficGrowth(new ConnectionHistory(buildConnectionTrial(trial)), node);
  }

  test.each([
    ['a client', 'client1', 19, 39],
    ['a silent client', 'client1', 0, 25],
    ['a server of two clients', 'server', 38, 74],
    ['a silent server of two clients', 'server', 0, 46],
  ])('%s (%s) that sent %i messages may send %i, and no more', (_, node, early, limit) => {
    expect(measure(node, early, limit, TWO_CLIENTS)).toEqual({
      kind: 'steady',
      before: early / 10,
      after: limit / 10,
    });
    expect(measure(node, early, limit + 1, TWO_CLIENTS).kind).toBe('grown');
  });

  test.each<[string, Partial<LiteralConnectionTrial>, NotJudgedReason]>([
    ['a short trial', { end: 16_000 }, 'ends-too-soon'],
    ['a late down()', { events: [giveUpAt(18_000, 1)] }, 'ends-too-soon'],
    ['a late up()', { events: connectAt(18_000, 2) }, 'ends-too-soon'],
    [
      'traffic after the fault',
      { faults: [resetAt(10_000), sendDuring(14_000, 15_000)] },
      'application-traffic',
    ],
    ['an early fault', { faults: [resetAt(3000)] }, 'no-baseline'],
  ])('is not measured with %s', (_, overrides, reason) => {
    expect(measure('client', 10, 100, overrides)).toEqual(notJudged(reason));
  });
});
