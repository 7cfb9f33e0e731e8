import { describe, expect, test } from 'vitest';
import {
  buildRuleContext,
  CALL_SITES,
  type LiteralEvents,
  type LiteralLogOptions,
  LiteralNode,
  omitEventsDuring,
  type ReadableFinding,
  stallDuring,
  stepWallClockAt,
  toReadableFinding,
} from '../../../dev/testing/literal-event-logs.ts';
import { diagnoseMissedDetection } from './missed-detection.ts';

type Case = [name: string, events: LiteralEvents, options?: LiteralLogOptions];

const client = new LiteralNode('client', 'server');
const clientToOtherPeer = new LiteralNode('client', 'client2');

/** The client connects at 0 s. The server is silent from 2 s on, and the client still trusts it at 10 s. */
function diagnose(
  events: LiteralEvents,
  options?: LiteralLogOptions,
  peer = 'server',
): ReadableFinding | undefined {
  const symptom = { kind: 'missed-detection', node: 'client', peer, since: 2000, at: 10_000 } as const;
  const context = buildRuleContext([client.connect(0), ...events], options);
  return toReadableFinding(diagnoseMissedDetection(context, symptom));
}

/** Timer 1 is a deadline, because input restarts it at line 5. */
function setDeadline(delay = 3000): LiteralEvents {
  return [client.setTimeout(0, 1, delay), client.refresh(2000, 1, { onInput: 1, site: 5 })];
}

/** A pending timer that has nothing to do with the connection. */
const unrelatedTimer = client.setTimeout(0, 9, 60_000);

describe('the silence', () => {
  test.each<Case>([
    ['it is longer than the interval plus the timeout', [client.receive(6999)]],
    ['it is just as long, less the uncertainty of a live log', [client.receive(6985)], { mode: 'live' }],
    ['only another peer sent data', [clientToOtherPeer.receive(9000, 2)]],
    ['data arrived after the check', [client.receive(10_001)]],
    ['another connection was reported down', [client.down(5000, { connection: 2 })]],
    ['the connection was reported down after the check', [client.down(10_001)]],
  ])('is examined if %s', (_, events, options) => {
    expect(diagnose(events, options).diagnosis.rule).toBe('no-timer');
  });

  test.each<Case>([
    ['data arrived too recently', [client.receive(7001)]],
    ['data was read too recently', [client.read(7001)]],
    ['a live log leaves its length in doubt', [client.receive(6986)], { mode: 'live' }],
    ['a new connection came up too recently', [client.connect(7001, 2)]],
    ['the connection was reported down', [client.down(5000)]],
    ['the timers are hidden', [], { gaps: [{ kind: 'timers', node: 'client' }] }],
  ])('is not examined if %s', (_, events, options) => {
    expect(diagnose(events, options)).toBeUndefined();
  });

  test('is not examined for a peer that never came up', () => {
    expect(diagnose([], {}, 'client2')).toBeUndefined();
  });
});

describe('a connection that the client began to close', () => {
  test('is close-not-reported if the socket was destroyed', () => {
    const events = [
      ...setDeadline(),
      client.fire(5000, 1),
      client.end(5000, { inTimer: 1 }),
      client.destroy(6000),
    ];
    expect(diagnose(events)).toEqual({
      diagnosis: {
        rule: 'close-not-reported',
        cause: 'The socket was closed, but the application was not told.',
        evidence:
          'The client destroyed the socket of connection #1 at 6.000 s, and no call of down() named that connection.',
        fix: 'Report the lost connection on this path too, and pass down() the same value as up().',
      },
      events: ['timer-fired at 5000', 'destroy-called at 6000'],
      call: { site: CALL_SITES.up },
    });
  });

  test.each([
    [
      'another path calls down()',
      [client.down(-500, { connection: 9 }), client.destroy(6000)],
      CALL_SITES.destroy,
    ],
    [
      'a library destroyed the socket',
      [client.destroy(6000, { site: CALL_SITES.inTransport })],
      CALL_SITES.inTransport,
    ],
  ])('has the line that closed it if %s', (_, events, site) => {
    expect(diagnose(events).call.site).toBe(site);
  });

  test('is a graceful-close otherwise, with the firing that led to it', () => {
    const events = [
      client.setInterval(0, 1, 3000),
      client.fire(3000, 1),
      client.fire(6000, 1),
      client.end(6000, { inTimer: 1 }),
      client.refresh(6000, 1),
      client.fire(9000, 1),
    ];
    expect(diagnose(events)).toEqual({
      diagnosis: {
        rule: 'graceful-close',
        cause: 'A graceful close waits for a dead peer.',
        evidence:
          'The client began to close connection #1 at 6.000 s, with a FIN. The peer never answered, and the socket was still open 4 s later.',
        fix: 'After a timeout, destroy the socket. In Node.js: socket.destroy(), ws.terminate() or session.destroy().',
      },
      events: ['timer-fired at 6000', 'end-called at 6000'],
      call: { site: CALL_SITES.end, decidedAt: 1 },
    });
  });

  test.each([
    ['a close frame', client.send(5000, 1, 'close frame')],
    ['a GOAWAY', client.goaway(5000)],
  ])('names %s as its start', (name, call) => {
    expect(diagnose([call, client.end(6000)]).diagnosis.evidence).toContain(`at 5.000 s, with ${name}.`);
  });

  test.each([
    ['of another connection', client.destroy(5000, { connection: 2 })],
    ['after the check', client.destroy(10_001)],
    ['before the silence', client.end(2000)],
  ])('is not inferred from a call %s', (_, call) => {
    expect(diagnose([unrelatedTimer, call])).toBeUndefined();
  });
});

describe('wall-clock', () => {
  const stepAt = (at: number, by = -60_000): LiteralLogOptions => ({ faults: [stepWallClockAt(at, by)] });
  const readAt = (at: number, timer = 1, site: number = CALL_SITES.clock) => [
    client.fire(at, timer),
    client.readClock(at, { inTimer: timer, site }),
  ];
  const check = client.setInterval(0, 1, 3000);
  const checks = [check, readAt(3000), readAt(6000), readAt(9000)];
  const sendsAndReads = [check, readAt(6000), client.send(6000)];

  test('counts the reads since the step', () => {
    expect(diagnose(checks, stepAt(4000))).toEqual({
      diagnosis: {
        rule: 'wall-clock',
        cause: 'The silence is measured with the wall clock.',
        evidence:
          'The wall clock of the client stepped back by 60 s at 4.000 s. During the silence, timers read it 2 times, and none gave up.',
        fix: 'Measure with performance.now(), or use a timer as the deadline.',
      },
      events: ['fault-began at 4000', 'wall-clock-read at 6000'],
      call: { site: CALL_SITES.clock },
    });
  });

  test('names a timer that is as long as the step', () => {
    expect(diagnose([client.setTimeout(5000, 1, 63_000)], stepAt(4000))).toMatchObject({
      diagnosis: {
        evidence:
          'The wall clock of the client stepped back by 60 s at 4.000 s. Then the timer of app.mjs:1 was set to 63 s.',
      },
      events: ['fault-began at 4000', 'timer-set at 5000'],
      call: { site: 1 },
    });
  });

  test('names the read from which such a timer was computed', () => {
    const events = [client.setTimeout(0, 1, 5000), readAt(5000), client.setTimeout(5000, 2, 60_000)];
    expect(diagnose(events, stepAt(4000)).call).toEqual({ site: CALL_SITES.clock });
  });

  test('names the step before the check, and not a later one', () => {
    const faults = [stepWallClockAt(4000, -60_000), stepWallClockAt(11_000, -60_000)];
    expect(diagnose(checks, { faults }).events[0]).toBe('fault-began at 4000');
  });

  test('has no line if that of the read is not known', () => {
    const events = [check, client.readClock(6000, { inTimer: 1, site: 'unknown' })];
    expect(diagnose(events, stepAt(4000))).toMatchObject({
      diagnosis: { rule: 'wall-clock' },
      call: { site: undefined },
    });
  });

  test('blames a timer that also sends if a replay without the step passes', () => {
    const options = { ...stepAt(4000), needs: { clockSteps: true } };
    expect(diagnose(sendsAndReads, options).diagnosis.rule).toBe('wall-clock');
  });

  test.each([
    [
      'the file in which input reads the clock',
      client.readClock(2000, { onInput: 1, site: 5 }),
      CALL_SITES.clock,
    ],
    [
      'the first read if no input reads the clock',
      client.readClock(2000, { site: 5 }),
      CALL_SITES.inOtherFile,
    ],
  ])('chooses between two timers by %s', (_, stamp, site) => {
    const other = [client.setInterval(0, 2, 2500), readAt(2500, 2, CALL_SITES.inOtherFile)];
    expect(diagnose([stamp, ...checks, ...other], stepAt(1000)).call).toEqual({ site });
  });

  test.each<Case>([
    ['the clock stepped forward', checks, stepAt(4000, 60_000)],
    ['the step came after the check', checks, stepAt(10_001)],
    ['a replay without the step fails too', checks, { ...stepAt(4000), needs: { clockSteps: false } }],
    ['the timer may only stamp its message', sendsAndReads, stepAt(4000)],
    ['no timer read the clock', [check, client.readClock(6000)], stepAt(4000)],
    ['the clock was read only before the silence', [check, readAt(1500)], stepAt(1000)],
    ['a timer as long as the step was set before it', [client.setTimeout(3999, 1, 60_000)], stepAt(4000)],
    ['a timer is over 10% longer than the step', [client.setTimeout(5000, 1, 66_001)], stepAt(4000)],
    ['a timer is over 10% shorter than the step', [client.setTimeout(5000, 1, 53_999)], stepAt(4000)],
  ])('is not diagnosed if %s', (_, events, options) => {
    expect(diagnose(events, options)).toBeUndefined();
  });
});

describe('refreshed-by-other-peer', () => {
  const refreshByOtherAt = (...times: number[]) =>
    times.map((at) => client.refresh(at, 1, { onInput: 2, site: 6 }));
  const refreshes = refreshByOtherAt(4000, 6000, 8000);

  test('names the line at which other connections restart the deadline', () => {
    expect(diagnose([unrelatedTimer, ...setDeadline(), refreshes])).toEqual({
      diagnosis: {
        rule: 'refreshed-by-other-peer',
        cause: 'Other connections postpone the deadline.',
        evidence:
          'While connection #1 was silent, data from other connections kept restarting the timer of app.mjs:1, so it never fired.',
        fix: 'Give each connection a deadline of its own, which only its own data restarts.',
      },
      events: ['timer-refreshed at 4000', 'timer-refreshed at 8000'],
      call: { site: 6 },
    });
  });

  test('needs two restarts, and names the timer if their line is not known', () => {
    const unlocated = [4500, 7400].map((at) => client.refresh(at, 1, { onInput: 2 }));
    expect(diagnose([...setDeadline(), unlocated])).toMatchObject({
      diagnosis: { rule: 'refreshed-by-other-peer' },
      call: { site: 1 },
    });
  });

  test('is diagnosed although the timer had fired before the silence', () => {
    const events = [...setDeadline(1900), client.fire(1900, 1), refreshByOtherAt(3500, 5000, 6500, 8200)];
    expect(diagnose(events).diagnosis.rule).toBe('refreshed-by-other-peer');
  });

  test.each<Case>([
    ['there was one restart', [...setDeadline(4500), refreshByOtherAt(6000)]],
    ['the timer belongs to the other connection', [client.setTimeout(2000, 1, 3000), refreshes]],
    [
      'the peer sends datagrams, which have no connection',
      [{ ...client.up(100), connection: undefined }, ...setDeadline(), refreshes],
    ],
    ['no input led to the restarts', [...setDeadline(), client.refresh(4500, 1), client.refresh(7400, 1)]],
    ['the timer fired', [...setDeadline(), client.fire(5000, 1), refreshByOtherAt(6000, 8000)]],
  ])('is not diagnosed if %s', (_, events) => {
    expect(diagnose(events)?.diagnosis.rule).not.toBe('refreshed-by-other-peer');
  });
});

describe('refreshed-by-sending, with a deadline', () => {
  const sendAndRefresh = (details: Parameters<LiteralNode['refresh']>[2], timer = 1, times = [4500, 7400]) =>
    times.flatMap((at) => [client.send(at), client.refresh(at, timer, details)]);
  const byApplication = sendAndRefresh({ site: 6 });
  const NOT_BY_TRAFFIC = { needs: { traffic: false } };

  test('names the line that restarts it, unlike the line for input', () => {
    expect(diagnose([...setDeadline(), sendAndRefresh({ site: 6 }, 1, [4000, 6000, 8000])])).toEqual({
      diagnosis: {
        rule: 'refreshed-by-sending',
        cause: 'Sending postpones the deadline.',
        evidence:
          'Nothing arrived for 8 s, but the client restarted the timer of app.mjs:1 each time that it sent something, so it never fired.',
        fix: 'Restart the deadline only when data arrives. Sending is no sign of the peer’s life.',
      },
      events: ['timer-refreshed at 4000', 'timer-refreshed at 8000'],
      call: { site: 6, unlike: 5 },
    });
  });

  test('has its own fix for the timeout of a socket, and names the line that set it', () => {
    const { diagnosis, call } = diagnose([...setDeadline(), sendAndRefresh({ site: CALL_SITES.inSocket })]);
    expect(diagnosis.fix).toBe(
      'socket.setTimeout() counts writes as activity. Use a timer that only incoming data restarts.',
    );
    expect(call).toEqual({ site: 1 });
  });

  test('names the timer if the line of the restart is not known', () => {
    expect(diagnose([...setDeadline(), sendAndRefresh({})]).call).toEqual({ site: 1 });
  });

  test('blames a timer that input never restarts, if there is no other deadline', () => {
    expect(diagnose([client.setTimeout(2000, 1, 3000), byApplication]).call).toEqual({ site: 6, unlike: 1 });
  });

  test.each<Case>([
    ['a replay without traffic passes', [...setDeadline(), byApplication], { needs: { traffic: true } }],
    [
      'a replay without traffic fails too, and a heartbeat also restarts the deadline',
      [
        ...setDeadline(),
        client.setInterval(0, 2, 5000),
        client.fire(5000, 2),
        sendAndRefresh({ inTimer: 2 }, 1, [5000]),
        byApplication,
      ],
      NOT_BY_TRAFFIC,
    ],
    [
      'live messages reach the relay 15 ms after the restarts',
      [
        ...setDeadline(),
        client.refresh(4500, 1),
        client.send(4515),
        client.refresh(7400, 1),
        client.send(7415),
      ],
      { mode: 'live' },
    ],
  ])('is diagnosed if %s', (_, events, options) => {
    expect(diagnose(events, options).diagnosis.rule).toBe('refreshed-by-sending');
  });

  test.each<Case>([
    ['there was one restart', [...setDeadline(4500), sendAndRefresh({}, 1, [6000])]],
    ['a replay without traffic fails too', [...setDeadline(), byApplication], NOT_BY_TRAFFIC],
    ['input led to the restarts', [client.setTimeout(2000, 1, 3000), sendAndRefresh({ onInput: 2 })]],
    [
      'the restarts came without a message',
      [
        ...setDeadline(),
        client.refresh(4500, 1),
        client.send(4501),
        client.refresh(7400, 1),
        client.send(7401),
      ],
    ],
    [
      'the messages were on another connection',
      [
        ...setDeadline(),
        client.refresh(4500, 1),
        client.send(4500, 2),
        client.refresh(7400, 1),
        client.send(7400, 2),
      ],
    ],
    [
      'sending restarts another timer beside the deadline',
      [
        ...setDeadline(4500),
        client.refresh(6000, 1),
        client.setTimeout(2000, 2, 3000),
        sendAndRefresh({}, 2),
      ],
    ],
  ])('is not diagnosed if %s', (_, events, options) => {
    expect(diagnose(events, options)).toBeUndefined();
  });
});

describe('timer-too-long', () => {
  /** Timer 2 pings twice. Timer 3 waits for the first answer, and timer 1 for the second. */
  const pingTwice = (first: Parameters<LiteralNode['setTimeout']>[3], onInput = 1): LiteralEvents => [
    client.setInterval(500, 2, 1000),
    client.fire(1500, 2),
    client.setTimeout(1500, 3, 60_000, first),
    client.clear(1600, 3, { onInput }),
    client.fire(2500, 2),
    client.setTimeout(2500, 1, 60_000, { inTimer: 2 }),
  ];

  test('names the delay of the deadline and its last restart', () => {
    expect(diagnose([unrelatedTimer, ...setDeadline(30_000)])).toEqual({
      diagnosis: {
        rule: 'timer-too-long',
        cause: 'A timer is far longer than the settings.',
        evidence:
          'The client waits for its peer with the timer of app.mjs:1, whose delay is 30 s. The interval and the timeout add up to 3 s.',
        fix: 'Check the unit of the delay, and that the settings reach this line.',
      },
      events: ['timer-refreshed at 2000'],
      call: { site: 1 },
    });
  });

  test.each<Case>([
    [
      'the delay is over 1.5 times the interval plus the timeout',
      [...setDeadline(4501), client.refresh(6000, 1)],
    ],
    [
      'input replaced an earlier timer by this one',
      [
        client.setTimeout(0, 2, 60_000, { site: 1 }),
        client.clear(2000, 2),
        client.setTimeout(2000, 1, 60_000, { onInput: 1 }),
      ],
    ],
    [
      'input restarted only the timer that this one replaced',
      [
        client.setTimeout(0, 2, 60_000, { site: 1 }),
        client.refresh(2000, 2, { onInput: 1 }),
        client.clear(3000, 2),
        client.setTimeout(3000, 1, 60_000),
      ],
    ],
    ['input cleared the timer of the ping before', pingTwice({ site: 1, inTimer: 2 })],
  ])('is diagnosed if %s', (_, events) => {
    expect(diagnose(events)).toMatchObject({ diagnosis: { rule: 'timer-too-long' }, call: { site: 1 } });
  });

  test.each<Case>([
    ['the delay is 1.5 times the interval plus the timeout', [...setDeadline(4500), client.refresh(6000, 1)]],
    [
      'the timer fired during the silence',
      [client.setInterval(0, 1, 5000), client.refresh(2000, 1, { onInput: 1 }), client.fire(7000, 1)],
    ],
    ['input set the timer, but never restarted it', [client.setTimeout(0, 1, 60_000, { onInput: 1 })]],
    [
      'another connection restarts the timer',
      [client.setTimeout(0, 1, 60_000), client.refresh(2000, 1, { onInput: 2 })],
    ],
    ['input cleared a timer of another line', pingTwice({ inTimer: 2 })],
    ['input cleared a timer that no ping had set', pingTwice({ site: 1 })],
    ['another connection cleared the timer of the ping before', pingTwice({ site: 1, inTimer: 2 }, 2)],
    [
      'input cleared an earlier timer of the line, and no ping set either',
      [
        client.setTimeout(0, 2, 60_000, { site: 1 }),
        client.clear(1000, 2, { onInput: 1 }),
        client.setTimeout(2000, 1, 60_000),
      ],
    ],
  ])('is not diagnosed if %s', (_, events) => {
    expect(diagnose(events)).toBeUndefined();
  });
});

describe('deadline-without-effect', () => {
  const expire = (delay = 3000): LiteralEvents => [...setDeadline(delay), client.fire(2000 + delay, 1)];

  test('names the deadline that fired', () => {
    expect(diagnose(expire())).toEqual({
      diagnosis: {
        rule: 'deadline-without-effect',
        cause: 'The deadline passed, and nothing closed the connection.',
        evidence:
          'The silence made the timer of app.mjs:1 fire at 5.000 s. Its callback neither closed the socket of connection #1 nor called down().',
        fix: 'Destroy the socket when this timer fires. A timeout of a socket only emits an event.',
      },
      events: ['timer-fired at 5000'],
      call: { site: 1 },
    });
  });

  test('is diagnosed for a delay of half the timeout', () => {
    expect(diagnose(expire(1000)).diagnosis.rule).toBe('deadline-without-effect');
  });

  test.each<Case>([
    ['the delay is shorter', expire(999)],
    ['the timer sent a ping', [...expire(), client.send(5000)]],
    ['the timer set another', [...expire(), client.setTimeout(5000, 2, 100, { inTimer: 1 })]],
    ['what the timer did was omitted', [...expire(), omitEventsDuring(5000, 6000)]],
    [
      'the timer repeats',
      [client.setInterval(0, 1, 3000), client.refresh(2000, 1, { onInput: 1 }), client.fire(5000, 1)],
    ],
    ['input never restarted the timer', [client.setTimeout(2000, 1, 3000), client.fire(5000, 1)]],
    ['the log lacks the timer', [client.fire(5000, 1)]],
  ])('is not diagnosed if %s', (_, events) => {
    expect(diagnose([unrelatedTimer, ...events])).toBeUndefined();
  });
});

describe('no-timer', () => {
  test('names the call of up() if there never was a deadline', () => {
    expect(diagnose([])).toEqual({
      diagnosis: {
        rule: 'no-timer',
        cause: 'No timer was pending during the silence.',
        evidence: 'The client had no timer from 2.000 s on, so only data from its peer could have woken it.',
        fix: 'Set a deadline for every connection, restart it when data arrives, and destroy the socket when it passes. An idle connection then needs heartbeats.',
      },
      events: [],
      call: { site: CALL_SITES.up, isReport: true },
    });
  });

  test('names the last deadline before the check, and dates the end of the last timer', () => {
    const events = [
      client.setTimeout(0, 1, 3000),
      client.refresh(500, 1),
      client.refresh(1000, 1),
      client.clear(1500, 1, { onInput: 1 }),
      client.setTimeout(1000, 2, 3000),
      client.fire(4000, 2),
      client.setTimeout(10_500, 3, 3000),
      client.clear(11_000, 3, { onInput: 1 }),
      client.exit(12_000),
    ];
    expect(diagnose(events)).toEqual({
      diagnosis: expect.objectContaining({
        evidence:
          'The client had no timer from 4.000 s on, so only data from its peer could have woken it. Its last deadline was the timer of app.mjs:1, which ended at 1.500 s.',
      }),
      events: ['timer-cleared at 1500'],
      call: { site: 1 },
    });
  });

  test('is diagnosed beside a timer from before the first connection', () => {
    expect(diagnose([client.setInterval(-100, 9, 60_000)]).diagnosis.rule).toBe('no-timer');
  });

  test('is not diagnosed while a timer of the connection is pending', () => {
    expect(diagnose([unrelatedTimer])).toBeUndefined();
  });
});

describe('refreshed-by-sending, with a periodic check', () => {
  const sendFrom = (node: string) =>
    ({ effect: { kind: 'traffic', node, bytes: 20, perSecond: 1, burst: 0 }, from: 0 }) as const;
  const BY_TRAFFIC = { faults: [stallDuring(0, 100), sendFrom('client')], needs: { traffic: true } };
  const checks = [client.setInterval(0, 1, 3000), [3000, 6000, 9000].map((at) => client.fire(at, 1))];

  test('names the check if a replay without traffic passes', () => {
    expect(diagnose(checks, BY_TRAFFIC)).toEqual({
      diagnosis: {
        rule: 'refreshed-by-sending',
        cause: 'Sending counts as a sign of life.',
        evidence:
          'In a replay without the application’s messages, the client detects the silence. With them, the timer of app.mjs:1 fired 3 times, and never gave up.',
        fix: 'Update what this timer checks only when data arrives, and not in the code that sends.',
      },
      events: ['timer-fired at 3000', 'timer-fired at 9000'],
      call: { site: 1 },
    });
  });

  test.each<Case>([
    ['there was no replay', checks, { ...BY_TRAFFIC, needs: {} }],
    ['only the server sends', checks, { ...BY_TRAFFIC, faults: [sendFrom('server')] }],
    ['no timer fired', [unrelatedTimer], BY_TRAFFIC],
    [
      'timers of two lines fired',
      [...checks, client.setTimeout(0, 2, 5000), client.fire(5000, 2)],
      BY_TRAFFIC,
    ],
    ['an unknown timer fired too', [...checks, client.fire(5000, 2)], BY_TRAFFIC],
  ])('is not diagnosed if %s', (_, events, options) => {
    expect(diagnose(events, options)).toBeUndefined();
  });
});

describe('unanswered-heartbeats', () => {
  const sendHeartbeatsAt = (times: number[], connection = 1): LiteralEvents => [
    client.setInterval(0, 1, 3000),
    ...times.map((at) => client.fireAndSend(at, 1, connection)),
  ];
  const heartbeats = sendHeartbeatsAt([3000, 6000, 9000]);

  test('is diagnosed beside an unrelated timer', () => {
    expect(diagnose([...heartbeats, unrelatedTimer])).toMatchObject({
      diagnosis: { rule: 'unanswered-heartbeats' },
      call: { site: 1 },
    });
  });

  test('counts the heartbeats, and names their timer', () => {
    expect(diagnose([...heartbeats, client.send(2500)])).toEqual({
      diagnosis: {
        rule: 'unanswered-heartbeats',
        cause: 'Unanswered heartbeats did not end the connection.',
        evidence:
          'The client sent 3 heartbeats and got no answer for 8 s. No timer is pending but the timer of app.mjs:1, which sends them.',
        fix: 'Give up when nothing has arrived for the timeout. If this callback has such a check, see what else resets it: sending, or the data of another connection.',
      },
      events: ['sent at 3000', 'sent at 9000'],
      call: { site: 1 },
    });
  });

  test.each<Case>([
    ['there were two heartbeats', sendHeartbeatsAt([3000, 6000])],
    ['the heartbeats were on another connection', sendHeartbeatsAt([3000, 6000, 9000], 2)],
    [
      'another timer closes the connection later',
      [...heartbeats, unrelatedTimer, client.destroy(60_000, { inTimer: 9 })],
    ],
  ])('is not diagnosed if %s', (_, events) => {
    expect(diagnose(events)).toBeUndefined();
  });
});

describe('heartbeats that a reconnect did not start again', () => {
  const reconnect = [
    client.setInterval(0, 1, 1000),
    client.fireAndSend(1000, 1),
    client.clear(1200, 1),
    client.setTimeout(1300, 2, 3000),
    client.clear(1500, 2, { onInput: 2 }),
    client.connect(1500, 2),
  ];

  test('are the cause, and not the deadline of the handshake', () => {
    expect(diagnose(reconnect)).toMatchObject({ diagnosis: { rule: 'no-heartbeats' }, call: { site: 1 } });
  });

  test('are not the cause if their timer was set for the new connection', () => {
    const restart = [client.setInterval(1500, 3, 1000, { site: 1 }), client.clear(1600, 3)];
    expect(diagnose([...reconnect, ...restart]).diagnosis.rule).toBe('no-timer');
  });
});
