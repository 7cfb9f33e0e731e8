/** The metric `tolerated_pause`, against arithmetic and against injected pauses. */
import { expect, test } from 'vitest';
import { defineDetector } from '../../../base/detector.ts';
import { parseDetectorInputs } from '../../../candidates/loading/resolve.ts';
import { scoreSimulatedScenario } from '../../../dev/testing/score-simulated.ts';

/** On regular heartbeats, Pekko's own class times out after 2,187 ms with these values. */
const SHARP_AKKA = 'akka:threshold=213,window=100,minStd=10ms,pause=1s';

function score(detector, scenario = {}, interval = 1000) {
  return scoreSimulatedScenario(
    {
      heartbeat: { interval: `${interval}ms` },
      warmup: '120 interval',
      duration: '20 interval',
      ...scenario,
    },
    { detectors: parseDetectorInputs([detector], '.') },
  );
}

test.each([1000, 30_000])('is a fixed timeout minus the interval of %i ms', async (interval) => {
  const thresholds = { tolerated_pause: '>= 4 interval' };
  const { rows, checks } = await score(
    `fixed:timeout=${5 * interval}ms|${5 * interval - 1}ms|1ms`,
    { thresholds },
    interval,
  );
  expect(rows.map(({ metrics }) => metrics['tolerated_pause'].value)).toEqual([
    4 * interval,
    4 * interval - 1,
    0,
  ]);
  expect(checks.map(({ verdict }) => verdict)).toEqual(['pass', 'fail', 'fail']);
});

test('is that of the calmest link, on which an adaptive timeout is shortest', async () => {
  const background = [{ fault: 'latency', from: ['n1', 'n2'], delay: '200ms', jitter: '150ms' }];
  const { rows } = await score(SHARP_AKKA, { background });
  expect(rows[0].figures.toleratedPause).toEqual({
    time: expect.closeTo(1187, -0.5),
    // No heartbeat follows the last of 20.
    samples: 19,
    isSettled: true,
  });
});

test.each([
  // Two jitters of ±100 ms differ by over 172 ms once in 100 times.
  ['jitter', 'oneshot', { fault: 'latency', delay: '200ms', jitter: '100ms' }, 828],
  [
    'a delay that lets later heartbeats overtake',
    'oneshot',
    { fault: 'latency', delay: '1500ms', for: '1s', every: '10s' },
    0,
  ],
  ['lost heartbeats', 'oneshot', { fault: 'loss', rate: '10%' }, 1000],
  ['retransmitted heartbeats', 'stream', { fault: 'loss', rate: '10%' }, 1000],
  ['held heartbeats', 'oneshot', { fault: 'partition', kind: 'hold', for: '1s', every: '10s' }, 1000],
  ['reordered heartbeats', 'oneshot', { fault: 'reorder', rate: '10%', by: '300ms' }, 1000],
  ['a paused sender', 'oneshot', { fault: 'pause', node: 'senders', for: '1s', every: '10s' }, 1000],
  ['a paused observer', 'oneshot', { fault: 'pause', node: 'observer', for: '1s', every: '10s' }, 1000],
])('of a 2 s timeout, with %s, is as by hand', async (_, transport, fault, expected) => {
  const heartbeat = { interval: '1s', transport };
  const { rows } = await score('fixed:2s', { heartbeat, duration: '30m', faults: [fault] });
  expect(Math.abs(rows[0].figures.toleratedPause.time - expected)).toBeLessThan(
    expected === 828 ? 10 : 0.001,
  );
});

test.each([
  [200, 4000],
  [50, 1000],
])('is a p1, if one timeout in %i is short', async (period, expected) => {
  const heartbeat = (at, seq) => at + (seq % period === 0 ? 2000 : 5000);
  const { rows } = await score(defineDetector({ name: 'dips', create: () => ({ heartbeat }) }), {
    duration: '1h',
    trials: 5,
  });
  expect(rows[0].figures.toleratedPause.time).toBe(expected);
});

test('passes no threshold before the detector has settled, and fails one that the old detector breaks', async () => {
  const judge = (limits) => score(SHARP_AKKA, { warmup: '30s', thresholds: { tolerated_pause: limits } });
  const { rows, checks } = await judge(['> 0.1s', { limit: '> 5s', level: 'warn' }]);
  expect(rows[0].figures.toleratedPause.time).toBeGreaterThan(1500);
  expect(checks).toMatchObject([{ verdict: 'inconclusive' }, { verdict: 'fail' }]);
  expect((await judge('> 1.5s')).checks).toMatchObject([
    { verdict: 'fail', likely: expect.stringContaining('age') },
  ]);
});

test.each(['fixed:timeout=5s', 'phi:window=100', SHARP_AKKA])(
  '%s survives 0.9 times the metric, but not an interval more',
  async (detector) => {
    const senders = 200;
    const network = {
      topology: { shape: 'star', senders },
      background: [{ fault: 'latency', delay: '40ms', jitter: '30ms' }],
    };
    const { time } = (await score(detector, network)).rows[0].figures.toleratedPause;
    const measureSuspectedShare = async (length) => {
      const faults = [{ fault: 'pause', node: 'senders', at: '1s', for: `${Math.round(length)}ms` }];
      return (await score(detector, { ...network, faults })).rows[0].figures.falsePositives / senders;
    };
    expect(await measureSuspectedShare(0.9 * time)).toBeLessThanOrEqual(0.02);
    expect(await measureSuspectedShare(time + 1000)).toBeGreaterThan(0.5);
  },
);

test('akka saturates where Pekko 1.1.3 does, at a timeout of 3,160 ms', async () => {
  const { rows } = await score('akka:threshold=300|1000,window=100,pause=0ms');
  const timeouts = rows.map(({ figures }) => figures.toleratedPause.time + 1000);
  expect(timeouts).toEqual([expect.closeTo(3104, -1), expect.closeTo(3160, -1)]);
});

test('has an interval where it varies, which thresholds use', async () => {
  const jittery = {
    background: [{ fault: 'latency', delay: '200ms', jitter: '150ms' }],
    duration: '1h',
    trials: 2,
  };
  const { value, low, high } = (await score('phi:window=100', jittery)).rows[0].metrics['tolerated_pause'];
  expect([low < value, value < high]).toEqual([true, true]);
  const verdicts = [];
  for (const limit of [0.99 * low, value, 1.01 * high]) {
    const thresholds = { tolerated_pause: `>= ${limit.toFixed(3)}ms` };
    verdicts.push((await score('phi:window=100', { ...jittery, thresholds })).checks[0].verdict);
  }
  expect(verdicts).toEqual(['pass', 'inconclusive', 'fail']);
});
