import { expect, test } from 'vitest';
import type { PageFault } from '../../../base/model/fault.ts';
import {
  buildRuleContext,
  type LiteralEvents,
  LiteralNode,
  toReadableFinding,
} from '../../../dev/testing/literal-event-logs.ts';
import { explainThrottledTimer } from './throttled-timer.ts';

const client = new LiteralNode('client', 'server');
const server = new LiteralNode('server', 'client');
const SERVER_GIVES_UP = [server.setTimeout(7000, 9, 3000), server.fireAndDestroy(10_000, 9)];

/** The page has its condition from 2 s on. Returns the evidence for the first call that destroys a socket. */
function explain(events: LiteralEvents, condition: PageFault['condition'] = 'hidden'): string | undefined {
  const faults = [{ effect: { kind: 'page', node: 'client', condition }, from: 2000 }] as const;
  const context = buildRuleContext(events, { faults });
  const [call] = context.index.list('destroy-called');
  return toReadableFinding(explainThrottledTimer(context, 'client', call))?.diagnosis.evidence;
}

function sendLastAt(at: number): LiteralEvents {
  return [client.setInterval(at - 1000, 1, 1000), client.fireAndSend(at, 1)];
}

test('blames the overdue timer that sends, and no other', () => {
  expect(explain([client.setInterval(0, 2, 500), ...sendLastAt(7000), ...SERVER_GIVES_UP])).toBe(
    'The tab was hidden at 2.000 s, and the timer of app.mjs:1 started at 7.000 s. It was due after 1 s, and was 2 s overdue when the server closed connection #1.',
  );
});

test('blames a timer that was set while sending', () => {
  expect(explain([client.send(7000), client.setTimeout(7000, 3, 4), ...SERVER_GIVES_UP])).toContain(
    'app.mjs:3',
  );
});

test('blames a late check that closes', () => {
  expect(explain([client.setInterval(3000, 4, 1000), client.fireAndDestroy(9000, 4)])).toContain(
    'app.mjs:4 started at 3.000 s. It was due after 1 s, and ran 5 s late, before the client closed',
  );
});

test('needs a timer that is late by half the timeout', () => {
  expect(explain([...sendLastAt(8000), ...SERVER_GIVES_UP])).toBeDefined();
  expect(explain([...sendLastAt(8001), ...SERVER_GIVES_UP])).toBeUndefined();
});

test.each<[string, LiteralEvents, PageFault['condition']?]>([
  ['only an unrelated timer is late', [client.setInterval(0, 2, 500), ...SERVER_GIVES_UP]],
  ['the sending timer was cleared', [...sendLastAt(7000), client.clear(7500, 1), ...SERVER_GIVES_UP]],
  ['the page is frozen', [...sendLastAt(7000), ...SERVER_GIVES_UP], 'frozen'],
  ['the page is only offline', [...sendLastAt(7000), ...SERVER_GIVES_UP], 'offline'],
  [
    'a timer that was set on hiding closes',
    [...sendLastAt(7000), client.setTimeout(2000, 5, 8000), client.fireAndDestroy(10_000, 5)],
  ],
])('is silent if %s', (_, events, condition) => {
  expect(explain(events, condition)).toBeUndefined();
});
