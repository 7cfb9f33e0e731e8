/** Correct detectors in unusual styles, which no rule may fail. */
import { expect, test } from 'vitest';
import { defineDetector } from '../../base/detector.ts';
import { supplyTrialClock } from '../../candidates/clock/supply.ts';
import * as monitors from '../../dev/testing/subjects/monitors.js';
import { contractOf } from './index.ts';
import { evaluateClause } from './verdicts.ts';

const listBroken = (source) =>
  contractOf(defineDetector(source), { interval: 1000, manyHeartbeats: 3000 })
    .map(evaluateClause)
    .flatMap(({ sentence, broken }) => (broken ? `${sentence}: ${broken.what}` : []));

function waitForSecondHeartbeat() {
  let count = 0;
  return { heartbeat: (at) => (++count < 2 ? at : at + 8000) };
}

function subtractFromUnsignedHrtime() {
  let last = 0n;
  return {
    heartbeat() {
      last = process.hrtime.bigint();
    },
    suspicion: () => Number(last < BigInt.asUintN(64, process.hrtime.bigint() - 3_000_000_000n)),
  };
}

test.each([
  ['trust from the second heartbeat on', { create: waitForSecondHeartbeat }],
  ['unsigned arithmetic on hrtime', { level: { threshold: () => 1, create: subtractFromUnsignedHrtime } }],
  ['a sweep', { monitor: monitors.sweep }],
  [
    'a recovery threshold of 30',
    { monitor: (_, context) => monitors.recoveryThreshold({ rise: 30 }, context) },
  ],
])('%s follows the contract', (_, source) => {
  expect(listBroken(source)).toEqual([]);
});

test('a miss counter that is never reset does not', () => {
  const monitor = (_, context) => monitors.missCounter({ bug: 'no-reset' }, context);
  const rule = contractOf(defineDetector({ monitor }), { interval: 1000 }).find(({ sentence }) =>
    sentence.includes('two separate lost heartbeats'),
  );
  expect(rule.check).toThrow('Reset the count of missed heartbeats');
});

test('a deadline may be read from hrtime, while performance.now() stays the trial’s time', () => {
  const fromClock = (read) =>
    supplyTrialClock(defineDetector({ create: () => ({ heartbeat: () => read() + 3000 }) }))
      .create({}, { interval: 1000, timeOfDay: 7_200_000 })
      .heartbeat(500, 0, 500);
  const clocks = [() => Number(process.hrtime.bigint()) / 1e6, () => performance.now(), () => Date.now()];
  expect(clocks.map(fromClock)).toEqual([3500, 3500, 3500]);
});

test('a grid takes durations and percentages as params does', () => {
  const { grid } = defineDetector({
    params: { timeout: '1s', share: '5%' },
    grid: ({ interval }) => ({ timeout: ['500ms', interval], share: ['10%'] }),
    create: waitForSecondHeartbeat,
  });
  expect(grid({ interval: 2000 })).toEqual({ timeout: [500, 2000], share: [0.1] });
});
