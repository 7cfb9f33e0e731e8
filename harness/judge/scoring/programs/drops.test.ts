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
  (_, system, hasLimit, at, advises) => {
    const pattern = { kind: 'connection', heartbeat: { interval: 1000 }, timeout: 1000, ...system };
    const plan = {
      pattern,
      scenario: { adapt: hasLimit && ['recovery-limit'] },
      phases: [{ name: 'recovery', from: 0 }],
    };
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

test('a late drop has one time in the whole description', () => {
  const pattern = { kind: 'connection', timeout: 1000, watchers: ['client'] };
  const plan = { pattern, scenario: { warmup: 5000 }, phases: [{ name: 'idle', from: 5000 }] };
  const product = { drops: [{ node: 'client', peer: 'server', at: 190_000, reason: '' }] };
  const expectation = { opinion: 'trust', phase: 'idle', from: 10_000, until: 300_000 };
  const link = { from: 'server', to: 'client' };
  const { description } = describeConnectionViolation(expectation, { plan, product }, link, 190_000);
  expect(description.match(/[\d.]+ (s|min)/g)).toEqual(['185.000 s', '185.000 s']);
});
