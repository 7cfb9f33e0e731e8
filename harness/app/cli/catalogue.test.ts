/** Checks that the descriptions of faults and suites in `flatline list` are true. */
import { expect, test } from 'vitest';
import { flatline } from '../../dev/testing/cli.ts';
import { FAULT_TEST_CASES } from '../../dev/testing/clusters.ts';
import { LIVE_CAPABILITIES } from '../../run/cluster/capabilities.ts';
import { describeScenario } from '../../run/scenario/describe.ts';
import { loadBuiltInSuites } from '../../run/scenario/find.ts';
import { buildCatalogue } from './catalogue.ts';

test('marks the faults that need --simulate or --system', async () => {
  const faults = (await buildCatalogue()).find(({ name }) => name === 'faults')!.items;
  const marked = (mark: string): string[] =>
    faults.filter(({ description }) => description.endsWith(mark)).map(({ name }) => name);
  // The faults that flatline's own nodes can run are those with a case on these nodes.
  const withoutCase = faults.map(({ name }) => name).filter((name) => !(name in FAULT_TEST_CASES));
  expect(marked('(--system only)')).toEqual(withoutCase);
  expect(withoutCase).toEqual(expect.arrayContaining(['close', 'kill-process', 'traffic', 'hide']));
  expect(marked('(--simulate only)')).toEqual(['slow', 'clock-drift', 'clock-jump']);
});

test('explain reports that kill-process needs a real system', async () => {
  const { stdout } = await flatline(['explain', 'kill-process']);
  expect(stdout).toMatch(/^ {2}needs +--system$/m);
  expect(stdout).not.toContain('--simulate');
});

test('the standard suite states its size, and all of its scenarios can run live', async () => {
  const { description, scenarios } = (await loadBuiltInSuites())['standard']!;
  expect(description).toContain(`${scenarios.length} detector scenarios`);
  for (const name of scenarios)
    expect((await describeScenario(name, [LIVE_CAPABILITIES])).clusters, name).toEqual([LIVE_CAPABILITIES]);
});

test.for([
  { suite: 'connection', mark: '(connection systems only)' },
  { suite: 'cluster', mark: '(real clusters only)' },
])('marks the scenarios of the suite $suite, and no others, with $mark', async ({ suite, mark }) => {
  const { items } = (await buildCatalogue()).find(({ name }) => name === 'scenarios')!;
  const marked = items.filter(({ description }) => description.endsWith(mark));
  const { scenarios } = (await loadBuiltInSuites())[suite]!;
  expect(marked.map(({ name }) => name)).toEqual(scenarios.toSorted());
});
