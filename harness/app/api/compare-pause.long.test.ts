import { expect, test } from 'vitest';
import { compare, defineDetector, run } from '../../index.ts';

const defineTimeout = (getTimeout) =>
  defineDetector({ name: 'mine', create: () => ({ heartbeat: (at, seq) => at + getTimeout(seq) }) });

function simulate(detector, seed = 1) {
  const scenario = {
    heartbeat: { interval: '1s' },
    warmup: '50s',
    duration: '2m',
    faults: [{ fault: 'crash', node: 'senders', at: '100s' }],
  };
  return run({ scenario, detectors: [detector], seed, simulate: true, jobs: 1 });
}

const MINE = defineTimeout(() => 5000);

test.each([
  ['nobody asked for', MINE, defineTimeout(() => 2000), 1, { verdict: 'worse' }],
  ['nobody asked for, in other trials', MINE, defineTimeout(() => 2000), 2, { verdict: 'worse' }],
  [
    'is the price of a written timeout',
    'fixed:5s',
    'fixed:2s',
    1,
    { verdict: 'inconclusive', isTradeOff: true },
  ],
  ['is within the margin', 'fixed:5s', 'fixed:4.9s', 1, { verdict: 'no difference' }],
])('a shorter tolerated pause that %s', async (_, before, after, seed, expected) => {
  const sides = [await simulate(before), await simulate(after, seed)];
  const { verdicts, scenarios } = await compare(...sides, { unpaired: seed !== 1 });
  const { comparisons, lostMetrics } = scenarios[0].rows[0];
  expect(comparisons.find(({ metric }) => metric === 'tolerated_pause')).toMatchObject(expected);
  expect(verdicts.worse).toBe(expected.verdict === 'worse' ? 1 : 0);
  expect(lostMetrics).toBeUndefined();
});
