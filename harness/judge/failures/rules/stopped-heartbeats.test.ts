import { expect, test } from 'vitest';
import {
  buildRuleContext,
  type LiteralEvents,
  LiteralNode,
  omitEventsDuring,
  toReadableFinding,
} from '../../../dev/testing/literal-event-logs.ts';
import { explainStoppedHeartbeats } from './stopped-heartbeats.ts';

const client = new LiteralNode('client', 'server');
const SYMPTOM = {
  kind: 'defect',
  defect: 'stopped-heartbeats',
  description: '',
  node: 'client',
  peer: 'server',
  since: 2000,
  at: 20_000,
} as const;
const FIRST_BEAT = [client.connect(0), client.setInterval(0, 1, 1000), client.fireAndSend(1000, 1)];

function diagnose(events: LiteralEvents): ReturnType<typeof toReadableFinding> {
  return toReadableFinding(explainStoppedHeartbeats(buildRuleContext(events), SYMPTOM));
}

test('a timer that was cleared for good is the cause, and the evidence names the line that cleared it', () => {
  expect(diagnose([...FIRST_BEAT, client.clear(1500, 1, { site: 7 })])).toMatchObject({
    diagnosis: {
      rule: 'no-heartbeats',
      evidence: expect.stringContaining('cleared at 1.500 s by app.mjs:7'),
    },
    events: ['sent at 1000', 'timer-cleared at 1500'],
    call: { site: 1 },
  });
});

test('a timer that fires twice without a message is the cause', () => {
  expect(diagnose([...FIRST_BEAT, client.fire(3000, 1), client.fire(4000, 1)])).toMatchObject({
    diagnosis: { rule: 'heartbeat-without-effect' },
    call: { site: 1 },
  });
});

test.each<[string, LiteralEvents]>([
  ['is set again', [client.clear(1500, 1), client.setTimeout(1600, 2, 60_000, { site: 1 })]],
  ['may have been set again among omitted events', [client.clear(1500, 1), omitEventsDuring(1600, 1700)]],
  ['ended with its process', [client.exit(1500)]],
])('a timer that %s proves no cause', (_, events) => {
  expect(diagnose([...FIRST_BEAT, ...events])).toEqual({ events: ['sent at 1000'], call: { site: 1 } });
});

test('a timer that only sent a greeting is not blamed', () => {
  const greeting = [client.connect(0), client.setTimeout(0, 1, 10), client.fireAndSend(10, 1)];
  expect(diagnose([...greeting, client.send(1010)])).toBeUndefined();
});

test('a timer that still sends is no cause', () => {
  expect(diagnose([...FIRST_BEAT, client.fireAndSend(3000, 1), client.fireAndSend(4000, 1)])).toBeUndefined();
});
