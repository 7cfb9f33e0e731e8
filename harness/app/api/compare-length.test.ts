import { expect, test } from 'vitest';
import { compare, defineDetector, run } from '../../index.ts';

const scenario = { heartbeat: { interval: '1s' }, duration: '2m', faults: [{ fault: 'loss', rate: '5%' }] };
const defineTimeout = (name, getTimeout) =>
  defineDetector({ name, create: () => ({ heartbeat: (at, seq) => at + getTimeout(seq) }) });

function simulate(timeout, limit, options = {}) {
  const detectors = [defineTimeout('mine', () => timeout)];
  const thresholds = { false_positive_rate: limit };
  return run({ scenario, detectors, thresholds, simulate: true, jobs: 1, ...options });
}

test('two automatic lengths are compared, and show only a real regression', async () => {
  const before = await simulate(2500, '< 60/h');
  const same = await compare(before, await simulate(2500, '< 40/h'));
  expect(same).toMatchObject({ paired: false, uncompared: [], verdicts: { worse: 0 } });
  const { verdicts } = await compare(before, await simulate(1500, '< 40/h'));
  expect(verdicts.worse).toBeGreaterThan(0);
});

test('a given length is not compared with an automatic one', async () => {
  const sides = [await simulate(2500, '< 60/h'), await simulate(2500, '< 60/h', { trials: 1 })];
  await expect(compare(...sides)).rejects.toThrow(/differ in trials/);
});

test('a warm-up that a new detector has lengthened is reported as a change', async () => {
  const steady = defineTimeout('steady', () => 2500);
  const learner = defineTimeout('learner', (seq) => (seq < 80 ? 9000 : 2500));
  const simulateWith = (...detectors) => run({ scenario, detectors, simulate: true, jobs: 1 });
  const { scenarios } = await compare(await simulateWith(steady), await simulateWith(steady, learner));
  expect(scenarios[0].changes).toEqual({ warmup: { a: 50_000, b: 100_000 } });
});

test('a renamed configuration is an error, unless it is paired or accepted', async () => {
  const simulateAs = (name) => {
    const detectors = ['steady', name].map((each) => defineTimeout(each, () => 2500));
    return run({ scenario, detectors, simulate: true, jobs: 1 });
  };
  const [before, after] = [await simulateAs('mine'), await simulateAs('renamed')];
  await expect(compare(before, after)).rejects.toMatchObject({ code: 'not-comparable' });
  const { verdicts } = await compare(before, after, { pairs: [['mine', 'renamed']] });
  expect(verdicts.worse).toBe(0);
  const { uncompared } = await compare(before, after, { failOnUncompared: false });
  expect(uncompared).toMatchObject([{ kind: 'configurations', labels: ['mine'] }]);
});
