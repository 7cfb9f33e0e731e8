/** Holds assumed crashes to the real crashes of the reference simulator, far more tightly than `oracle` does. */
import { expect, test } from 'vitest';
import { simulateSeeds } from './coverage.ts';
import { simulateReference } from './reference/simulate.ts';

const WINDOWS = 3000;
const PINGS = 'missed:mode=ping,misses=3,grace=700ms';

test.each([
  ['slow pings', true, 0, 'oneshot', 'latency:700ms,from=observer loss:10%', PINGS],
  ['slow replies', true, 0, 'stream', 'latency:700ms,to=observer loss:10%', PINGS],
  ['held pings and replies', true, 0, 'oneshot', 'partition:for=4s,every.mean=20s,kind=hold', PINGS],
  [
    'a peer that answers after a pause',
    true,
    0,
    'stream',
    'pause:for=4s,every.mean=20s latency:200ms',
    PINGS,
  ],
  ['overtaken pings and replies', true, 0, 'oneshot', 'latency:3s,for=4s,every.mean=20s', PINGS],
  ['round trips at random intervals', true, 0.5, 'oneshot', 'latency:1.5s,jitter=1.4s', 'fixed:5s'],
  ['heartbeats at random intervals', false, 0.9, 'stream', 'latency:300ms loss:10%', 'fixed:5s'],
] as const)(
  'the mean detection time is right with %s',
  async (_, roundTrip, jitter, transport, text, own) => {
    const faults = text.split(' ');
    const detectors = ['fixed:2.5s', own];
    const [rows] = await simulateSeeds(
      [
        ...[
          '--interval',
          '1s',
          '--transport',
          transport,
          '--trials',
          '4',
          '--fault',
          ...faults,
          '-d',
          ...detectors,
        ],
        ...(roundTrip ? ['--round-trip'] : []),
        ...(jitter ? ['--interval-jitter', `${100 * jitter}%`] : []),
      ],
      1,
    );
    const question = { interval: 1000, transport, roundTrip, jitter, faults, detectors };
    for (const [i, { detection_time_mean: real }] of simulateReference(question, 1, WINDOWS).entries()) {
      const { low, high } = rows![i]!.metrics['detection_time_mean']!;
      expect(rows![i]!.figures.assumesCrashes).toBe(true);
      expect(low).toBeLessThan(real.high);
      expect(high).toBeGreaterThan(real.low);
      expect(high! - low!).toBeLessThan(0.1 * real.value);
    }
  },
);
