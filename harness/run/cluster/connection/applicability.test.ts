import { expect, test } from 'vitest';
import type { FaultEffect } from '../../../base/model.ts';
import { explainIfInapplicable } from './applicability.ts';

function explain(effect: FaultEffect, senders: string[]): string | undefined {
  const connection = { interval: 1, timeout: 1, watchers: ['client'], commands: ['server'] } as const;
  const pattern = { label: 'a', name: 'a', params: {}, connection };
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
