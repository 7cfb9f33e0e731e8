import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { runFromOptions } from '../../../app/api/run.ts';

const FILE = fileURLToPath(new URL('../../../dev/testing/subjects/declared-system.ts', import.meta.url));

/** Renewals come every 2 s, and the observer takes over after 15 s. Each of ten faults meets one sender. */
async function simulate(settings, fault, keys = {}) {
  const { json } = await runFromOptions({
    scenario: {
      name: 'lease',
      topology: { shape: 'star', senders: 1 },
      phases: [
        { name: 'faults', for: '1010s', faults: [{ ...fault, at: '10s', every: '100300ms' }] },
        { name: 'crash', for: '1m', faults: [{ fault: 'crash', node: 'n1' }] },
      ],
      ...keys,
    },
    detectors: [`system:${FILE}:${settings}`],
    simulate: true,
    trials: 1,
    jobs: 1,
  });
  return json.scenarios[0].rows[0];
}

const partition = (length) => ({
  fault: 'partition',
  from: 'n1',
  to: 'observers',
  kind: 'hold',
  for: length,
});
const pause = (length) => ({ fault: 'pause', node: 'n1', for: length });

test.each([
  ['a partition beyond its deadline', 10, 'deadline=8s', partition('9s')],
  ['a partition within its deadline', 0, 'deadline=8s', partition('5s')],
  ['the same partition without a lease', 0, 'deadline=0s', partition('9s')],
  ['a partition that the observer suspects too', 10, 'deadline=8s', partition('20s')],
  ['a pause beyond its deadline', 0, 'deadline=8s', pause('12s')],
  ['a pause beyond the lease', 10, 'deadline=8s', pause('16s')],
  ['a pause beyond a final deadline', 10, 'deadline=8s,final=1', pause('9s')],
  [
    'an outage that its retries outlast',
    0,
    'deadline=8s,retry=100ms',
    { ...partition('7s'), kind: 'retransmit' },
  ],
  [
    'an outage beyond its retries',
    10,
    'deadline=8s,retry=100ms',
    { ...partition('11s'), kind: 'retransmit' },
  ],
])('a holder that meets %s has %i false positives', async (_, expected, settings, fault) => {
  expect((await simulate(settings, fault)).figures.falsePositives).toBe(expected);
});

test.each([
  ['deadline=8s', 13_000],
  ['deadline=8s,final=1', 6000],
])('with %s, the observer detects a crash, and the tolerated pause is %i ms', async (settings, tolerated) => {
  const { figures } = await simulate(settings, pause('1ms'));
  expect(figures.slowest).toBeGreaterThanOrEqual(13_000);
  expect(figures.toleratedPause.time / 1000).toBeCloseTo(tolerated / 1000, 1);
});

test('a row explains a false positive by the deadline of the holder, and names what it assumes', async () => {
  const { longest, assumes } = await simulate('deadline=8s', partition('9s'));
  expect(longest.incident.allowed).toBeCloseTo(8000);
  expect(assumes).toBe('the client is idle');
});
