import { expect, test } from 'vitest';
import { buildRuleContext, LiteralNode } from '../../../dev/testing/literal-event-logs.ts';
import { diagnoseDefect } from './defects.ts';
import { explainCallWithoutAttempt } from './prompts.ts';

const client = new LiteralNode('client', 'server');

test.each([
  ['stays open', [], 11_000],
  ['is dropped by the server', [client.closed(26_001, 2)], 26_000],
])('a call during a handshake is blamed after a retry, if the first socket %s', (_, ending, at) => {
  const context = buildRuleContext([
    client.attempt(1000, 2),
    { at: 1100, kind: 'called', node: 'client', name: 'connect' },
    client.attempt(1100, 3),
    client.closed(10_500, 3),
    client.setTimeout(10_500, 1, 500),
    client.fireAndAttempt(11_000, 1, 4),
    ending,
  ]);
  const place = { node: 'client', peer: 'server', since: 11_000, at };
  const symptom = { kind: 'defect', defect: 'duplicate-connection', description: '', ...place } as const;
  expect(diagnoseDefect(context, symptom).diagnosis).toMatchObject({
    rule: 'call-while-connected',
    evidence: expect.stringContaining('A call of connect() at 1.100 s began connection #3'),
  });
});

test.each([
  [2000, expect.stringContaining('failed with "bug"')],
  [1000, undefined],
])(
  'a call that throws at 2 s is blamed only if the socket was still open (closed at %d)',
  (closedAt, evidence) => {
    const call = { at: 2000, node: 'client', name: 'connect' };
    const context = buildRuleContext([
      client.connect(0),
      { ...call, kind: 'called' },
      { ...call, kind: 'call-refused', message: 'bug' },
      client.closed(closedAt),
    ]);
    const [closed] = context.index.list('closed', 'client');
    const finding = explainCallWithoutAttempt(context, { client: 'client', closed, at: 9000 });
    expect(finding?.diagnosis.evidence).toEqual(evidence);
  },
);

test.each([
  ['retry', /^Let retry\(\) reset the count/],
  ['leave', /^If leave\(\) is meant to stop the client/],
])('the fix for a call of %s() without an attempt depends on its name', (name, fix) => {
  const closed = { at: 1000, kind: 'closed', node: 'client', connection: 1 } as const;
  const context = buildRuleContext([closed, { at: 2000, kind: 'called', node: 'client', name }]);
  const finding = explainCallWithoutAttempt(context, { client: 'client', closed, at: 9000 });
  expect(finding?.diagnosis.fix).toMatch(fix);
});
