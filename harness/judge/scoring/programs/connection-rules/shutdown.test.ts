import { describe, expect, test } from 'vitest';
import type { TrialEvent } from '../../../../base/event-log.ts';
import {
  attemptAt,
  closeSocketAt,
  connectAt,
  disconnectAt,
  exitAt,
  findLiteralSymptom,
  forgetAt,
  impairAt,
  judgeLiteralTrial,
  type LiteralConnectionTrial,
  omitDuring,
  resetAt,
} from '../../../../dev/testing/connection-trials.ts';
import { buildTestFaultEvent } from '../../../../dev/testing/literal-trials.ts';

const CRASH = { kind: 'crash', node: 'client', reason: 'boom', stack: [] } as const;

function callClose(node = 'client', grace = 3_600_000) {
  return buildTestFaultEvent({ kind: 'down', node, callsClose: true, grace }, 5000, Infinity);
}

/** The client is connected, and its close() is called at 5 s. */
function close(
  events: TrialEvent[],
  overrides: Partial<LiteralConnectionTrial> = {},
): LiteralConnectionTrial {
  return { end: 20_000, faults: [callClose()], events: [...connectAt(0, 1), ...events], ...overrides };
}

describe('stays-closed', () => {
  test.each<[string, LiteralConnectionTrial, string]>([
    ['no attempt', close([]), 'held'],
    [
      'an attempt after the grace',
      close([attemptAt(6500, 2)]),
      'violated: the client tried to connect 1.5 s after close()',
    ],
    ['a goodbye within the grace', close([attemptAt(6000, 2)]), 'held'],
    [
      'a connection within the grace that comes up',
      close(connectAt(5200, 2)),
      'violated: the client tried to connect 200 ms after close()',
    ],
    ['the attempt of the next process', close([exitAt(5100), attemptAt(9000, 2)]), 'held'],
    ['an exit just before the end', close([exitAt(5100)], { end: 5500 }), 'held'],
    ['the trial ends within the grace', close([], { end: 6000 }), 'not judged: ends-too-soon'],
    ['a crash ends the trial', close([], { early: CRASH }), 'not judged: ended-early'],
    ['attempts are omitted', close([omitDuring(7000, 8000, 1)]), 'not judged: events-omitted'],
    ['only messages are omitted', close([omitDuring(7000, 8000)]), 'held'],
    [
      'refused attempts of a command',
      close([], {
        faults: [impairAt({ cut: 'refuse' }, 4000, 9000), callClose()],
        system: { mode: 'live', commands: ['client'] },
      }),
      'not judged: refused-attempts-unseen',
    ],
    [
      'only the server closes',
      close([attemptAt(9000, 2)], { faults: [callClose('server')] }),
      'not judged: no-close',
    ],
    [
      'an earlier process has exited',
      close([exitAt(2000), attemptAt(6500, 2)]),
      'violated: the client tried to connect 1.5 s after close()',
    ],
    ['an exit at once', close([exitAt(5000), attemptAt(9000, 2)]), 'held'],
    [
      'an attempt at the moment of the exit',
      close([attemptAt(6500, 2), exitAt(6500)]),
      'violated: the client tried to connect 1.5 s after close()',
    ],
    ['attempts are omitted until close()', close([omitDuring(4000, 5000, 1)]), 'held'],
    ['attempts are omitted from the exit on', close([exitAt(7000), omitDuring(7000, 8000, 1)]), 'held'],
  ])('%s', (_, trial, expected) => {
    expect(judgeLiteralTrial('stays-closed', trial)).toBe(expected);
  });

  test.each<[string, TrialEvent[], string]>([
    ['keeps its first connection', connectAt(5200, 1), 'violated'],
    ['closes it within the grace', [...connectAt(5200, 1), closeSocketAt(6200, 1)], 'held'],
  ])('a client that is closed at its start, and %s', (_, later, expected) => {
    const atStart = (['started', 'close-called'] as const).map((kind) => ({
      kind,
      node: 'client',
      at: 5000,
    }));
    const trial = { end: 20_000, faults: [], events: [...atStart, ...later] };
    expect(judgeLiteralTrial('stays-closed', trial)).toContain(expected);
  });

  test.each([
    [0, 'violated', 'not judged'],
    [1, 'held', 'violated'],
  ])(
    'an attempt in the moment of close(), with %d sockets before it',
    (earlierSockets, staysClosed, cleanShutdown) => {
      const moment = { node: 'client', at: 5000 };
      const events = [
        { ...moment, kind: 'started' },
        { ...moment, kind: 'close-called', earlierSockets },
        attemptAt(5000, 1),
        ...connectAt(5002, 1).filter(({ kind }) => kind !== 'connect'),
      ];
      const trial = { end: 20_000, faults: [], events };
      expect(judgeLiteralTrial('stays-closed', trial)).toContain(staysClosed);
      expect(judgeLiteralTrial('clean-shutdown', trial)).toContain(cleanShutdown);
    },
  );

  test('the symptom lasts from close() to the attempt', () => {
    expect(findLiteralSymptom('stays-closed', close([attemptAt(6500, 2)]))).toMatchObject({
      defect: 'attempt-after-close',
      node: 'client',
      peer: 'server',
      since: 5000,
      at: 6500,
    });
  });
});

describe('clean-shutdown', () => {
  const ALIVE = 'violated: the client was still alive 15 s after close(), without an open socket';

  test.each<[string, LiteralConnectionTrial, string]>([
    ['an exit 1 s after the last socket', close([closeSocketAt(8000, 1), exitAt(9000)]), 'held'],
    [
      'an exit 1.5 s after the last socket',
      close([closeSocketAt(8000, 1), exitAt(9500)]),
      'violated: after close(), a timer kept the client alive for 1.5 s without a socket',
    ],
    [
      'no exit, without a socket',
      close([closeSocketAt(5000, 1)]),
      'violated: the client was still alive 15 s after close(), without an open socket',
    ],
    [
      'a socket is open after 2 minutes',
      close([], { end: 125_000 }),
      'violated: the client was still alive 2 min after close(), with 1 open socket',
    ],
    ['a socket is open a little sooner', close([], { end: 124_999 }), 'not judged: still-closing'],
    [
      'an attempt is under way',
      close([closeSocketAt(5000, 1), attemptAt(4000, 2)]),
      'not judged: still-closing',
    ],
    [
      'it is killed after its grace',
      close([exitAt(8000)], { faults: [callClose('client', 3000)] }),
      'violated: the client was still alive 3 s after close(), with 1 open socket',
    ],
    [
      'a live relay may hide a socket on a silent link',
      close([closeSocketAt(5000, 1)], {
        faults: [forgetAt(4000), callClose()],
        system: { mode: 'live' },
      }),
      'not judged: still-closing',
    ],
    ['a crash ends the trial', close([], { early: CRASH }), 'not judged: ended-early'],
    ['close() is not called', close([], { faults: [] }), 'not judged: no-close'],
    [
      'an exit just within its grace',
      close([closeSocketAt(7500, 1), exitAt(7999)], { faults: [callClose('client', 3000)] }),
      'held',
    ],
    ['the socket closes with the exit', close([closeSocketAt(9000, 1), exitAt(9000)]), 'held'],
    [
      'a socket of the next process hides no timer',
      close([closeSocketAt(5000, 1), exitAt(7000), ...connectAt(8000, 2), closeSocketAt(9000, 2)]),
      'violated: after close(), a timer kept the client alive for 2 s without a socket',
    ],
    [
      'an attempt without an end hides no timer after an exit',
      close([attemptAt(4000, 2), closeSocketAt(5000, 1), exitAt(7000)]),
      'violated: after close(), a timer kept the client alive for 2 s without a socket',
    ],
    [
      'the last attempt has failed',
      close([attemptAt(4000, 2), closeSocketAt(4500, 2), closeSocketAt(5000, 1)]),
      ALIVE,
    ],
    [
      'the last attempt has failed, and an older socket is open',
      close([attemptAt(4000, 2), closeSocketAt(4500, 2)]),
      'not judged: still-closing',
    ],
    [
      'virtual time hides no socket on a silent link',
      close([closeSocketAt(5000, 1)], { faults: [forgetAt(4000), callClose()] }),
      ALIVE,
    ],
    [
      'a live relay hides no socket after a reset or a refusal',
      close([closeSocketAt(5000, 1)], {
        faults: [resetAt(2000), impairAt({ cut: 'refuse' }, 3000), callClose()],
        system: { mode: 'live' },
      }),
      ALIVE,
    ],
  ])('%s', (_, trial, expected) => {
    expect(judgeLiteralTrial('clean-shutdown', trial)).toBe(expected);
  });

  test('a process that stays is late 1 s after close()', () => {
    expect(findLiteralSymptom('clean-shutdown', close([closeSocketAt(5000, 1)]))).toMatchObject({
      defect: 'alive-after-close',
      node: 'client',
      peer: 'server',
      since: 5000,
      at: 6000,
    });
  });

  test('a late exit lasts from close() to the exit', () => {
    expect(findLiteralSymptom('clean-shutdown', close([closeSocketAt(8000, 1), exitAt(9500)]))).toMatchObject(
      { defect: 'alive-after-close', node: 'client', peer: 'server', since: 5000, at: 9500 },
    );
  });
});

test.each([
  [6100, /^held/],
  [6101, /^violated/],
])('a page may tidy up for a second after its last socket, and sends at %d', (at, expected) => {
  const trial = close([
    { kind: 'page-closed', node: 'client', at: 5000 },
    ...disconnectAt(5100, 1),
    { kind: 'acted-after-close', node: 'client', at, effect: 'send' },
  ]);
  expect(judgeLiteralTrial('clean-shutdown', trial)).toMatch(expected);
});

test.each([5000, 5101])('a send on a closed socket gets no grace, at %d', (at) => {
  const trial = close([
    { kind: 'page-closed', node: 'client', at: 5000 },
    ...disconnectAt(5000, 1),
    { kind: 'acted-after-close', node: 'client', at, effect: 'send-on-closed' },
  ]);
  expect(judgeLiteralTrial('clean-shutdown', trial)).toMatch(/^violated: .* on a closed socket/);
});
