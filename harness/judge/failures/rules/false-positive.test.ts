import { describe, expect, test } from 'vitest';
import {
  buildRuleContext,
  CALL_SITES,
  type LiteralEvents,
  type LiteralLogOptions,
  LiteralNode,
  type ReadableFinding,
  stallDuring,
  stepWallClockAt,
  throttleDuring,
  toReadableFinding,
} from '../../../dev/testing/literal-event-logs.ts';
import { diagnoseLostConnection } from './false-positive.ts';

type Case = [name: string, events: LiteralEvents, options?: LiteralLogOptions];

const client = new LiteralNode('client', 'server');
const server = new LiteralNode('server', 'client');
const serverToClient2 = new LiteralNode('server', 'client2');
const LIVE = { mode: 'live' } as const;

/** The client reports at 5 s that it has lost the connection. */
function diagnose(
  events: LiteralEvents,
  options?: LiteralLogOptions,
  connection = 1,
): ReadableFinding | undefined {
  const lost = { node: 'client', peer: 'server', connection, at: 5000 };
  return toReadableFinding(diagnoseLostConnection(buildRuleContext(events, options), lost));
}

const deadline = client.setTimeout(3000, 1, 2000);
const check = client.setInterval(4000, 1, 1000);
const drop = client.fireAndDestroy(5000, 1);

describe('without a diagnosis', () => {
  test('a deadline that passed in silence gives its line', () => {
    expect(diagnose([client.connect(0), deadline, drop])).toEqual({
      events: ['timer-fired at 5000', 'destroy-called at 5000'],
      call: { site: 1 },
    });
  });

  test('a call outside a timer gives its own line', () => {
    expect(diagnose([client.end(2001), client.destroy(5000)])).toEqual({
      events: ['end-called at 2001'],
      call: { site: CALL_SITES.end },
    });
  });

  test.each<Case>([
    ['only the kernel closed the socket', [client.closed(5000)]],
    ['another connection was closed', [client.destroy(5000, { connection: 2 })]],
    ['the call is as old as the interval plus the timeout', [client.end(2000)]],
    ['the call follows the report', [client.destroy(5001)]],
  ])('there is no finding if %s', (_, events) => {
    expect(diagnose(events)).toBeUndefined();
  });
});

describe('if the server began to close before the client', () => {
  const serverEnd = server.end(4900);

  test.each<Case>([
    ['it had read nothing since', [deadline, serverEnd, drop]],
    ['it had read only before', [deadline, client.read(2000), serverEnd, drop]],
    ['it read only afterwards', [deadline, serverEnd, drop, client.read(5000)]],
    ['it had read only another connection', [deadline, serverEnd, client.read(4950, 2), drop]],
    ['the close had only reached its kernel', [deadline, serverEnd, client.receive(4950), drop]],
    ['only the server had read', [deadline, serverEnd, server.read(4950), drop]],
  ])('the timer of the client is blamed if %s', (_, events) => {
    expect(diagnose(events).call).toEqual({ site: 1 });
  });

  test.each([
    ['the client had read the close', [deadline, serverEnd, client.read(4950), drop], CALL_SITES.end],
    ['the client closed outside a timer', [serverEnd, client.destroy(5000)], CALL_SITES.end],
    ['the client made no call', [serverEnd], CALL_SITES.end],
    ['it destroyed its socket', [deadline, server.destroy(4900), drop], CALL_SITES.destroy],
    ['it called down(), which has no line', [deadline, server.down(4900), drop], undefined],
  ])('the server is blamed if %s', (_, events, site) => {
    expect(diagnose(events).call).toEqual({ site });
  });
});

describe('closed-with-other-peer', () => {
  const otherEnded = serverToClient2.closed(5000, 2);
  const onOtherInput = server.destroy(5000, { onInput: 2 });
  const sharedDeadline = [server.setTimeout(0, 1, 2000), server.refresh(1000, 1)];
  const refreshOnInput = (onInput: number) => server.refresh(3000, 1, { onInput });
  const serverDrop = server.fireAndDestroy(5000, 1);

  test('names both connections and the call', () => {
    expect(diagnose([otherEnded, onOtherInput])).toEqual({
      diagnosis: {
        rule: 'closed-with-other-peer',
        cause: 'The end of one client’s connection closed that of another.',
        evidence:
          'When connection #2 to client2 ended at 5.000 s, the server also closed connection #1 to client.',
        fix: 'Keep the state of each connection apart, and close only the one that has ended.',
      },
      events: ['closed at 5000', 'destroy-called at 5000'],
      call: { site: CALL_SITES.destroy },
    });
  });

  test.each<Case>([
    [
      'the server destroyed the other socket',
      [serverToClient2.destroy(5000, { connection: 2 }), server.end(5000, { onInput: 2 })],
    ],
    [
      'the deadline of the other connection closed both',
      [sharedDeadline, refreshOnInput(2), otherEnded, serverDrop],
    ],
  ])('is diagnosed if %s', (_, events) => {
    expect(diagnose(events).diagnosis.rule).toBe('closed-with-other-peer');
  });

  test.each<Case>([
    ['the other connection ended earlier', [serverToClient2.closed(4999, 2), onOtherInput]],
    ['the other connection ended after the call', [onOtherInput, otherEnded]],
    ['both connections are of one client', [server.closed(5000, 2), onOtherInput]],
    ['the peer of the other connection is not known', [{ ...otherEnded, peer: undefined }, onOtherInput]],
    ['the peer of this connection is not known', [otherEnded, { ...onOtherInput, peer: undefined }]],
    ['the own input of the connection led to the call', [otherEnded, server.destroy(5000, { onInput: 1 })]],
    ['nothing is known to have led to the call', [otherEnded, server.destroy(5000)]],
    ['no input restarts the timer that closed', [sharedDeadline, otherEnded, serverDrop]],
    [
      'the input of both connections restarts the timer that closed',
      [sharedDeadline, refreshOnInput(1), refreshOnInput(2), otherEnded, serverDrop],
    ],
  ])('is not diagnosed if %s', (_, events) => {
    expect(diagnose(events).diagnosis).toBeUndefined();
  });
});

test('timer-overflow names the delay that the program asked for', () => {
  expect(diagnose([client.setOverflowingTimeout(4999, 1), drop])).toEqual({
    diagnosis: {
      rule: 'timer-overflow',
      cause: 'A timer overflowed.',
      evidence:
        'The program asked the timer of app.mjs:1 for 2147483648 ms. A timer accepts at most 2147483647 ms, so it fired after 1 ms.',
      fix: 'Limit the delay to 2 ** 31 - 1, or set no timer if there is to be no timeout.',
    },
    events: ['timer-set at 4999', 'timer-fired at 5000', 'destroy-called at 5000'],
    call: { site: 1 },
  });
});

describe('wall-clock', () => {
  const stepAt = (at: number, by = 60_000): LiteralLogOptions => ({ faults: [stepWallClockAt(at, by)] });
  const checksClock = [check, drop, client.readClock(5000, { inTimer: 1 })];
  const setFromClock = (delay: number): LiteralEvents => [
    client.readClock(5000 - delay),
    client.setTimeout(5000 - delay, 1, delay),
    drop,
  ];

  test('names the step and the line that read the clock', () => {
    expect(diagnose(checksClock, stepAt(4500))).toEqual({
      diagnosis: {
        rule: 'wall-clock',
        cause: 'The silence is measured with the wall clock.',
        evidence:
          'The wall clock of the client stepped forward by 60 s at 4.500 s. At 5.000 s, the program read it, and then the timer of app.mjs:1 closed the connection.',
        fix: 'Measure with performance.now(), or use a timer as the deadline.',
      },
      events: [
        'fault-began at 4500',
        'wall-clock-read at 5000',
        'timer-fired at 5000',
        'destroy-called at 5000',
      ],
      call: { site: CALL_SITES.clock },
    });
  });

  test.each<Case>([
    ['the step is as old as the interval plus the timeout', checksClock, stepAt(2000)],
    ['the step comes as the timer fires', checksClock, stepAt(5000)],
    ['a replay without the step passes', checksClock, { ...stepAt(4500), needs: { clockSteps: true } }],
    ['a short delay was computed from the clock', setFromClock(499), stepAt(4000)],
  ])('is diagnosed if %s', (_, events, options) => {
    expect(diagnose(events, options).diagnosis.rule).toBe('wall-clock');
  });

  test.each<Case>([
    ['the step is older', checksClock, stepAt(1999)],
    ['the step comes later', checksClock, stepAt(5001)],
    ['the clock stepped back', checksClock, stepAt(4500, -60_000)],
    ['a replay without the step fails too', checksClock, { ...stepAt(4500), needs: { clockSteps: false } }],
    ['another callback read the clock', [check, drop, client.readClock(5000)], stepAt(4500)],
    ['the delay is a quarter of the timeout', setFromClock(500), stepAt(4000)],
    [
      'the clock was read when a short interval was set',
      [client.readClock(4900), client.setInterval(4900, 1, 100), drop],
      stepAt(4000),
    ],
  ])('is not diagnosed if %s', (_, events, options) => {
    expect(diagnose(events, options).diagnosis?.rule).not.toBe('wall-clock');
  });
});

describe('a timer from the opening of connection 3, which replaces it although data arrives', () => {
  const connectAndLose = (at: number, connection: number, hasTimer: boolean): LiteralEvents => [
    client.attempt(at, connection),
    hasTimer ? [client.setTimeout(at, connection + 1, 2000, { site: 1 })] : [],
    client.closed(at + 100, connection),
  ];
  const replaceThird = [
    client.attempt(3000, 3),
    client.open(3010, 3),
    client.receive(4000, 3),
    ...client.fireAndDestroy(5000, 1, 3),
    client.attempt(5000, 4),
  ];

  test.each([
    ['is a time limit if every attempt has one', true, true, 'input-ignored'],
    ['is a retry if an earlier retry had none', false, false, 'duplicate-retry'],
    ['can be either if only the first attempt had none', false, true, undefined],
  ])('%s', (_, ofFirst, ofSecond, rule) => {
    const earlier = [...connectAndLose(0, 1, ofFirst), ...connectAndLose(1000, 2, ofSecond)];
    const { diagnosis, call } = diagnose([...earlier, deadline, replaceThird], {}, 3);
    expect([diagnosis?.rule, call.site]).toEqual([rule, 1]);
  });

  test('is a retry if it was set before the attempt began', () => {
    const events = [...connectAndLose(0, 1, false), client.setTimeout(2500, 1, 2500), replaceThird];
    expect(diagnose(events, {}, 3).diagnosis.rule).toBe('duplicate-retry');
  });
});

describe('duplicate-retry', () => {
  const firstEnded = client.closed(3000);
  const replaceSecond = [...client.fireAndDestroy(5000, 1, 2), client.attempt(5000, 3)];

  test('names the timer that replaced a connection which had already come up', () => {
    expect(diagnose([firstEnded, deadline, client.connect(4000, 2), replaceSecond], {}, 2)).toEqual({
      diagnosis: {
        rule: 'duplicate-retry',
        cause: 'One lost connection led to two attempts to connect.',
        evidence:
          'When connection #1 ended at 3.000 s, the client set the timer of app.mjs:1. It connected again at 5.000 s, and closed connection #2, which had already replaced the lost one.',
        fix: 'Retry from one event only, such as close, or keep a single timer for the next attempt.',
      },
      events: [
        'closed at 3000',
        'timer-set at 3000',
        'timer-fired at 5000',
        'destroy-called at 5000',
        'connect at 5000',
      ],
      call: { site: 1 },
    });
  });

  test.each<Case>([
    ['the timer does not connect', [firstEnded, deadline, client.fireAndDestroy(5000, 1, 2)]],
    ['the timer was set after the loss', [client.closed(2999), deadline, replaceSecond]],
    ['the timer was set when the same connection ended', [client.closed(3000, 2), deadline, replaceSecond]],
    ['the timer repeats', [firstEnded, client.setInterval(3000, 1, 2000), replaceSecond]],
  ])('is not diagnosed if %s', (_, events) => {
    expect(diagnose(events, {}, 2).diagnosis).toBeUndefined();
  });
});

describe('stale-timer', () => {
  const first = [...client.connect(0), client.closed(3500)];
  const second = client.connect(4000, 2);
  const dropSecond = client.fireAndDestroy(5000, 1, 2);
  const oldInterval = [client.setInterval(1000, 1, 2000), client.fire(3000, 1)];
  /** Each timer of line 1 sets the next. */
  const oldChain = [
    client.setTimeout(3000, 5, 1200, { site: 1 }),
    client.fire(4200, 5),
    client.setTimeout(4200, 6, 400, { site: 1, inTimer: 5 }),
    client.fire(4600, 6),
    client.setTimeout(4600, 1, 400, { inTimer: 6 }),
  ];
  const setAgainAt = (at: number, site = 1) => client.setInterval(at, 2, 2000, { site });

  test('an old timer that only sets a timer of another line is not blamed', () => {
    const unrelated = [
      client.setTimeout(3000, 5, 1500),
      client.fire(4500, 5),
      client.setTimeout(4500, 6, 9000, { inTimer: 5 }),
    ];
    const events = [first, second, client.setTimeout(4000, 1, 1000), unrelated, dropSecond];
    expect(diagnose(events, {}, 2)).toEqual({
      events: ['timer-fired at 5000', 'destroy-called at 5000'],
      call: { site: 1 },
    });
  });

  test('names the connection that set the timer and the one that it closed', () => {
    expect(diagnose([first, deadline, second, dropSecond], {}, 2)).toEqual({
      diagnosis: {
        rule: 'stale-timer',
        cause: 'A timer outlived its connection.',
        evidence:
          'The client set the timer of app.mjs:1 at 3.000 s, on connection #1. It fired at 5.000 s, and closed connection #2.',
        fix: 'Clear the timer when its connection closes.',
      },
      events: ['timer-set at 3000', 'closed at 3500', 'timer-fired at 5000', 'destroy-called at 5000'],
      call: { site: 1 },
    });
  });

  test.each([
    [
      'a refreshed timer',
      [client.setTimeout(2000, 1, 2000), client.refresh(3000, 1)],
      'timer-refreshed at 3000',
    ],
    ['an interval that each connection sets', [oldInterval, setAgainAt(4000)], 'timer-set at 1000'],
    ['a chain of timers that each connection starts', [oldChain, setAgainAt(4000)], 'timer-set at 3000'],
    [
      'an interval that a timer of another line has set',
      [
        client.setTimeout(0, 3, 1000),
        client.fire(1000, 3),
        client.setInterval(1000, 1, 4000, { inTimer: 3 }),
        setAgainAt(4000),
      ],
      'timer-set at 1000',
    ],
  ])('dates %s', (_, timers, armed) => {
    const finding = diagnose([first, second, ...timers, dropSecond], {}, 2);
    expect(finding.diagnosis.rule).toBe('stale-timer');
    expect(finding.events[0]).toBe(armed);
  });

  test.each<Case>([
    [
      'the timer was set with the first attempt',
      [client.attempt(3000), deadline, client.closed(3500), second, dropSecond],
    ],
    [
      'the timer was set as the first connection ended',
      [client.connect(0), client.closed(3000), deadline, second, dropSecond],
    ],
    [
      'the first connection opened only after the timer was set',
      [client.attempt(2900), deadline, client.open(3100), client.closed(3500), second, dropSecond],
    ],
    [
      'the timer is of the server',
      [
        server.connect(0),
        server.setTimeout(3000, 1, 2000),
        server.closed(3500),
        server.connect(4000, 2),
        server.fireAndDestroy(5000, 1, 2),
      ],
    ],
  ])('is diagnosed if %s', (_, events) => {
    expect(diagnose(events, {}, 2).diagnosis.rule).toBe('stale-timer');
  });

  test.each<Case>([
    [
      'the timer was set with the second attempt',
      [first, client.attempt(3000, 2), deadline, client.open(3100, 2), dropSecond],
    ],
    [
      'the first connection had ended before',
      [client.connect(0), client.closed(2999), deadline, second, dropSecond],
    ],
    [
      'the first connection is still open',
      [client.connect(0), deadline, second, dropSecond, client.closed(5000, 2)],
    ],
    [
      'the timer is older than both connections',
      [deadline, client.connect(3001), client.closed(3500), second, dropSecond],
    ],
    [
      'the log lacks the start of the first connection',
      [client.connect(0, 3), deadline, client.closed(3500), second, dropSecond],
    ],
    ['one interval serves all connections', [first, oldInterval, second, dropSecond]],
    ['one chain of timers serves all connections', [first, oldChain, second, dropSecond]],
    [
      'the second connection sets an interval on another line',
      [first, oldInterval, second, setAgainAt(4000, 2), dropSecond],
    ],
    [
      'the line ran again only before the second connection',
      [first, oldInterval, setAgainAt(3999), second, dropSecond],
    ],
    [
      'the connection that ended was to another client',
      [
        serverToClient2.connect(0),
        server.setTimeout(3000, 1, 2000),
        serverToClient2.closed(3500),
        server.connect(4000, 2),
        server.fireAndDestroy(5000, 1, 2),
      ],
    ],
  ])('is not diagnosed if %s', (_, events) => {
    expect(diagnose(events, {}, 2).diagnosis).toBeUndefined();
  });
});

describe('timer-before-input', () => {
  const stallUntil = (until: number, node?: string): LiteralLogOptions => ({
    faults: [stallDuring(3500, until, node)],
  });
  const waiting = client.receive(4000);
  const unread = [deadline, waiting, drop];

  test('names the data that waited during the stall', () => {
    expect(diagnose(unread, stallUntil(5000))).toEqual({
      diagnosis: {
        rule: 'timer-before-input',
        cause: 'After a stall, a timer ran before the waiting input was read.',
        evidence:
          'Data reached the client at 4.000 s, while it was stalled. Late timers run before sockets are read, so the timer of app.mjs:1 closed the connection with that data unread.',
        fix: 'When the timer fires, wait with setImmediate(), and give up only if nothing has arrived by then.',
      },
      events: ['fault-began at 3500', 'delivered at 4000', 'timer-fired at 5000', 'destroy-called at 5000'],
      call: { site: 1 },
    });
  });

  test.each<Case>([
    ['the timer fired 100 ms after the stall', unread, stallUntil(4900)],
    [
      'the timer was overdue, and the stall ended late',
      [client.setTimeout(3000, 1, 1500), waiting, drop],
      stallUntil(4700),
    ],
    [
      'the timer was overdue, and the end of the stall was logged late',
      [client.setTimeout(3000, 1, 1500), waiting, drop],
      { ...LIVE, ...stallUntil(5113) },
    ],
    ['the data was read just after the call', [...unread, client.read(5000)], stallUntil(5000)],
    ['only another connection was read', [client.read(5000, 2), ...unread], stallUntil(5000)],
    ['another stall follows at once', unread, { faults: [stallDuring(3500, 5000), stallDuring(5000, 5050)] }],
    ['only older data was read', [client.read(3400), ...unread], stallUntil(5000)],
  ])('is diagnosed if %s', (_, events, options) => {
    expect(diagnose(events, options).diagnosis.rule).toBe('timer-before-input');
  });

  test.each<Case>([
    ['the timer fired 101 ms after the stall', unread, stallUntil(4899)],
    ['the server was stalled', unread, stallUntil(5000, 'server')],
    ['the stall began as the timer fired', unread, { faults: [stallDuring(5000, 5050)] }],
    ['the data was read just before the call', [client.read(5000), ...unread], stallUntil(5000)],
    ['the data arrived before the stall', [deadline, client.receive(3400), drop], stallUntil(5000)],
    ['the data is of another connection', [deadline, client.receive(4000, 2), drop], stallUntil(5000)],
  ])('is not diagnosed if %s', (_, events, options) => {
    expect(diagnose(events, options).diagnosis?.rule).not.toBe('timer-before-input');
  });
});

describe('overwritten-timer', () => {
  const later = client.setTimeout(4000, 2, 2000, { site: 1 });
  const cleared = client.clear(4100, 2, { onInput: 1 });

  test('names both timers and the input that cleared the later one', () => {
    expect(diagnose([deadline, later, cleared, drop])).toEqual({
      diagnosis: {
        rule: 'overwritten-timer',
        cause: 'A timer was replaced without being cleared.',
        evidence:
          'The client set the timer of app.mjs:1 at 3.000 s, and another one on that line while it was pending. Incoming data cleared only the later one.',
        fix: 'Set the deadline only if none is pending. Replacing it with each ping would postpone it for ever.',
      },
      events: [
        'timer-set at 3000',
        'timer-set at 4000',
        'timer-cleared at 4100',
        'timer-fired at 5000',
        'destroy-called at 5000',
      ],
      call: { site: 1 },
    });
  });

  test.each<Case>([
    ['the other timer is of another line', [deadline, client.setTimeout(4000, 2, 2000), cleared, drop]],
    ['the other timer is older', [client.setTimeout(2500, 2, 2000, { site: 1 }), deadline, cleared, drop]],
    [
      'input only refreshed the other timer',
      [deadline, later, client.refresh(4100, 2, { onInput: 1 }), drop],
    ],
    [
      'another connection cleared the other timer',
      [deadline, later, client.clear(4100, 2, { onInput: 2 }), drop],
    ],
    [
      'the other timer was cleared after the drop',
      [deadline, later, drop, client.clear(5001, 2, { onInput: 1 })],
    ],
    ['the timer that closed repeats', [client.setInterval(3000, 1, 2000), later, cleared, drop]],
  ])('is not diagnosed if %s', (_, events) => {
    expect(diagnose(events).diagnosis).toBeUndefined();
  });
});

describe('stale-state', () => {
  const firstUntil = (at: number) => [...client.connect(1000), client.down(at)];
  const first = firstUntil(3500);
  const second = client.connect(4000, 2);
  const heard = client.receive(4000, 2);
  const dropSecond = client.fireAndDestroy(5000, 1, 2);

  test.each<[string, LiteralEvents, string]>([
    ['unanswered', [], 'stale-state'],
    ['answered only in part', [client.read(3100)], 'stale-state'],
    ['answered after its end', [client.receive(3600), client.read(3600)], 'stale-state'],
    ['answered', [client.receive(3100), client.read(3100)], 'input-ignored'],
  ])('the last heartbeat of the old connection was %s', (_, answer, rule) => {
    const heartbeat = [client.setTimeout(2000, 7, 1000, { site: 1 }), ...client.fireAndSend(3000, 7)];
    const firstTick = [client.setTimeout(4000, 1, 1000), client.receive(4500, 2), ...dropSecond];
    const { diagnosis } = diagnose([first, heartbeat, answer, second, firstTick], {}, 2);
    expect(diagnosis.rule).toBe(rule);
  });

  test('names the first check of the new connection', () => {
    expect(diagnose([first, second, heard, check, dropSecond], {}, 2)).toEqual({
      diagnosis: {
        rule: 'stale-state',
        cause: 'State of an old connection outlived it.',
        evidence:
          'The first time that the timer of app.mjs:1 fired on connection #2, it closed it, 1 s after it had come up. On connection #1, it had not.',
        fix: 'Reset what this timer checks, such as a count of missed heartbeats or a flag, for each new connection.',
      },
      events: ['up at 4000', 'timer-fired at 5000', 'destroy-called at 5000'],
      call: { site: 1 },
    });
  });

  test.each<Case>([
    ['the first connection lived 1 ms longer', [firstUntil(2001), second, heard, check, dropSecond]],
    [
      'one interval checks all connections',
      [first, client.setInterval(1000, 1, 2000), client.fire(3000, 1), second, heard, dropSecond],
    ],
  ])('is diagnosed if %s', (_, events) => {
    expect(diagnose(events, {}, 2).diagnosis.rule).toBe('stale-state');
  });

  test.each<Case>([
    ['the first connection lived no longer', [firstUntil(2000), second, heard, check, dropSecond]],
    [
      'the first connection was never given up',
      [client.connect(1000), client.down(3500, { connection: 3 }), second, heard, check, dropSecond],
    ],
    ['the connection never came up', [first, client.connect(3900, 3), heard, check, dropSecond]],
    ['no connection ever came up', [client.down(3500), heard, check, dropSecond]],
    ['only another connection got data', [first, second, client.receive(4000, 3), check, dropSecond]],
    [
      'nothing arrived for the timeout',
      [first, client.connect(3000, 2), client.receive(3000, 2), check, dropSecond],
    ],
    ['the timer is a deadline', [first, second, heard, client.setTimeout(4000, 1, 1000), dropSecond]],
    [
      'the interval had already checked this connection',
      [first, client.setInterval(3000, 1, 1000), second, heard, client.fire(4000, 1), dropSecond],
    ],
    [
      'an earlier timer of the chain had already checked this connection',
      [
        first,
        second,
        heard,
        client.setTimeout(4000, 2, 500, { site: 1 }),
        client.fire(4500, 2),
        client.setTimeout(4500, 1, 500, { inTimer: 2 }),
        dropSecond,
      ],
    ],
    [
      'the first connection was to another client',
      [
        serverToClient2.connect(1000),
        serverToClient2.down(3500),
        server.connect(4000, 2),
        server.receive(4000, 2),
        server.setInterval(4000, 1, 1000),
        server.fireAndDestroy(5000, 1, 2),
      ],
    ],
  ])('is not diagnosed if %s', (_, events) => {
    expect(diagnose(events, {}, 2).diagnosis).toBeUndefined();
  });

  test('is diagnosed for a server, although the client reports the loss', () => {
    const events = [
      server.connect(1000),
      server.down(3500),
      server.connect(4000, 2),
      server.receive(4000, 2),
      server.setInterval(4000, 1, 1000),
      server.fireAndDestroy(5000, 1, 2),
    ];
    expect(diagnose(events, {}, 2).diagnosis.rule).toBe('stale-state');
  });
});

describe('a server that has sent nothing since the connection opened', () => {
  const dropAfter = (silence: number, ...events: LiteralEvents): LiteralEvents => [
    client.connect(5000 - silence),
    server.connect(5000 - silence),
    client.setTimeout(5000 - silence, 1, silence),
    ...events,
    drop,
  ];
  const slow = server.setInterval(2000, 2, 10_000);

  test('has a heartbeat that is too slow, if that is its only interval', () => {
    expect(diagnose(dropAfter(3000, slow))).toEqual({
      diagnosis: {
        rule: 'timer-too-long',
        cause: 'The time between heartbeats is far longer than the settings.',
        evidence:
          'The server sent nothing on connection #1 for 3 s, so the client gave it up. The only interval of the server on that connection is the timer of app.mjs:2, every 10 s instead of 1 s.',
        fix: 'Check the unit of the delay, and that the settings reach this line.',
      },
      events: ['timer-set at 2000', 'destroy-called at 5000'],
      call: { site: 2 },
    });
  });

  test('may only answer, so the slow interval of the client counts too', () => {
    expect(diagnose(dropAfter(3000, client.setInterval(2000, 3, 10_000))).call).toEqual({ site: 3 });
  });

  test.each<Case>([
    ['it has two intervals', [slow, server.setInterval(2000, 3, 10_000)]],
    ['its interval is older than the connection', [server.setInterval(1999, 2, 10_000)]],
    ['its interval was cleared', [slow, server.clear(3000, 2)]],
    ['its interval is short enough', [server.setInterval(2000, 2, 2900)]],
    ['it has not answered a ping', [slow, client.setTimeout(2000, 3, 1000), client.fireAndSend(3000, 3)]],
  ])('leaves no line to blame if %s', (_, events) => {
    expect(diagnose(dropAfter(3000, ...events))).toEqual({
      events: expect.anything(),
      call: { site: undefined },
    });
  });

  test('does not excuse a deadline that is shorter than the settings', () => {
    expect(diagnose(dropAfter(2600)).call).toEqual({ site: 1 });
  });
});

describe('kernel-keepalive', () => {
  const timeOut = (at: number, limit = 'keepalive', connection = 1) => ({
    ...client.socketError(at, 'ETIMEDOUT', connection),
    limit,
  });

  test('names the error, and no line', () => {
    expect(diagnose([timeOut(5000), client.down(5000)])).toEqual({
      diagnosis: {
        rule: 'kernel-keepalive',
        cause: 'TCP keepalive gave the connection up.',
        evidence:
          'The probes that the kernel of the client sent on connection #1 got no answer in time, so it reported ETIMEDOUT at 5.000 s.',
        fix: expect.stringContaining('Let keepalive start later, or turn it off.'),
      },
      events: ['socket-error at 5000'],
      call: { site: undefined },
    });
  });

  test.each<Case>([
    ['a retransmission timed out', [timeOut(5000, 'retransmission')]],
    ['another connection timed out', [timeOut(5000, 'keepalive', 2)]],
    ['a program had begun to close', [client.end(4000), timeOut(5000)]],
  ])('is not diagnosed if %s', (_, events) => {
    expect(diagnose([...events, client.down(5000)]).diagnosis).toBeUndefined();
  });
});

describe('age-limit', () => {
  const closeAfter = (delay: number): LiteralEvents => [
    client.setTimeout(5000 - delay, 1, delay),
    client.receive(4200),
    drop,
  ];

  test('offers to declare the close as planned, and never to refresh the timer', () => {
    expect(diagnose(closeAfter(6001))).toEqual({
      diagnosis: {
        rule: 'age-limit',
        cause: 'A long timer closed the connection, as a maximum age or an idle limit does.',
        evidence:
          'The client started the timer of app.mjs:1 at -1.001 s. It fired after 6 s, whereas the interval and the timeout add up to 3 s.',
        fix: 'If that is on purpose, report the close with down(connection, reason, { planned: true }). If the timer only limits a handshake or a request, clear it when that has ended.',
      },
      events: ['timer-set at -1001', 'timer-fired at 5000', 'destroy-called at 5000'],
      call: { site: 1 },
    });
  });

  test.each<Case>([
    ['the timer may be the deadline of the heartbeat', closeAfter(6000)],
    ['the timer repeats', [client.setInterval(-2000, 1, 7000), client.receive(4200), drop]],
  ])('is not diagnosed if %s', (_, events) => {
    expect(diagnose(events).diagnosis.rule).toBe('input-ignored');
  });
});

describe('input-ignored', () => {
  const slowCheck = client.setInterval(1000, 1, 4000);

  test('names the data that did not stop a deadline', () => {
    expect(diagnose([deadline, client.receive(4200), client.read(4200), drop])).toEqual({
      diagnosis: {
        rule: 'input-ignored',
        cause: 'A timer closed the connection although data was arriving.',
        evidence:
          'The client started the timer of app.mjs:1 at 3.000 s. Data then arrived once, 800 ms before the timer fired, and did not stop it.',
        fix: 'Count everything that arrives as a sign of life: clear or refresh this timer. If it is a maximum age or an idle limit, report the close with down(connection, reason, { planned: true }) instead.',
      },
      events: ['timer-set at 3000', 'read at 4200', 'timer-fired at 5000', 'destroy-called at 5000'],
      call: { site: 1 },
    });
  });

  test('counts the arrivals, and has another fix for a periodic check', () => {
    const events = [check, client.read(4100), client.receive(4400), client.receive(4700), drop];
    expect(diagnose(events).diagnosis).toMatchObject({
      evidence: expect.stringContaining(
        'Data then arrived about 3 times, last 300 ms before the timer fired',
      ),
      fix: expect.stringContaining('Reset what this timer checks whenever data arrives.'),
    });
  });

  test.each([
    ['lasts', 5000, true],
    ['has ended', 4999, false],
  ])('says whether a protocol may prescribe it if a bandwidth limit %s', (_, until, isSaid) => {
    const { diagnosis } = diagnose([deadline, client.receive(4200), drop], {
      faults: [throttleDuring(0, until)],
    });
    expect(diagnosis.fix.includes('Some protocols prescribe')).toBe(isSaid);
  });

  test('counts a live arrival and its read once', () => {
    const { diagnosis } = diagnose([deadline, client.receive(4200), client.read(4202), drop], LIVE);
    expect(diagnosis.evidence).toContain('arrived once,');
  });

  test.each<Case>([
    ['data reached a periodic check within the timeout', [slowCheck, client.receive(3001), drop]],
    [
      'data reached a long deadline before the timeout',
      [client.setTimeout(1000, 1, 4000), client.receive(1500), drop],
    ],
    ['a live answer was read just after the check that asked for it', [check, client.read(4005), drop], LIVE],
  ])('is diagnosed if %s', (_, events, options) => {
    expect(diagnose(events, options).diagnosis.rule).toBe('input-ignored');
  });

  test.each<Case>([
    ['the data started the deadline', [client.receive(3000), client.read(3000), deadline, drop]],
    ['the data arrived as the timer fired', [deadline, client.receive(5000), drop]],
    ['the data is of another connection', [deadline, client.receive(4200, 2), drop]],
    ['a periodic check saw no data for the timeout', [slowCheck, client.receive(3000), drop]],
    ['a live periodic check read no data for the timeout', [slowCheck, client.read(3000), drop], LIVE],
    ['live data may have arrived before the check', [check, client.receive(4005), drop], LIVE],
    ['a live read may have started the deadline', [deadline, client.read(3005), drop], LIVE],
  ])('is not diagnosed if %s', (_, events, options) => {
    expect(diagnose(events, options).diagnosis).toBeUndefined();
  });
});

describe('timer-too-short', () => {
  test('names a deadline of a quarter of the timeout', () => {
    expect(diagnose([client.setTimeout(4500, 1, 500), drop])).toEqual({
      diagnosis: {
        rule: 'timer-too-short',
        cause: 'A timer is far shorter than the settings.',
        evidence: 'The connection was closed by the timer of app.mjs:1 after 500 ms, but the timeout is 2 s.',
        fix: 'Check the unit of the delay, and that the setting reaches this line.',
      },
      events: ['timer-set at 4500', 'timer-fired at 5000', 'destroy-called at 5000'],
      call: { site: 1 },
    });
  });

  test.each([
    ['a longer deadline', client.setTimeout(4499, 1, 501)],
    ['a frequent check', client.setInterval(4900, 1, 100)],
  ])('is not diagnosed for %s', (_, timer) => {
    expect(diagnose([timer, drop]).diagnosis).toBeUndefined();
  });
});

test('a deadline that rightly passed leads to the heartbeats of the peer', () => {
  const heartbeats = [server.setTimeout(2000, 2, 1000), server.fireAndSend(3000, 2)];
  expect(diagnose([...heartbeats, deadline, drop])).toMatchObject({
    diagnosis: { rule: 'no-heartbeats' },
    call: { site: 2 },
  });
});

describe('the deadline of a built-in server', () => {
  const BUILT_IN = { builtInPeer: 'server' } as const;
  const expiry = [client.connect(-4000), server.setTimeout(-3000, 2, 8000), server.fireAndDestroy(5000, 2)];
  const pings = [client.setInterval(-4000, 1, 1000), client.fireAndSend(-3000, 1), client.clear(-2500, 1)];

  test('is never a maximum age, and the headline says who dropped the connection', () => {
    expect(diagnose(expiry).diagnosis.rule).toBe('age-limit');
    expect(diagnose(expiry, BUILT_IN)).toEqual({
      headline: 'the built-in server heard nothing from the client, and dropped the connection at 5.000 s',
      end: 'client',
      events: ['timer-fired at 5000', 'destroy-called at 5000'],
      call: { site: undefined },
    });
  });

  test('leads to the heartbeat timer that a hidden page has cleared', () => {
    const effect = { kind: 'page', node: 'client', condition: 'hidden' } as const;
    const faults = [{ effect, from: -2500, until: 9000 }];
    expect(diagnose([...expiry, ...pings], { ...BUILT_IN, faults })).toMatchObject({
      diagnosis: { cause: 'The page stopped its heartbeats while it was hidden.' },
      call: { site: 1 },
    });
    expect(diagnose([...expiry, ...pings], BUILT_IN).diagnosis.cause).toBe('The heartbeats stopped.');
  });
});

describe('stale-handler', () => {
  const replacement = [
    client.callConnect(0, 7),
    client.connect(0),
    client.setTimeout(0, 1, 1000),
    client.fireAndDestroy(1000, 1),
    client.callConnect(1500, 8),
    client.connect(1500, 2),
  ];
  const diagnoseWithOldSocketUntil = (at) =>
    diagnose([...replacement, client.closed(at), client.destroy(5000, { connection: 2 })], {}, 2);

  test('gives the line that opened the old socket, whose end closed the current one', () => {
    expect(diagnoseWithOldSocketUntil(5000)).toMatchObject({
      diagnosis: { rule: 'stale-handler' },
      call: { site: 7 },
    });
  });

  test('is not diagnosed if the old socket had ended earlier', () => {
    expect(diagnoseWithOldSocketUntil(4000)).toEqual({
      events: ['destroy-called at 5000'],
      call: { site: CALL_SITES.destroy },
    });
  });
});
