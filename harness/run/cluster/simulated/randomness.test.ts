import { expect, test } from 'vitest';
import { parseDistribution } from '../../../base/stats/distributions.ts';
import { Rng } from '../../../base/stats/random.ts';
import { fc, prop } from '../../../dev/testing/scenarios.ts';
import { drawStandardNormal, drawUniform, PerSlotRandom } from './randomness.ts';

const far = fc.integer({ min: -3000, max: 3000 });

// A truncated normal distribution uses a varying amount of random numbers.
prop.prop([
  fc.array(far, { minLength: 1, maxLength: 20 }),
  fc.constantFrom('exponential:mean=5ms', 'normal:mean=0ms,sd=3ms'),
])('a slot has the same number, whichever slots were used before', (slots, distribution) => {
  const { sample } = parseDistribution(distribution);
  const chance = new PerSlotRandom(new Rng(1), sample);
  for (const slot of slots) expect(chance.at(slot)).toBe(new PerSlotRandom(new Rng(1), sample).at(slot));
});

test('slots are independent, also across blocks', () => {
  const chance = new PerSlotRandom(new Rng(2), drawStandardNormal);
  const drawn = Array.from({ length: 50_000 }, (_, slot) => chance.at(slot));
  const mean = drawn.reduce((sum, x) => sum + x, 0) / drawn.length;
  expect(Math.abs(mean)).toBeLessThan(4 / Math.sqrt(drawn.length));
  for (const lag of [1, 2, 1023, 1024, 1025]) {
    const together = drawn.slice(lag).reduce((sum, x, i) => sum + x * drawn[i]!, 0) / (drawn.length - lag);
    expect(Math.abs(together), `${lag} slots apart`).toBeLessThan(4 / Math.sqrt(drawn.length));
  }
  expect(new Set(drawn).size).toBe(drawn.length);
});

test('distant slots are as fast as near ones', () => {
  const chance = new PerSlotRandom(new Rng(3), drawUniform);
  const since = process.cpuUsage().user;
  for (let i = 1; i < 1000; i++) chance.at(i * 1e12);
  expect(process.cpuUsage().user - since).toBeLessThan(2e6);
});

test.each(['uniform:min=1ms,max=3ms', 'exponential:mean=2ms,shift=1ms'])(
  '%s gives the same numbers in bulk',
  (law) => {
    const { sample, fill } = parseDistribution(law);
    const single = new PerSlotRandom(new Rng(4), sample);
    const copied = new Float64Array(1500);
    new PerSlotRandom(new Rng(4), sample, fill).copyTo(copied, 1000, copied.length);
    expect(copied).toEqual(copied.map((_, i) => single.at(1000 + i)));
  },
);
