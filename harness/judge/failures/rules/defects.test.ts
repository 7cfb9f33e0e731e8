import { describe, expect, test } from 'vitest';
import type { TrialEvent } from '../../../base/event-log.ts';
import type { Defect } from '../../../base/result/defects.ts';
import {
  buildRuleContext,
  CALL_SITES,
  type LiteralEvents,
  type LiteralLogOptions,
  LiteralNode,
  type ReadableFinding,
  toReadableFinding,
} from '../../../dev/testing/literal-event-logs.ts';
import { diagnoseDefect } from './defects.ts';

type Case = [name: string, events: LiteralEvents];

const client = new LiteralNode('client', 'server');
const server = new LiteralNode('server', 'client');

function diagnose(
  defect: Defect,
  events: LiteralEvents,
  since: number,
  at = since,
  node = 'client',
  options: LiteralLogOptions = {},
): ReadableFinding | undefined {
  const peer = node === 'client' ? 'server' : 'client';
  const symptom = { kind: 'defect', defect, description: '', node, peer, since, at } as const;
  return toReadableFinding(diagnoseDefect(buildRuleContext(events, options), symptom));
}

/** A timer is set, fires and begins the connection with its own number. */
function retryAt(at: number, timer: number, delay: number, site = 1): TrialEvent[] {
  return [client.setTimeout(at - delay, timer, delay, { site }), ...client.fireAndAttempt(at, timer, timer)];
}

test.each(['no-leader', 'several-leaders'] as const)('%s has no finding', (defect) => {
  expect(diagnose(defect, [client.connect(0)], 1000)).toBeUndefined();
});

describe('attempts', () => {
  const retryThrice = (delay: number): LiteralEvents =>
    [1, 2, 3].map((n) => retryAt(1000 + n * delay, n, delay));

  test('a storm is explained by its third attempt, because the first may have waited longer', () => {
    const events = [retryAt(1000, 1, 500, 2), retryAt(1005, 2, 5), retryAt(1010, 3, 5)];
    expect(diagnose('attempt-storm', events, 1000)).toEqual({
      diagnosis: {
        rule: 'no-backoff',
        cause: 'Failed attempts are retried at once.',
        evidence: 'The client set the timer of app.mjs:1 at 1.005 s, and it began an attempt 5 ms later.',
        fix: 'Wait longer after each failed attempt, up to a limit and with a random factor. Reset the delay when a connection has worked.',
      },
      events: ['timer-set at 1005', 'connect at 1010'],
      call: { site: 1 },
    });
  });

  test.each([
    [20, 'no-backoff'],
    [21, undefined],
    [200, undefined],
  ])('a storm with a delay of %d ms has the diagnosis %s, and the line of its timer', (delay, rule) => {
    const finding = diagnose('attempt-storm', retryThrice(delay), 1000);
    expect(finding.diagnosis?.rule).toBe(rule);
    expect(finding.call).toEqual({ site: 1 });
  });

  test('a storm without a timer has no finding', () => {
    const attempts = [1, 2, 3].map((n) => client.attempt(1000 + n, n));
    expect(diagnose('attempt-storm', attempts, 1000)).toBeUndefined();
  });

  test('clients in step lack jitter', () => {
    expect(diagnose('attempts-in-step', [client.attempt(0, 2), retryAt(2000, 1, 700)], 2000)).toEqual({
      diagnosis: {
        rule: 'no-jitter',
        cause: 'The delay of a retry has no jitter.',
        evidence: 'The client set the timer of app.mjs:1 at 1.300 s, and it began an attempt 700 ms later.',
        fix: 'Multiply the delay by a random factor between 0.5 and 1.5.',
      },
      events: ['timer-set at 1300', 'connect at 2000'],
      call: { site: 1 },
    });
  });

  test.each(['attempts-in-step', 'attempt-after-close'] as const)(
    '%s has no finding without a timer',
    (defect) => {
      expect(diagnose(defect, [retryAt(1000, 1, 500), client.attempt(2000, 2)], 2000)).toBeUndefined();
    },
  );

  test.each([
    [1500, '4.500 s, before'],
    [1000, '5.000 s, after'],
    [500, '5.500 s, after'],
  ])('a retry with a delay of %d ms was set at %s close()', (delay, order) => {
    expect(diagnose('attempt-after-close', retryAt(6000, 1, delay), 5000, 6000)).toEqual({
      diagnosis: {
        rule: 'retry-after-close',
        cause: 'close() does not stop the retries.',
        evidence: `The client set the timer of app.mjs:1 at ${order} close() was called. It fired, and began an attempt.`,
        fix: 'Let close() clear the timer of the next attempt, and set a flag that keeps a new one from being set.',
      },
      events: [`timer-set at ${6000 - delay}`, 'connect at 6000'],
      call: { site: 1 },
    });
  });

  test.each([
    ['the handler, if the timer is only a bound destroy()', undefined, CALL_SITES.connect],
    ['the timer, if it runs the program’s code', 2, 1],
  ])('an attempt after a timer has ended the socket blames %s', (_, destroySite, site) => {
    const events = [
      client.connect(0),
      client.setTimeout(5000, 1, 30_000, { site: 1 }),
      client.fire(35_000, 1),
      client.destroy(35_000, { site: destroySite, inTimer: 1 }),
      client.closed(35_000),
      client.callConnect(35_000),
      client.attempt(35_000, 2),
    ];
    expect(diagnose('attempt-after-close', events, 5000, 35_000)).toMatchObject({
      diagnosis: { rule: 'retry-after-close' },
      call: { site },
    });
  });
});

describe('duplicate connections', () => {
  const first = retryAt(2000, 1, 500, 1);
  const second = retryAt(2100, 2, 600, 2);

  test('name the last two attempts, and the timer of the second', () => {
    const events = [client.attempt(0, 3), client.attempt(100, 4), first, second, client.attempt(2101, 5)];
    expect(diagnose('duplicate-connection', events, 2100)).toEqual({
      diagnosis: expect.objectContaining({
        rule: 'duplicate-retry',
        evidence:
          'The client began connection #1 at 2.000 s, from the timer of app.mjs:1, and connection #2 at 2.100 s, from the timer of app.mjs:2. It closed neither.',
      }),
      events: ['timer-set at 1500', 'timer-set at 1500', 'connect at 2000', 'connect at 2100'],
      call: { site: 2 },
    });
  });

  test('name the timer of the first attempt if the second has none', () => {
    expect(diagnose('duplicate-connection', [first, client.attempt(2100, 2)], 2100).call).toEqual({
      site: 1,
    });
  });

  test('name no line without a timer', () => {
    const finding = diagnose('duplicate-connection', [client.attempt(2000), client.attempt(2100, 2)], 2100);
    expect(finding.diagnosis.evidence).toBe(
      'The client began connection #1 at 2.000 s, and connection #2 at 2.100 s. It closed neither.',
    );
    expect(finding.call).toEqual({});
  });

  test.each([
    ['the first was closed', client.closed(2050)],
    ['the first was given up', client.down(2050)],
    ['the second was closed later', client.closed(3000, 2)],
  ])('have no finding if %s', (_, ending) => {
    expect(diagnose('duplicate-connection', [first, second, ending], 2100)).toBeUndefined();
  });
});

describe('open sockets', () => {
  const givenUp = [...client.connect(0), client.down(3000)];

  test('one that was never closed has the line of down()', () => {
    expect(diagnose('open-socket', givenUp, 3000)).toEqual({
      diagnosis: expect.objectContaining({
        rule: 'socket-left-open',
        evidence: 'The client gave connection #1 up at 3.000 s, and never closed it.',
      }),
      events: ['down at 3000'],
      call: { site: CALL_SITES.down },
    });
  });

  test('one that was ended without an answer has the line of end()', () => {
    expect(diagnose('open-socket', [givenUp, client.end(3100)], 3000)).toEqual({
      diagnosis: expect.objectContaining({
        rule: 'graceful-close',
        evidence:
          'The client gave connection #1 up at 3.000 s, and began to close it at 3.100 s. The peer never answered.',
      }),
      events: ['down at 3000', 'end-called at 3100'],
      call: { site: CALL_SITES.end },
    });
  });

  test.each([
    ['left open while another was ended', [givenUp, client.end(3000, { connection: 2 })], 'socket-left-open'],
    ['never given up', [client.connect(0)], undefined],
    ['given up at other times', [client.down(2999), client.down(3001)], undefined],
  ])('one that was %s', (_, events, rule) => {
    expect(diagnose('open-socket', events, 3000)?.diagnosis.rule).toBe(rule);
  });
});

describe('growing timers', () => {
  const setIntervals = (sites: (number | 'unknown')[]): TrialEvent[] =>
    sites.map((site, i) => client.setInterval(1000 * i, i, 60_000, { site }));

  test.each(['growing-timers', 'growing-traffic'] as const)('three of one line explain %s', (defect) => {
    expect(diagnose(defect, setIntervals([1, 2, 2, 2, 3]), 0, 9000)).toEqual({
      diagnosis: {
        rule: 'leaked-timer',
        cause: 'Each connection leaves a timer behind.',
        evidence: 'When the trial ended, timers of app.mjs:2 from many connections were still pending.',
        fix: 'Clear the timer when its connection closes.',
      },
      events: ['timer-set at 3000'],
      call: { site: 2 },
      otherCalls: [],
    });
  });

  test('names every line that leaks', () => {
    const finding = diagnose('growing-timers', setIntervals([1, 1, 1, 2, 2, 2, 2]), 0, 9000);
    expect(finding).toMatchObject({
      call: { site: 2 },
      otherCalls: [{ site: 1 }],
      events: ['timer-set at 6000', 'timer-set at 2000'],
    });
    expect(finding.diagnosis.evidence).toContain('timers of app.mjs:2 and of app.mjs:1 from');
  });

  test.each<[string, LiteralEvents, number]>([
    [
      'were set together at the start',
      [7, 8, 9].map((timer) => client.setInterval(0, timer, 60_000, { site: 1 })),
      0,
    ],
    [
      'may belong to two open connections',
      [
        client.open(0),
        client.open(0, 2),
        [7, 8, 9].map((timer) => client.setInterval(timer, timer, 60_000, { site: 1 })),
      ],
      0,
    ],
    [
      'outnumber the one connection that is left',
      [
        client.open(0),
        client.open(0, 2),
        client.closed(1, 2),
        [7, 8, 9].map((timer) => client.setInterval(timer, timer, 60_000, { site: 1 })),
      ],
      1,
    ],
  ])('counts three more timers that %s', (_, events, count) => {
    expect(
      diagnose('growing-timers', [setIntervals([2, 2, 2, 2]), ...events], 0, 9000).otherCalls,
    ).toHaveLength(count);
  });

  test.each([
    [180_000, 1],
    [180_001, 2],
  ])('beside timeouts of %i ms, which the rule exempts if they are long, blames line %i', (delay, site) => {
    const timeouts = [6, 7, 8, 9].map((timer) => client.setTimeout(timer, timer, delay, { site: 1 }));
    expect(diagnose('growing-timers', [setIntervals([2, 2, 2]), timeouts], 0, 9000).call).toEqual({ site });
  });

  test('a flood of timers is blamed on the line with the most, if it has several', () => {
    expect(diagnose('timer-flood', setIntervals([1, 2, 2, 2]), 0, 9000)).toMatchObject({
      diagnosis: { rule: 'multiplying-timers' },
      call: { site: 2 },
    });
    expect(diagnose('timer-flood', setIntervals([1, 1, 2, 2]), 0, 9000)).toBeUndefined();
  });

  test('the exit at the end of the trial does not hide a leak', () => {
    const events = [setIntervals([2, 2, 2]), client.exit(9000)];
    expect(diagnose('growing-timers', events, 0, 9000).diagnosis.rule).toBe('leaked-timer');
  });

  test.each<Case>([
    ['two of each line', setIntervals([1, 1, 2, 2])],
    ['three of which one was cleared', [setIntervals([2, 2, 2]), client.clear(5000, 0)]],
    ['three of unknown lines', setIntervals(['unknown', 'unknown', 'unknown'])],
  ])('%s are no leak', (_, events) => {
    expect(diagnose('growing-timers', events, 0, 9000)).toBeUndefined();
  });
});

describe('high traffic', () => {
  test('has the line of the timer that sent most, and no diagnosis', () => {
    const events = [
      client.setInterval(0, 1, 1000),
      client.setInterval(900, 2, 200),
      client.fireAndSend(1000, 1),
      client.fireAndSend(1100, 2),
      client.fireAndSend(1300, 2),
      client.send(1400),
    ];
    expect(diagnose('high-traffic', events, 0)).toEqual({ events: ['timer-set at 900'], call: { site: 2 } });
  });

  test('has no finding if no timer sent', () => {
    expect(diagnose('high-traffic', [client.send(1000)], 0)).toBeUndefined();
  });
});

describe('a process that outlives close() at 5 s', () => {
  const diagnoseAlive = (events: LiteralEvents, node?: string): ReadableFinding | undefined =>
    diagnose('alive-after-close', events, 5000, 6000, node);
  const closed = [...client.connect(0), client.closed(5000)];

  describe('with a socket', () => {
    test('that it never closed has the line of up()', () => {
      expect(diagnoseAlive([client.connect(0)])).toEqual({
        diagnosis: {
          rule: 'socket-after-close',
          cause: 'close() leaves a socket open.',
          evidence:
            'The client opened connection #1 at 0.000 s, before close() was called, and never closed it.',
          fix: 'Let close() end every socket, also one whose handshake is under way.',
        },
        events: ['connect at 0'],
        call: { site: CALL_SITES.up, isReport: true },
      });
    });

    test('that never came up has no line', () => {
      const finding = diagnoseAlive([closed, client.attempt(5500, 2)]);
      expect(finding.diagnosis.evidence).toContain('connection #2 at 5.500 s, after close() was called');
      expect(finding.call.site).toBeUndefined();
    });

    test.each([
      ['before', 4000, 'socket-after-close', CALL_SITES.connect],
      ['after', 5500, 'retry-after-close', 1],
    ])('that a timer opened %s close() is %s', (_, at, rule, site) => {
      const finding = diagnoseAlive([client.callConnect(at), ...retryAt(at, 1, 500)]);
      expect(finding).toMatchObject({ diagnosis: { rule }, call: { site } });
    });

    test('that it began to close waits for the peer', () => {
      expect(diagnoseAlive([client.connect(0), client.end(5000)])).toEqual({
        diagnosis: expect.objectContaining({
          rule: 'graceful-close',
          evidence: 'The client began to close connection #1 at 5.000 s. The peer never answered.',
        }),
        events: ['end-called at 5000'],
        call: { site: CALL_SITES.end },
      });
    });

    test('that a server accepted is blamed for it', () => {
      expect(diagnoseAlive([server.connect(0)], 'server').events).toEqual(['open at 0']);
    });

    test('that it opened after a restart is blamed for it', () => {
      const restarts = [client.start(0), client.start(1000), client.exit(1500), client.start(2000)];
      const events = [restarts, client.connect(2000), client.start(9000)];
      expect(diagnoseAlive(events).diagnosis.rule).toBe('socket-after-close');
    });

    test.each<Case>([
      ['that closed', [closed]],
      ['of an earlier process', [client.start(0), client.connect(0), client.start(2000)]],
      ['that did not keep it from exiting', [client.connect(0), client.exit(8000)]],
    ])('%s has no finding', (_, events) => {
      expect(diagnoseAlive(events)).toBeUndefined();
    });
  });

  describe('as a server that still listens', () => {
    const listens = { kind: 'listen-called', node: 'server', at: 0, site: 7 } as const;

    test('has the line of listen()', () => {
      expect(diagnoseAlive([listens, client.attempt(5200), server.open(5200)], 'server')).toEqual({
        diagnosis: {
          rule: 'listener-after-close',
          cause: 'close() does not stop the server from listening.',
          evidence: 'The server accepted connection #1 at 5.200 s, after close() was called.',
          fix: 'Let close() close the listener, and then the open connections.',
        },
        events: ['open at 5200'],
        call: { site: 7, skipsTransport: true },
      });
    });

    test.each([
      ['the attempt began before close()', [client.attempt(5000), server.open(5200)], 'server'],
      ['it is the client that lives on', [client.attempt(5200), server.open(5200)], 'client'],
    ])('is not blamed for that if %s', (_, events, node) => {
      expect(diagnoseAlive([listens, events], node).diagnosis.rule).toBe('socket-after-close');
    });
  });

  describe('with an interval', () => {
    const interval = client.setInterval(0, 1, 1000);
    const serverInterval = server.setInterval(0, 1, 1000);

    test('and nothing else forgot to clear it', () => {
      expect(diagnoseAlive([closed, interval])).toEqual({
        diagnosis: {
          rule: 'timer-after-close',
          cause: 'A timer outlived close().',
          evidence:
            'The client never cleared the timer of app.mjs:1, which repeats every 1 s. It had no socket left.',
          fix: 'Let close() clear this timer, and do not set it afterwards.',
        },
        events: ['timer-set at 0'],
        call: { site: 1 },
        otherCalls: [],
      });
    });

    test('and another one forgot both', () => {
      const finding = diagnoseAlive([
        interval,
        client.setInterval(0, 2, 500),
        client.setInterval(0, 3, 500, { site: 1 }),
      ]);
      expect(finding).toMatchObject({
        call: { site: 1 },
        otherCalls: [{ site: 2 }],
        events: ['timer-set at 0', 'timer-set at 0'],
      });
      expect(finding.diagnosis.evidence).toContain(
        'every 1 s. It did not clear the timer of app.mjs:2 either. It had',
      );
    });

    test('is not blamed for one after unref()', () => {
      const finding = diagnoseAlive([interval, client.unref(0, 1), client.setInterval(0, 2, 500)]);
      expect(finding).toMatchObject({ call: { site: 2 }, otherCalls: [] });
    });

    test.each([
      [
        'it has set the only other timer',
        [interval, client.setTimeout(6000, 2, 500, { inTimer: 1 })],
        'client',
      ],
      [
        'the other timer was cleared',
        [interval, client.setTimeout(0, 2, 9000), client.clear(7000, 2)],
        'client',
      ],
      ['another timer is pending', [interval, client.setTimeout(0, 2, 9000)], 'client'],
      ['ref() has undone unref()', [interval, client.unref(0, 1), client.unref(1, 1, true)], 'client'],
      ['only an earlier process exited', [client.exit(-1000), interval], 'client'],
      [
        'a server refuses connections',
        [serverInterval, client.socketError(5000, 'ECONNRESET'), client.socketError(5000, 'ECONNREFUSED', 2)],
        'server',
      ],
    ])('is blamed for it if %s', (_, events, node) => {
      expect(diagnoseAlive(events, node).diagnosis.rule).toBe('timer-after-close');
    });

    test.each([
      ['a server may still be listening', [serverInterval, client.socketError(5000, 'ECONNRESET')], 'server'],
      [
        'a server refused only before close()',
        [serverInterval, client.socketError(4999, 'ECONNREFUSED')],
        'server',
      ],
      [
        'it exited before the interval fired again',
        [interval, client.fire(5000, 1), client.exit(6001)],
        'client',
      ],
    ])('has its line, but no diagnosis, if %s', (_, events, node) => {
      expect(diagnoseAlive(events, node)).toEqual({ events: ['timer-set at 0'], call: { site: 1 } });
    });

    test.each<Case>([
      ['it keeps no process alive', [interval, client.unref(0, 1)]],
      ['it belongs to the next process', [client.exit(7000), client.setInterval(8000, 1, 1000)]],
      ['it was cleared', [interval, client.clear(5000, 1)]],
    ])('has no finding if %s', (_, events) => {
      expect(diagnoseAlive(events)).toBeUndefined();
    });
  });

  describe('and is killed after a grace period of 10 s', () => {
    const closeAt = (from: number, grace: number, node = 'client') =>
      ({ effect: { kind: 'down', node, grace, callsClose: true }, from }) as const;
    const faults = [
      closeAt(0, 100),
      closeAt(5000, 10_000),
      closeAt(5000, 100, 'server'),
      closeAt(20_000, 100),
    ];
    const diagnoseUntilExit = (events: LiteralEvents, exitAt = 15_000): ReadableFinding | undefined =>
      diagnose('alive-after-close', [...events, client.exit(exitAt)], 5000, 6000, 'client', { faults });
    const interval = [client.setInterval(0, 1, 7000), client.fire(7000, 1), client.fire(14_000, 1)];

    test('does not blame the timer that happened to fire last', () => {
      const events = [closed, ...interval, client.unref(0, 1), client.setInterval(0, 2, 60_000)];
      expect(diagnoseUntilExit(events).call).toEqual({ site: 2 });
    });

    test('forgot its only interval', () => {
      expect(diagnoseUntilExit([closed, ...interval]).diagnosis.evidence).toContain(
        'never cleared the timer of app.mjs:1',
      );
    });

    test('left a socket open that only the kill closed', () => {
      const events = [client.connect(0), ...interval, client.closed(15_000)];
      expect(diagnoseUntilExit(events).diagnosis.rule).toBe('socket-after-close');
    });

    test('waited for a timer if it exits just in time', () => {
      const events = [closed, client.setTimeout(4999, 1, 10_000), client.fire(14_999, 1)];
      expect(diagnoseUntilExit(events, 14_999).diagnosis.evidence).toContain('could exit only when');
    });
  });

  describe('with a timeout', () => {
    const timeout = client.setTimeout(4000, 2, 4000);

    test('exited when the last one had fired', () => {
      const earlier = [
        client.setTimeout(4000, 1, 1500),
        client.setTimeout(4000, 3, 2500),
        client.fire(5500, 1),
        client.fire(6500, 3),
      ];
      const events = [client.exit(-1000), closed, earlier, timeout, client.fire(8000, 2), client.exit(8000)];
      expect(diagnoseAlive(events)).toEqual({
        diagnosis: expect.objectContaining({
          rule: 'timer-after-close',
          evidence: 'The client could exit only when the timer of app.mjs:2 had fired, 3 s after close().',
        }),
        events: ['timer-set at 4000', 'timer-fired at 8000'],
        call: { site: 2 },
      });
    });

    test('is kept alive by one that is still pending', () => {
      expect(diagnoseAlive([closed, timeout])).toMatchObject({
        diagnosis: { rule: 'timer-after-close', evidence: expect.stringContaining('waits for 4 s') },
        call: { site: 2 },
      });
    });

    test.each<Case>([
      ['that keeps no process alive', [timeout, client.unref(4000, 2)]],
      ['that fired without an exit', [timeout, client.fire(8000, 2)]],
      ['that fired before close()', [client.setTimeout(0, 1, 4000), client.fire(4000, 1), client.exit(8000)]],
    ])('%s has no finding', (_, events) => {
      expect(diagnoseAlive([closed, ...events])).toBeUndefined();
    });
  });
});
