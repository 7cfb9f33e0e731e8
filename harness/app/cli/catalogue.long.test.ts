/** Checks that the descriptions of faults and suites in `flatline list` are true. */
import { expect, test } from 'vitest';
import type { CliResult } from '../../dev/testing/cli.ts';
import { flatline } from '../../dev/testing/cli.ts';
import { FAULT_TEST_CASES } from '../../dev/testing/clusters.ts';
import { LIVE_CAPABILITIES } from '../../run/cluster/capabilities.ts';
import { describeScenario } from '../../run/scenario/describe.ts';
import { loadBuiltInSuites } from '../../run/scenario/find.ts';
import { buildCatalogue, SCENARIO_GROUPS } from './catalogue.ts';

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

let listed: Promise<CliResult> | undefined;

test.for([
  { suites: ['connection'], subject: 'connection' },
  { suites: ['cluster'], subject: 'cluster' },
  { suites: ['patterns', 'scale'], subject: 'protocol' },
  { suites: ['standard', 'simulated'], subject: 'detector' },
  { suites: ['ci'], subject: 'detector verdict' },
] as const)('list groups the scenarios of $suites under $subject', async ({ suites, subject }) => {
  listed ??= flatline(['list', 'scenarios']);
  const { stdout } = await listed;
  const group = stdout
    .split('\n\n')
    .find((text) => text.startsWith(`scenarios: ${SCENARIO_GROUPS[subject]}`))!;
  const all = await loadBuiltInSuites();
  const expected = suites.flatMap((suite) => all[suite]!.scenarios);
  const names = group.match(/(?<=^ {2})\S+/gm);
  const isWholeGroup = subject === 'connection' || subject === 'cluster';
  expect(names).toEqual(isWholeGroup ? expected.toSorted() : expect.arrayContaining(expected));
});
