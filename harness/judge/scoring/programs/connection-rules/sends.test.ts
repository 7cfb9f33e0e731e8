import { expect, test } from 'vitest';
import type { SendCounts, TrialEvent } from '../../../../base/event-log.ts';
import type { Ms } from '../../../../base/model/cluster.ts';
import {
  connectAt,
  disconnectAt,
  findLiteralSymptom,
  forgetAt,
  hearNothingDuring,
  impairAt,
  judgeLiteralTrial,
  type LiteralConnectionTrial,
  resetAt,
  sendDuring,
} from '../../../../dev/testing/connection-trials.ts';

const SETTLED: SendCounts = { settled: 5, pending: 0, firstSettledAt: 100 };
const STUCK: SendCounts = { ...SETTLED, pending: 3, oldest: { report: 1, calledBy: 1500 } };
const RECONNECT = [...disconnectAt(2000, 1), ...connectAt(2500, 2)];
const VIOLATED = 'violated: a send() of the client at 1.500 s had not settled 10 s after the last fault';

function countAt(at: Ms, sends?: SendCounts, node = 'client'): TrialEvent {
  return { kind: 'counts', node, at, upCalls: 1, messages: 0, bytes: 0, ...(sends && { sends }) };
}

/** The client sends until a reset at 2 s. Its recovery limit is 10 s. */
function build(events: TrialEvent[], more: Partial<LiteralConnectionTrial> = {}): LiteralConnectionTrial {
  return {
    end: 30_000,
    faults: [sendDuring(0, 2000), resetAt(2000)],
    events: [...connectAt(0, 1), ...events],
    ...more,
    system: { recoveryLimit: 10_000, ...more.system },
  };
}

test.each([
  ['all promises have settled', build([...RECONNECT, countAt(12_000, SETTLED)]), 'held'],
  ['one is pending at the limit', build([...RECONNECT, countAt(12_000, STUCK)]), VIOLATED],
  [
    'one settles after the limit',
    build([...RECONNECT, countAt(12_000, STUCK), countAt(30_000, SETTLED)]),
    VIOLATED,
  ],
  [
    'one settles just in time',
    build([...RECONNECT, countAt(11_999, STUCK), countAt(13_000, SETTLED)]),
    'held',
  ],
  [
    'the trial ends before the limit',
    build([...RECONNECT, countAt(11_999, STUCK)]),
    'not judged: ends-too-soon',
  ],
  [
    'the default limit applies',
    build([...RECONNECT, countAt(30_000, STUCK)], { system: { recoveryLimit: undefined } }),
    'not judged: ends-too-soon',
  ],
  [
    'the loss took time to detect',
    build([...disconnectAt(5000, 1), ...connectAt(5500, 2), countAt(12_000, STUCK)]),
    'not judged: ends-too-soon',
  ],
  [
    'the client has only just come back',
    build([...disconnectAt(2000, 1), ...connectAt(11_000, 2), countAt(12_000, STUCK)]),
    'not judged: ends-too-soon',
  ],
  [
    'the pending send is a recent one',
    build([...RECONNECT, countAt(12_000, { ...STUCK, oldest: { report: 2, calledBy: 11_000 } })]),
    'not judged: ends-too-soon',
  ],
  [
    'the link stays slow',
    build([...RECONNECT, countAt(30_000, STUCK)], {
      faults: [sendDuring(0, 2000), impairAt({ rate: 1 }, 0, 30_000), resetAt(2000)],
    }),
    'not judged: ends-too-soon',
  ],
  [
    'the link was slow from the start',
    build([...RECONNECT, countAt(12_000, STUCK)], {
      faults: [sendDuring(0, 2000), impairAt({ rate: 1 }, 0, 2000), resetAt(2000)],
    }),
    VIOLATED,
  ],
  ['the client hides its reconnect', build([hearNothingDuring(11_500), countAt(12_000, STUCK)]), VIOLATED],
  [
    'the client keeps a dead connection up',
    build([hearNothingDuring(1900), countAt(12_000, STUCK)], {
      faults: [sendDuring(0, 2000), forgetAt(2000)],
    }),
    'not judged: not-connected',
  ],
  [
    'the client has not come back',
    build([...disconnectAt(2000, 1), countAt(12_000, STUCK)]),
    'not judged: not-connected',
  ],
  [
    'only the fault settled promises',
    build([...RECONNECT, countAt(12_000, { ...STUCK, firstSettledAt: 2000 })]),
    'not judged: none-settled',
  ],
  [
    'a queue still advances',
    build([...RECONNECT, countAt(12_000, { ...STUCK, advancedAt: 11_500 })]),
    'not judged: still-draining',
  ],
  [
    'a queue drains from its end',
    build([...RECONNECT, countAt(6000, { ...STUCK, pending: 9 }), countAt(12_000, STUCK)]),
    'not judged: still-draining',
  ],
  [
    'one stays pending after the rest has drained',
    build([...RECONNECT, countAt(22_000, { ...STUCK, advancedAt: 11_500 })]),
    VIOLATED.replace('10 s', '20 s'),
  ],
  [
    'later sends settle beside a stuck one',
    build([
      ...RECONNECT,
      countAt(3000, STUCK),
      countAt(9000, { ...STUCK, settled: 50, pending: 4 }),
      countAt(12_000, { ...STUCK, settled: 80 }),
    ]),
    VIOLATED,
  ],
  [
    'only a later fault settles it',
    build([...RECONNECT, countAt(12_000, STUCK), countAt(30_000, SETTLED)], {
      faults: [sendDuring(0, 2000), resetAt(2000), resetAt(15_000)],
    }),
    VIOLATED,
  ],
  [
    'the trial ends before the limit for one of two ends',
    build([...RECONNECT, countAt(11_999, STUCK), countAt(11_999, SETTLED, 'server')]),
    'not judged: ends-too-soon',
  ],
  ['send returns no promise', build([...RECONNECT, countAt(12_000)]), 'not judged: no-send-promise'],
  ['nothing is sent', build([countAt(12_000)], { faults: [resetAt(2000)] }), 'not judged: no-messages'],
  [
    'there is no fault',
    build([countAt(12_000, STUCK)], { faults: [sendDuring(0, 2000)] }),
    'not judged: no-messages',
  ],
])('%s', (_, trial, expected) => {
  expect(judgeLiteralTrial('send-settles', trial)).toBe(expected);
});

test('the sends of the server are judged too', () => {
  expect(
    findLiteralSymptom('send-settles', build([...RECONNECT, countAt(12_000, STUCK, 'server')])),
  ).toMatchObject({
    defect: 'unsettled-send',
    node: 'server',
    since: 1500,
    at: 12_000,
  });
});

test('a server that does not watch may wait on a connection whose loss it cannot notice', () => {
  const events = [
    ...RECONNECT.filter((event) => event.kind !== 'down' || event.node !== 'server'),
    countAt(12_000, STUCK, 'server'),
  ];
  const trial = build(events, { system: { watchers: ['client'] } });
  expect(judgeLiteralTrial('send-settles', trial)).toBe('not judged: not-connected');
});
