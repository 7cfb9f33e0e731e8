import { expect, test } from 'vitest';
import type { Ms } from '../../../base/model/cluster.ts';
import type { LinkImpairment } from '../../../base/model/fault.ts';
import {
  buildRuleContext,
  type LiteralEvents,
  LiteralNode,
} from '../../../dev/testing/literal-event-logs.ts';
import { explainShortHandshakeLimit } from './handshake-limit.ts';

const client = new LiteralNode('client', 'server');
const LINKS = [
  { from: 'client', to: 'server' },
  { from: 'server', to: 'client' },
];
const SLOW = { delay: 250 };

/** A timer of line `site` ends an attempt. */
function abortAt(at: Ms, connection: number, limit: Ms = 400, site = 1): LiteralEvents {
  return [
    client.attempt(at, connection),
    client.setTimeout(at, connection, limit, { site }),
    client.fireAndDestroy(at + limit, connection, connection),
    client.closed(at + limit, connection),
  ];
}

function diagnose(events: LiteralEvents, impairments: LinkImpairment[] = [SLOW]) {
  const faults = impairments.map((impairment) => ({
    effect: { kind: 'impairment', links: LINKS, impairment } as const,
    from: 0,
  }));
  const context = buildRuleContext([client.connect(0), client.closed(500), ...events], { faults });
  return explainShortHandshakeLimit(context, { client: 'client', at: 20_000 });
}

const TWO_ABORTS = [...abortAt(1000, 2), ...abortAt(5000, 3)];

test('a limit below one round trip is named, with its line', () => {
  expect(diagnose(TWO_ABORTS)).toMatchObject({
    headline: expect.stringMatching(/500 ms.*handshake limit of 400 ms/),
    diagnosis: { rule: 'handshake-limit-too-short' },
    call: { site: 1 },
  });
});

test('so is a limit that ends a handshake of several round trips', () => {
  const events = [
    ...abortAt(1000, 2, 900),
    client.open(1500, 2),
    ...abortAt(5000, 3, 900),
    client.open(5500, 3),
  ];
  expect(diagnose(events)?.diagnosis.rule).toBe('handshake-limit-too-short');
});

test.each<[string, LiteralEvents, LinkImpairment[]]>([
  ['one attempt', abortAt(1000, 2), [SLOW]],
  ['a fast link', TWO_ABORTS, []],
  ['a link that spares handshakes', TWO_ABORTS, [{ ...SLOW, whileUp: true }]],
  ['a link that also loses packets', TWO_ABORTS, [SLOW, { loss: 0.5 }]],
  ['a server that does not answer', [...abortAt(1000, 2, 3000), ...abortAt(5000, 3, 3000)], [SLOW]],
  ['timers of two lines', [...abortAt(1000, 2), ...abortAt(5000, 3, 400, 2)], [SLOW]],
  [
    'a later attempt that ends otherwise',
    [...TWO_ABORTS, client.attempt(9000, 4), client.closed(9500, 4)],
    [SLOW],
  ],
])('%s proves nothing', (_, events, impairments) => {
  expect(diagnose(events, impairments)).toBeUndefined();
});
