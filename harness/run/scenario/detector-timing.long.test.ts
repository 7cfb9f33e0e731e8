/** The verdicts of the suite `ci`. */

import { describe, expect, test } from 'vitest';
import { defineDetector } from '../../base/detector.ts';
import { parseDetectorInputs } from '../../candidates/loading/resolve.ts';
import { scoreSimulatedScenario } from '../../dev/testing/score-simulated.ts';
import * as monitors from '../../dev/testing/subjects/monitors.js';
import { findSuite } from './find.ts';

/** These have their tests in `observer-scenarios.long.test.ts`. */
const FOR_OBSERVERS = ['ci-peers', 'ci-observer'];
const scenarios = (await findSuite('ci')).scenarios.filter((name) => !FOR_OBSERVERS.includes(name));

/** Returns the names of the scenarios in which each detector has violated a check of this level. */
async function listViolations(inputs, interval, level = 'fail') {
  const overrides = { detectors: parseDetectorInputs(inputs, '.'), interval: [interval] };
  const results = await Promise.all(scenarios.map((name) => scoreSimulatedScenario(name, overrides)));
  return results[0].rows.map(({ label }) =>
    results
      .filter(({ checks }) =>
        checks.some((check) => check.row === label && check.level === level && check.verdict !== 'pass'),
      )
      .map(({ name }) => name),
  );
}

describe.each([100, 1000, 30_000])('with a heartbeat every %i ms', (interval) => {
  const fixed = (intervals) => `fixed:timeout=${intervals * interval}ms`;

  test('correct detectors pass, also without a margin by design', async () => {
    const correct = [fixed(2.5), fixed(60), 'phi', 'bertier', 'rto'];
    expect(await listViolations(correct, interval)).toEqual(correct.map(() => []));
  });

  test('a timeout fails if it is no longer than the interval, or computed and beyond the ceiling', async () => {
    const beyond = 101 + 120_000 / interval;
    expect(await listViolations([fixed(1), `missed:${beyond}`, fixed(beyond)], interval)).toEqual([
      ['ci-calm'],
      ['ci-crash', 'ci-partition'],
      [],
    ]);
  });
});

test('not tolerating one lost heartbeat only warns', async () => {
  const pair = ['fixed:timeout=1800ms', 'fixed:timeout=2500ms'];
  expect(await listViolations(pair, 1000)).toEqual([[], []]);
  expect(await listViolations(pair, 1000, 'warn')).toEqual([['ci-hiccups'], []]);
});

test('a detector with a margin fails for one false positive, and for a suspicion that never ends', async () => {
  const create = () => {
    let count = 0;
    return { heartbeat: (at, seq) => (seq === count++ ? at + 3500 : at) };
  };
  const unforgiving = defineDetector({ name: 'unforgiving', create });
  const heartbeat = (at, seq) => at + (seq === 35 ? 500 : 3500);
  const twitchy = defineDetector({ name: 'twitchy', create: () => ({ heartbeat }) });
  const [ofUnforgiving, ofTwitchy] = await listViolations([unforgiving, twitchy], 1000);
  expect(ofUnforgiving).toContain('ci-partition');
  expect(ofTwitchy).toEqual(['ci-calm', 'ci-rare-losses']);
});

test('each detector has its own deadline, and a misfit is explained', async () => {
  const detectors = parseDetectorInputs(['fixed:timeout=3s|10s', 'missed:3600,grace=0ms'], '.');
  const { checks } = await scoreSimulatedScenario('ci-crash', { detectors });
  expect(checks.filter(({ phase }) => phase === 'crash')).toMatchObject([
    { condition: 'n1 suspected by all within 15s of crash', verdict: 'pass' },
    { condition: 'n1 suspected by all within 50s of crash', verdict: 'pass' },
    { why: expect.stringContaining('1 h does not fit a heartbeat every 1 s'), verdict: 'fail' },
  ]);
});

const MONITORS = { ...monitors };
const defineMonitor = (name, style, params = {}) =>
  defineDetector({ name, monitor: (_, context) => MONITORS[style](params, context) });

test('correct monitors pass, also with a long probation', async () => {
  const styles = ['restartedTimer', 'sweep', 'missCounter', 'lazyTimer', 'timedProbation'];
  const correct = [
    ...styles.map((style) => defineMonitor(style, style)),
    defineMonitor('rise', 'recoveryThreshold', { rise: 30 }),
  ];
  expect(await listViolations(correct, 1000)).toEqual(correct.map(() => []));
});

test.each([
  ['restartedTimer', 'no-clear', 'ci-calm'],
  ['restartedTimer', 'no-trust', 'ci-partition'],
  ['restartedTimer', 'fires-once', 'ci-partition'],
  ['missCounter', 'no-reset', 'ci-partition'],
])('%s with the bug %s fails %s', async (style, bug, scenario) => {
  const [failed] = await listViolations([defineMonitor(bug, style, { bug })], 1000);
  expect(failed).toContain(scenario);
});

test('a timeout that grows with uptime fails', async () => {
  const growing = defineDetector({
    name: 'growing',
    create: () => ({ heartbeat: (at, seq) => at + 3000 + seq }),
  });
  expect(await listViolations([growing], 1000)).toEqual([['ci-crash', 'ci-partition']]);
});

/** Suspects after 3.5 intervals of silence. `isTrusted` gets the lost heartbeats before each one that arrives. */
function defineByLosses(name, createPolicy) {
  const create = (_, { interval }) => {
    const isTrusted = createPolicy();
    let next = 0;
    return {
      heartbeat(at, seq) {
        const lost = seq - next;
        next = seq + 1;
        return isTrusted(lost, seq) ? at + 3.5 * interval : at;
      },
    };
  };
  return defineDetector({ name, create });
}

/** Only a long outage ends a suspicion. */
function createStuckStage() {
  let isStuck = false;
  return (lost) => {
    if (lost >= 3) isStuck = lost < 8;
    return !isStuck;
  };
}

/** From the fourth outage on, suppresses the peer for this many heartbeats. */
const dampFor = (heartbeats) => () => {
  let outages = 0;
  let until = 0;
  return (lost, seq) => {
    if (lost >= 3 && ++outages >= 4) until = seq + heartbeats;
    return seq >= until;
  };
};

/** Suspects at the fifth single loss within this many intervals. */
const countLossesWithin = (window) => () => {
  const losses = [];
  return (lost, seq) => lost !== 1 || losses.push(seq) < 5 || seq - losses.at(-5) > window;
};

test.each([
  ['a suspicion that only a long outage ends', createStuckStage, ['ci-flaps']],
  ['damping that ends within a day', dampFor(80_000), []],
  ['damping that outlasts a day', dampFor(90_000), ['ci-flaps']],
  ['a window of five losses in 100 intervals', countLossesWithin(100), []],
  ['losses that add up for ever', countLossesWithin(Infinity), ['ci-rare-losses']],
])('%s', async (_, createPolicy, failed) => {
  expect(await listViolations([defineByLosses('mine', createPolicy)], 1000)).toEqual([failed]);
});
