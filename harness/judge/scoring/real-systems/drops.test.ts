import { expect, test } from 'vitest';
import { describeConnectionViolation } from './drops.ts';

test.each([
  ['a live built-in scenario', { mode: 'live' }, true, 10_000, true],
  ['a loss after the deadline', { mode: 'live' }, true, 11_000, false],
  ['a scenario of the user', { mode: 'live' }, undefined, 10_000, false],
  ['a declared limit', { mode: 'live', recoveryLimit: 20_000 }, true, 10_000, false],
  ['a simulation', { mode: 'virtual' }, true, 10_000, false],
])(
  'a late reconnect advises a longer wait only if flatline cut it short: %s',
  (_, system, isBuiltIn, at, advises) => {
    const pattern = { kind: 'connection', heartbeat: { interval: 1000 }, timeout: 1000, ...system };
    const plan = { pattern, scenario: { isBuiltIn }, phases: [{ name: 'recovery', from: 0 }] };
    const expectation = { opinion: 'trust', phase: 'recovery', from: 10_000, until: 12_000 };
    const { description } = describeConnectionViolation(
      expectation,
      { plan },
      { from: 'server', to: 'client' },
      at,
    );
    expect(description.endsWith('--simulate, which allows 5 min')).toBe(advises);
  },
);
