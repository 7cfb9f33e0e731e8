import { expect, test } from 'vitest';
import type { FaultEffect } from '../../../base/model.ts';
import { buildTestConnectionSystem } from '../../../dev/testing/literal-patterns.ts';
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
