import { describe, expect, test } from 'vitest';
import { defineDetector } from '../../../base/detector.ts';
import { parseDetectorInputs } from '../../../candidates/loading/resolve.ts';
import { scoreSimulatedScenario } from '../../../dev/testing/score-simulated.ts';
import { sweep } from '../../../dev/testing/subjects/monitors.js';

/** @param getTimeout takes the number of heartbeats so far, and returns a timeout in milliseconds */
function byAge(getTimeout) {
  const create = () => {
    let count = 0;
    return { heartbeat: (at) => at + getTimeout(count++) };
  };
  return defineDetector({ name: 'mine', create });
}

async function judge(detector, thresholds, scenario = {}) {
  return (await score(detector, thresholds, scenario)).checks[0];
}

function score(detector, thresholds, scenario) {
  return scoreSimulatedScenario(
    {
      name: 'aging',
      warmup: '2s',
      heartbeat: { interval: '1s' },
      background: [{ fault: 'loss', rate: '2%' }],
      duration: '30m',
      trials: 8,
      assumeCrashes: true,
      thresholds,
      ...scenario,
    },
    { detectors: parseDetectorInputs([detector], '.') },
  );
}

const RATE = { false_positive_rate: '< 20/h' };
const DETECTION = { detection_time: 'p(99) < 4.5s' };

test.each([
  ['a start-up grace', byAge((count) => (count < 6000 ? 8500 : 1500)), RATE, '1.5 s instead of 8.5 s'],
  [
    'a change after any probe for a constant timeout',
    byAge((count) => (count < 50_000 ? 8500 : 1500)),
    RATE,
    '1.5 s',
  ],
  ['a timeout that grows with uptime', byAge((count) => 3500 + count / 50), DETECTION, 'instead of 3.5'],
])(
  '%s fails the limit that it breaks, despite a written warm-up',
  async (_, detector, thresholds, timeouts) => {
    expect(await judge(detector, thresholds)).toMatchObject({
      verdict: 'fail',
      likely: expect.stringMatching(new RegExp(`age: after 100,000 heartbeats.*${timeouts}`)),
    });
  },
);

test.each([
  ['a grace after which the limit still holds', byAge((count) => (count < 6000 ? 8500 : 3500)), RATE],
  ['growth that stays within the limit', byAge((count) => 3500 + count / 500), DETECTION],
  ['growth under a limit on false positives', byAge((count) => 3500 + count / 50), RATE],
  ['a sweep', defineDetector({ name: 'mine', monitor: sweep }), DETECTION],
])('%s passes', async (_, detector, thresholds) => {
  expect((await judge(detector, thresholds)).verdict).toBe('pass');
});

const overflow = () => {
  throw new RangeError('counter overflow');
};

describe.each([
  ['a limit on detection', DETECTION],
  ['a limit on false positives', RATE],
  ['no limit', {}],
])('with %s, the row of an old detector fails', (_, thresholds) => {
  test.each([
    ['if it throws', (count) => (count < 65_536 ? 3500 : overflow()), /counter overflow/],
    ['if it returns NaN', (count) => (count < 65_536 ? 3500 : Number.NaN), /not a number/],
    ['if it returns NaN once', (count) => (count === 65_536 ? Number.NaN : 3500), /not a number/],
  ])('%s', async (_, getTimeout, error) => {
    const { rows, checks } = await score(byAge(getTimeout), thresholds, { duration: '1m', trials: 1 });
    expect(rows[0].error).toMatch(error);
    expect(checks.map(({ verdict }) => verdict)).toEqual(Object.keys(thresholds).map(() => 'fail'));
  });
});

test('a detector ages on the losses of its own scenario', async () => {
  const limit = { detection_time: 'p(99) < 3s' };
  const lossOf = (rate) => ({ background: [{ fault: 'loss', rate }] });
  expect((await judge('increasing:timeout=1.5s', limit, lossOf('2%'))).verdict).toBe('fail');
  expect((await judge('increasing:timeout=2.5s', limit, lossOf('0.01%'))).verdict).toBe('pass');
});

test('a script’s single outage does not age a detector, but a recurring one does', async () => {
  const pause = { fault: 'pause', node: 'senders', for: '20s' };
  const withFault = (fault) => ({ background: [], duration: '5m', faults: [fault] });
  const judgeWith = (fault) => judge('increasing:timeout=2.5s', DETECTION, withFault(fault));
  expect((await judgeWith({ ...pause, at: '1m' })).verdict).toBe('pass');
  expect((await judgeWith({ ...pause, every: '4m' })).verdict).toBe('fail');
});

test('a detector that is lenient only at night fails', async () => {
  const heartbeat = (at) => at + (new Date().getUTCHours() < 6 ? 8500 : 1500);
  const nightly = defineDetector({ name: 'mine', create: () => ({ heartbeat }) });
  expect(await judge(nightly, RATE)).toMatchObject({
    verdict: 'fail',
    measured: { value: expect.closeTo(53, -1.3) },
  });
});

test('a simulation without a written warm-up outlasts a start-up grace', async () => {
  const graceful = byAge((count) => (count < 6000 ? 8500 : 1500));
  const detectors = parseDetectorInputs([graceful], '.');
  const scenario = { name: 'aging', duration: '10m', background: [{ fault: 'loss', rate: '2%' }] };
  const { rows } = await scoreSimulatedScenario(
    { ...scenario, heartbeat: { interval: '1s' } },
    { detectors },
  );
  expect(rows[0].metrics.false_positive_rate.value).toBeGreaterThan(40);
});
