import { expect, test } from 'vitest';
import { Rng } from '../../base/stats/random.ts';
import { buildModelFromFlags } from './flags.ts';
import { generateHeartbeats } from './generate.ts';
import { typicalNetworkModels } from './networks.ts';

/** Returns how many outages and pauses a network model has in three days, and how long they last in total. */
function troubleOn(model: string, interval: string) {
  const { model: made } = buildModelFromFlags({ model, interval });
  const count = (3 * 86_400_000) / made.interval;
  const making = generateHeartbeats(made, count, { from: 'a', to: 'b' }, new Rng(1), {
    heard: () => undefined,
    lost: () => undefined,
  });
  let step = making.next();
  while (!step.done) step = making.next();
  const { truth } = step.value;
  return { times: truth.length, lasting: truth.reduce((sum, { from, until }) => sum + until - from, 0) };
}

test.each(Object.keys(typicalNetworkModels))('%s is the same network for every interval', (name) => {
  const slow = troubleOn(name, '10s');
  const fast = troubleOn(name, '1s');
  expect(Math.abs(slow.times - fast.times)).toBeLessThanOrEqual(0.001 * fast.times);
  expect(Math.abs(slow.lasting - fast.lasting)).toBeLessThanOrEqual(0.001 * fast.lasting);
  expect(fast.times > 0).toBe(name !== 'datacenter');
});

test('delays resemble those of some seconds ago, however many heartbeats that are', () => {
  const correlationAt = (interval: string) =>
    buildModelFromFlags({ model: 'bursts', interval }).model.correlation;
  expect(correlationAt('1s') ** 10).toBeCloseTo(correlationAt('10s'), 6);
  expect(correlationAt('1m')).toBe(0);
});

test('four weeks at another interval have another number of heartbeats', () => {
  expect(buildModelFromFlags({ model: 'wifi' }).count).toBe(28 * 86_400);
  expect(buildModelFromFlags({ model: 'wifi', interval: '10s' }).count).toBe(28 * 8640);
});
