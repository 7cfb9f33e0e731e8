import { expect, test } from 'vitest';
import type { FaultEffect } from '../../../base/model.ts';
import { buildTestConnectionSystem } from '../../../dev/testing/literal-patterns.ts';
import { explainIfInapplicable } from './applicability.ts';

function explain(effect: FaultEffect, senders: string[]): string | undefined {
  const pattern = buildTestConnectionSystem({ commands: ['server'] });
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

test('a command can be paused, but not stalled', () => {
  expect(explain({ kind: 'paused', node: 'server' }, [])).toBeUndefined();
  expect(explain({ kind: 'stalled', node: 'client' }, [])).toBeUndefined();
  expect(explain({ kind: 'stalled', node: 'server' }, [])).toContain('is a command');
});
