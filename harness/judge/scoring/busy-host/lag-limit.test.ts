import { expect, test } from 'vitest';
import { findLagLimit } from './lag-limit.ts';

const TIMEOUT = 2400;

const link = (impairment) => ({
  from: 0,
  until: 9000,
  effect: { kind: 'impairment', links: [], impairment },
});
const stall = (length) => ({ from: 100, until: 100 + length, effect: { kind: 'stalled', node: 'client' } });

test.each([
  ['no fault', [], 800],
  ['a partition', [link({ cut: 'hold' })], 800],
  ['a stall that must be detected', [stall(5000)], 800],
  ['a slow link', [link({ delay: 600, jitter: 120 })], 480],
  ['a short stall on a slow link', [link({ delay: 250 }), stall(1200)], 350],
  ['faults that leave almost nothing of the timeout', [link({ delay: 1190 })], 300],
])('the lag limit with %s', (_, faultEvents, limit) => {
  expect(findLagLimit(faultEvents, TIMEOUT)).toBeCloseTo(limit);
});
