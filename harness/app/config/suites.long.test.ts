import { expect, test } from 'vitest';
import { parseDetectorInputs } from '../../candidates/loading/resolve.ts';
import { planRun } from './select.ts';

const suite = { named: [], suite: 'first-minute' };

test('a suite can run in virtual time first, and then once with real processes', async () => {
  const { scenarios } = await planRun(undefined, suite);
  const [simulated, live] = ['simulated', 'live'].map((wanted) =>
    scenarios.filter(({ cluster }) => cluster === wanted),
  );
  expect(scenarios).toEqual([...simulated!, ...live!]);
  expect(live!.map(({ repeats, seed }) => [repeats, seed])).toEqual(
    simulated!.filter(({ id }) => id.endsWith('.100ms')).map(({ id, seed }) => [id, seed]),
  );
  expect(new Set(simulated!.map(({ trials }) => trials.length))).toEqual(new Set([35]));
  expect(new Set(live!.map(({ trials }) => trials.length))).toEqual(new Set([1]));
  for (const { candidates } of scenarios)
    expect(candidates.map(({ label }) => label)).toEqual([
      ...[280, 430, 580, 680, 1400].map((ms) => `fixed timeout=${ms}ms`),
      ...[1, 3, 8].map((threshold) => `phi threshold=${threshold}`),
    ]);
  expect(simulated![0]!.again).toMatch(/ --simulate --trials 35 /);
});

test('flags replace what a suite says', async () => {
  const detectors = parseDetectorInputs(['chen'], '.');
  const { scenarios } = await planRun(undefined, { ...suite, cluster: 'simulated', trials: 2, detectors });
  expect(scenarios).toHaveLength(9);
  for (const { cluster, trials, candidates, repeats } of scenarios)
    expect([cluster, trials.length, candidates.length, repeats]).toEqual(['simulated', 2, 1, undefined]);
  const live = await planRun(undefined, { ...suite, cluster: 'live' });
  expect(live.scenarios.map(({ id }) => id)).toEqual(scenarios.map(({ id }) => id));
});

test('scenarios that are named too run only as the suite says', async () => {
  const { scenarios } = await planRun(undefined, { ...suite, named: ['crash', 'lossy-link'] });
  expect(scenarios.map(({ id }) => id).slice(0, 2)).toEqual(['crash', 'lossy-link.50ms']);
  expect(scenarios).toHaveLength(13);
});

test('short forms cross-check a selected scenario, live and simulated', async () => {
  const { scenarios } = await planRun(undefined, {
    named: [],
    suite: 'benchmark',
    grep: /mixed-links.*100 ms/,
  });
  expect(scenarios.map(({ name, cluster, repeats }) => [name, cluster, repeats])).toEqual([
    ['mixed-links', 'simulated', undefined],
    ['mixed-links-short', 'simulated', 'mixed-links.100ms'],
    ['mixed-links-short', 'live', 'mixed-links.100ms'],
  ]);
});
