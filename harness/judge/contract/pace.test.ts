import { expect, test } from 'vitest';
import { DetectorSlowdownGuard } from './pace.ts';

/** Records a million heartbeats. `costOf` gives the time that each takes, in milliseconds. */
function hear(costOf: (heartbeat: number) => number): void {
  let now = 0;
  const pace = new DetectorSlowdownGuard(() => now);
  for (let i = 0; i < 1_000_000; i++) {
    now += costOf(i);
    pace.recordHeartbeat();
  }
}

test('a detector that takes longer with every heartbeat breaks the contract', () => {
  expect(() => hear((heartbeat) => heartbeat / 1e5)).toThrow(/time per heartbeat keeps growing/);
});

test('a slow start does not hide that a detector takes longer with every heartbeat', () => {
  const costOf = (heartbeat: number): number => (heartbeat < 2000 ? 0.5 : heartbeat / 1e6);
  expect(() => hear(costOf)).toThrow(/keeps growing: .* after [2-5]\d{4} heartbeats/);
});

test.each([
  ['a window that fills', (heartbeat: number) => Math.min(heartbeat, 1000) / 5000],
  ['a machine that is slow for a while', (heartbeat: number) => (heartbeat % 5e5 > 4e5 ? 0.17 : 0.035)],
])('%s does not', (_, costOf) => {
  expect(() => hear(costOf)).not.toThrow();
});
