import { describe, expect, test } from 'vitest';
import type { MessageLabel, TrialEvent } from '../../../base/event-log.ts';
import type { MiddleboxAction } from '../../../base/model/fault.ts';
import {
  buildRuleContext,
  type LiteralEvents,
  type LiteralLogOptions,
  LiteralNode,
  omitEventsDuring,
  stallDuring,
} from '../../../dev/testing/literal-event-logs.ts';
import { diagnoseLostConnection } from './false-positive.ts';
import type { RuleFinding } from './rule.ts';

type Case = [name: string, events: LiteralEvents, options?: LiteralLogOptions];

const client = new LiteralNode('client', 'server');
const server = new LiteralNode('server', 'client');
const SERVER_IS_COMMAND: LiteralLogOptions = { gaps: [{ kind: 'command', node: 'server' }] };

/** Diagnoses the client's first call of `down()`. The interval is 1 s. */
function diagnose(events: LiteralEvents, options?: LiteralLogOptions): RuleFinding | undefined {
  const context = buildRuleContext(events, options);
  const [{ connection, at }] = context.index.list('down', 'client');
  return diagnoseLostConnection(context, { node: 'client', peer: 'server', connection, at });
}

function open(at: number, connection = 1): TrialEvent[] {
  return [...client.connect(at, connection), server.open(at, connection)];
}

function sendFinOfServer(at: number, connection = 1): TrialEvent {
  return { kind: 'fin-sent', node: 'server', peer: 'client', connection, at };
}

function closeOnFin(at: number, connection = 1): TrialEvent[] {
  return [
    { kind: 'fin-received', node: 'client', peer: 'server', connection, at },
    client.destroy(at, { connection, onInput: connection }),
    client.down(at, { connection, onInput: connection }),
  ];
}

function exchange(at: number, connection = 1): TrialEvent[] {
  return [client.send(at, connection), server.receive(at, connection), server.send(at, connection)];
}

function withMiddlebox(middlebox: MiddleboxAction, from = 0, until = 60_000): LiteralLogOptions {
  const links = [{ from: 'client', to: 'server' }];
  return { faults: [{ effect: { kind: 'impairment', links, impairment: { middlebox } }, from, until }] };
}

function withStall(options: LiteralLogOptions): LiteralLogOptions {
  return { ...options, faults: [...(options.faults ?? []), stallDuring(100, 200)] };
}

describe('the fault close with idle', () => {
  const proxy = withMiddlebox({ does: 'close-idle', idle: 600 });
  const closed = [open(0), closeOnFin(602)];

  test('is blamed on no end and no line', () => {
    expect(diagnose(closed, proxy)).toMatchObject({
      headline: 'a proxy closed an idle connection at 0.602 s',
      diagnosis: {
        rule: 'idle-close',
        cause: 'The other end closed the connection after 600 ms of silence; heartbeats come every 1 s.',
        fix: expect.stringContaining('every 300 ms'),
      },
      call: { site: undefined },
    });
  });

  test('is found although a heartbeat left exactly at the limit', () => {
    const events = [open(0), client.send(1000), closeOnFin(1002)];
    const { diagnosis } = diagnose(events, withMiddlebox({ does: 'close-idle', idle: 1000 }));
    expect(diagnosis.cause).toContain('after 1 s of silence; heartbeats come every 1 s');
  });

  test('does not advise a shorter interval if heartbeats were missing', () => {
    const events = [open(0), closeOnFin(5002)];
    const { diagnosis } = diagnose(events, withMiddlebox({ does: 'close-idle', idle: 5000 }));
    expect(diagnosis.cause).toContain('no heartbeat was sent');
    expect(diagnosis.fix).not.toContain('more often');
  });

  test.each<Case>([
    ['the server sent the FIN', [...closed, sendFinOfServer(601)], proxy],
    ['the silence was shorter', [...closed, exchange(100)], proxy],
    ['the fault began later', closed, withMiddlebox({ does: 'close-idle', idle: 600 }, 100)],
    ['the fault had ended', closed, withMiddlebox({ does: 'close-idle', idle: 600 }, 0, 500)],
    ['another fault may explain the silence', closed, withStall(proxy)],
    ['events were omitted', [...closed, omitEventsDuring(100, 200)], proxy],
    ['the log is a summary', closed, { ...proxy, gaps: [{ kind: 'summary' }] }],
  ])('is not the cause if %s', (_, events, options) => {
    expect(diagnose(events, options).diagnosis).toBeUndefined();
  });
});

describe('the fault forget with idle', () => {
  const nat = withMiddlebox({ does: 'expire', idle: 600 });
  const givesUp = [open(0), client.down(3000)];
  const forgotten = [...givesUp, client.send(1000), client.send(2000)];

  test('is the cause if nothing arrived after the silence', () => {
    expect(diagnose(forgotten, nat)).toMatchObject({
      headline: 'a NAT forgot an idle connection, which the client gave up at 3.000 s',
      diagnosis: { rule: 'idle-expiry' },
      call: { site: undefined },
    });
  });

  test('is the cause if it dropped the probes of TCP keepalive', () => {
    const error = { ...client.socketError(3000, 'ETIMEDOUT'), limit: 'keepalive' };
    expect(diagnose([...givesUp, error], nat).diagnosis.rule).toBe('idle-expiry');
  });

  test.each<Case>([
    ['keepalive kept the connection known', [...forgotten, server.receive(2001)], nat],
    ['nothing was sent after the silence', givesUp, nat],
    ['the only message was a farewell', [...givesUp, client.send(3000)], nat],
    ['the limit is longer', forgotten, withMiddlebox({ does: 'expire', idle: 1100 })],
    ['another fault may explain the silence', forgotten, withStall(nat)],
  ])('is not the cause if %s', (_, events, options) => {
    expect(diagnose(events, options).diagnosis).toBeUndefined();
  });
});

describe('a close by the server', () => {
  /** Connection 1 opens at 0, and connection 2 at 10 s. */
  function liveFor(age: number, connection: number): TrialEvent[] {
    const start = (connection - 1) * 10_000;
    const end = start + age;
    return [...open(start, connection), sendFinOfServer(end, connection), ...closeOnFin(end + 1, connection)];
  }
  const closeTwiceAfter = (age: number): LiteralEvents => [liveFor(age, 1), liveFor(age, 2)];
  const sendTwice = (at: number, label?: MessageLabel): LiteralEvents => [
    server.send(at, 1, label),
    server.send(10_000 + at, 2, label),
  ];
  const twice = closeTwiceAfter(700);

  test('is blamed on the server or its proxy, and on no line of the client', () => {
    expect(diagnose(twice, SERVER_IS_COMMAND)).toMatchObject({
      headline: 'the server, or a proxy in front of it, closed an idle connection at 0.700 s',
      end: 'server',
      diagnosis: {
        cause: 'The other end closed the connection after 700 ms of silence; heartbeats come every 1 s.',
      },
      call: { site: undefined },
    });
  });

  test('names the timer of a server that is visible', () => {
    const timer = [server.setTimeout(0, 3, 700), server.fireAndDestroy(700, 3)];
    expect(diagnose([...timer, ...twice])).toMatchObject({
      diagnosis: { rule: 'idle-close' },
      call: { site: 3 },
    });
  });

  test.each<Case>([
    ['it answered a request first', [...twice, exchange(10), exchange(10_010, 2)]],
    ['it sent a close frame', [...twice, ...sendTwice(699, 'close frame')]],
    ['the limit equals the interval', closeTwiceAfter(1000)],
  ])('is an idle timeout if %s', (_, events) => {
    expect(diagnose(events, SERVER_IS_COMMAND).diagnosis?.rule).toBe('idle-close');
  });

  test.each<Case>([
    ['a heartbeat was overdue', closeTwiceAfter(1100)],
    ['it came at once', closeTwiceAfter(400)],
    ['it happened once', [liveFor(700, 1), open(10_000, 2)]],
    ['the silences differ', [liveFor(700, 1), liveFor(900, 2)]],
    [
      'a ping got no answer',
      [...twice, server.receive(5), server.receive(10_005, 2), ...sendTwice(9, 'ping')],
    ],
    ['a message that answers nothing got no answer', [...twice, ...sendTwice(10)]],
    ['it is a maximum age', [...closeTwiceAfter(1700), exchange(1000), exchange(11_000, 2)]],
    ['it is an age of two intervals', [...closeTwiceAfter(2000), exchange(1000), exchange(11_000, 2)]],
    ['the server exited', [...twice, server.exit(750), server.exit(10_750)]],
    ['a fault applied', twice, withStall(SERVER_IS_COMMAND)],
    ['no timer of a visible server made it', twice, {}],
  ])('is no idle timeout if %s', (_, events, options = SERVER_IS_COMMAND) => {
    expect(diagnose(events, options).diagnosis).toBeUndefined();
  });
});
