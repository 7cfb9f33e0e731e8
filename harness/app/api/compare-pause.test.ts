import { expect, test } from 'vitest';
import { compare, defineDetector, run } from '../../index.ts';

function simulate(getTimeout) {
  const create = () => ({ heartbeat: (at, seq) => at + getTimeout(seq) });
  const scenario = {
    heartbeat: { interval: '1s' },
    warmup: '50s',
    duration: '2m',
    faults: [{ fault: 'crash', node: 'senders', at: '100s' }],
  };
  return run({ scenario, detectors: [defineDetector({ name: 'mine', create })], simulate: true, jobs: 1 });
}

test.each([
  ['brings no faster detection', (seq) => (seq < 100 ? 2000 : 5000), 1],
  ['is the price of a shorter timeout', () => 2000, 0],
])('a shorter tolerated pause that %s', async (_, getTimeout, worse) => {
  const { verdicts, scenarios } = await compare(await simulate(() => 5000), await simulate(getTimeout));
  expect(verdicts.worse).toBe(worse);
  expect(scenarios[0].rows[0].lostMetrics).toBeUndefined();
});
