import { expect, test } from 'vitest';
import type { FaultEffect } from '../../../base/model/fault.ts';
import { buildTestConnectionSystem } from '../../../dev/testing/literal-patterns.ts';
import { pretendOperatingSystem } from '../../../dev/testing/operating-system.ts';
import { LIVE_CONNECTION_CAPABILITIES, VIRTUAL_CONNECTION_CAPABILITIES } from '../../cluster/capabilities.ts';
import { explainIfInapplicable } from './applicability.ts';

function explain(effect: FaultEffect, senders: string[], mode = 'live'): string | undefined {
  const pattern = buildTestConnectionSystem({ commands: ['server'], mode });
  return explainIfInapplicable(
    { pattern, faultEvents: [{ fault: 'f', from: 0, until: 1, effect }] },
    senders,
  );
}

test('traffic needs a send function', () => {
  const traffic = { kind: 'traffic', node: 'client', bytes: 1, perSecond: 1, burst: 0 } as const;
  expect(explain(traffic, ['client'])).toBeUndefined();
  expect(explain(traffic, [])).toContain('no send function');
});

test('a command can be stalled, and gets traffic only live and if it asks for it', () => {
  const traffic = { kind: 'traffic', node: 'server', bytes: 1, perSecond: 1, burst: 0 } as const;
  expect(explain({ kind: 'stalled', node: 'server' }, [])).toBeUndefined();
  expect(explain(traffic, ['server'])).toBeUndefined();
  expect(explain(traffic, [])).toContain("send: 'stdin'");
  expect(explain(traffic, ['server'], 'virtual')).toContain('run it live');
});

test.each<[FaultEffect, string]>([
  [{ kind: 'stalled', node: 'server' }, 'Windows cannot pause'],
  [{ kind: 'down', node: 'client', grace: 1 }, 'Windows has no SIGTERM'],
  [{ kind: 'down', node: 'server', grace: 1, callsClose: true }, 'Windows has no SIGTERM'],
])('only Windows skips %j, which needs a signal', (effect, reason) => {
  expect(explain(effect, [])).toBeUndefined();
  pretendOperatingSystem('win32');
  expect(explain(effect, [])).toContain(reason);
  expect(explain(effect, [], 'virtual') ?? '').not.toContain('Windows');
});

test('Windows crashes any end, stalls and closes a function, and pauses only in virtual time', () => {
  expect(LIVE_CONNECTION_CAPABILITIES.refuses('pause', 'stream')).toBeUndefined();
  pretendOperatingSystem('win32');
  expect(explain({ kind: 'down', node: 'server' }, [])).toBeUndefined();
  expect(explain({ kind: 'stalled', node: 'client' }, [])).toBeUndefined();
  expect(explain({ kind: 'down', node: 'client', grace: 1, callsClose: true }, [])).toBeUndefined();
  expect(LIVE_CONNECTION_CAPABILITIES.refuses('pause', 'stream')).toContain('Windows cannot pause');
  expect(VIRTUAL_CONNECTION_CAPABILITIES.refuses('pause', 'stream')).toBeUndefined();
});
