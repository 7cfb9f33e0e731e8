import { expect, test } from 'vitest';
import { compare, defineDetector, run } from '../../index.ts';

const scenario = { heartbeat: { interval: '1s' }, duration: '2m', faults: [{ fault: 'loss', rate: '5%' }] };
const defineTimeout = (name, getTimeout) =>
  defineDetector({ name, create: () => ({ heartbeat: (at, seq) => at + getTimeout(seq) }) });

function simulate(timeout, limit, options = {}) {
  // The rate of a constant timeout would be calculated, and need no longer run.
  const detectors = [defineTimeout('mine', (seq) => timeout + (seq % 2))];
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

test('a warm-up that a neighbour has lengthened unpairs the sides, and changes no unchanged detector', async () => {
  const learner = defineTimeout('learner', (seq) => (seq < 80 ? 9000 : 2500));
  const crashing = { ...scenario, faults: [...scenario.faults, { fault: 'crash', node: 'n1', at: '100s' }] };
  const simulateWith = (...detectors) =>
    run({ scenario: crashing, detectors, simulate: true, jobs: 1, trials: 40 });
  const before = await simulateWith('phi');
  const { scenarios, verdicts } = await compare(before, await simulateWith('phi', learner));
  expect(scenarios[0]).toMatchObject({ paired: false, changes: { warmup: { a: 50_000, b: 100_000 } } });
  const [mean] = scenarios[0].rows[0].comparisons.filter(({ metric }) => metric === 'detection_time_mean');
  expect(Math.abs(mean.ratio - 1)).toBeGreaterThan(0.01);
  expect(verdicts).toMatchObject({ better: 0, worse: 0 });
  const slower = await compare(before, await simulateWith('phi:threshold=16', learner));
  expect(slower.verdicts.worse).toBeGreaterThan(0);
});

test('a renamed configuration is compared, and a replaced one only if it is paired', async () => {
  const simulateAs = (name, timeout) => {
    const detectors = [defineTimeout('steady', () => 2500), defineTimeout(name, () => timeout)];
    return run({ scenario, detectors, simulate: true, jobs: 1 });
  };
  const before = await simulateAs('mine', 1500);
  const renamed = await compare(before, await simulateAs('renamed', 1500));
  expect(renamed.scenarios[0].rows[1]).toMatchObject({ label: 'mine', labelB: 'renamed' });
  const after = await simulateAs('other', 2500);
  await expect(compare(before, after)).rejects.toMatchObject({ code: 'not-comparable' });
  const { verdicts } = await compare(before, after, { pairs: [['mine', 'other']] });
  expect(verdicts.worse).toBe(0);
  const { uncompared } = await compare(before, after, { failOnUncompared: false });
  expect(uncompared).toMatchObject([{ kind: 'configurations', labels: ['mine'] }]);
});

test('a slowdown is found although an edited threshold has changed the length', async () => {
  const crashing = { ...scenario, faults: [...scenario.faults, { fault: 'crash', node: 'n1', at: '100s' }] };
  const before = await simulate(3500, '< 6/h', { scenario: crashing });
  const { paired, scenarios } = await compare(before, await simulate(3750, '< 8/h', { scenario: crashing }));
  expect(paired).toBe(false);
  expect(scenarios[0].rows[0].comparisons).toContainEqual(
    expect.objectContaining({ metric: 'detection_time_mean', verdict: 'worse' }),
  );
});
