import { expect, test } from 'vitest';
import { buildTestScenario } from '../../../dev/testing/scenarios.ts';
import { calculateFixedRate, calculateToleratedOutage, describeCalculatedPass } from './fixed-rate.ts';
import { buildLinkModel } from './link-model.ts';

const LOSS = { fault: 'loss', rate: '10%' };

function buildModel(background, heartbeat = {}) {
  const scenario = buildTestScenario({
    heartbeat: { interval: '1s', roundTrip: true, ...heartbeat },
    background,
  });
  return buildLinkModel(scenario, 1000, 500);
}

test.each([
  ['both directions', [LOSS], 0.19],
  ['the pings', [{ ...LOSS, from: 'observer' }], 0.1],
  ['the replies', [{ ...LOSS, from: 'senders' }], 0.1],
  ['both ways of the replies', [{ ...LOSS, to: 'observer', ways: 'both' }], 0.19],
  ['both directions, and again on the pings', [LOSS, { ...LOSS, to: 'senders' }], 0.271],
])('a loss of 10%% on %s', (_, faults, lost) => {
  // A reply arrives, and the next two round trips are lost.
  expect(calculateFixedRate(buildModel(faults), 2500).high).toBeCloseTo(3600 * (1 - lost) * lost ** 2, 2);
});

test('the loss that breaks a limit is that of each direction', () => {
  const limit = 3600 * 0.64 * 0.36 ** 2;
  expect(describeCalculatedPass(buildModel([LOSS]), 2500, limit).maxLoss).toBeCloseTo(0.2, 3);
});

test('the tolerated outage is shorter by the delay of a ping', () => {
  const outage = calculateToleratedOutage(buildModel([{ fault: 'latency', delay: '100ms' }]), 3500);
  expect(outage).toBeGreaterThan(1890);
  expect(outage).toBeLessThanOrEqual(1900);
});

test.each([
  ['round trips on a stream', [LOSS], { transport: 'stream' }],
  ['a random interval', [LOSS], { roundTrip: false, jitter: '10%' }],
  ['pause with round trips', [{ fault: 'pause', node: 'senders', for: '1s', every: { mean: '1m' } }], {}],
  ['burst-loss with round trips', [{ fault: 'burst-loss', good: '1m', bad: '1s' }], {}],
])('the calculation does not cover %s', (subject, faults, heartbeat) => {
  expect(buildModel(faults, heartbeat)).toEqual({ kind: 'uncovered', subject });
});
