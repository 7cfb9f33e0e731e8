/** Tests whether a name means the user's scenario file or the built-in scenario. */
import { realpathSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { flatline } from '../../dev/testing/cli.ts';
import { createTestFolder, SMALL_TEST_SCENARIO, writeTestFiles } from '../../dev/testing/projects.ts';
import { listBuiltInScenarios, loadBuiltInSuites } from '../../run/scenario/find.ts';
import { RESERVED_SCENARIO_NAMES } from '../../run/scenario/reserved-names.ts';
import { resolveScenarioRefs } from './projects.ts';

const builtIn = await listBuiltInScenarios();

/** Changes to a directory that has its own file for each name, and returns its path. */
function enterFolderWithScenarios(names: readonly string[]): string {
  const folder = realpathSync(createTestFolder());
  writeTestFiles(
    folder,
    Object.fromEntries(names.map((name) => [`scenarios/${name}.yaml`, SMALL_TEST_SCENARIO])),
  );
  const before = process.cwd();
  process.chdir(folder);
  onTestFinished(() => process.chdir(before));
  return folder;
}

test('the user’s file wins, except for the 45 names of released versions', async () => {
  const named = [...builtIn, 'mine'];
  const folder = enterFolderWithScenarios(named);
  const refs = await resolveScenarioRefs(undefined, { named });
  const hidden = refs.filter(({ path }) => !path.startsWith(folder)).map(({ name }) => name);
  expect(new Set(hidden)).toEqual(RESERVED_SCENARIO_NAMES);
  expect(hidden).toHaveLength(45);
});

test('a suite runs the built-in scenarios', async () => {
  const folder = enterFolderWithScenarios(builtIn);
  for (const suite of Object.keys(await loadBuiltInSuites())) {
    const refs = await resolveScenarioRefs(undefined, { named: [], suite });
    expect(refs.filter(({ path }) => path.startsWith(folder))).toEqual([]);
  }
});

test.each([
  ['run crash --list', ['scenarios/crash.yaml']],
  ['validate crash', ['scenarios/crash.yaml']],
  ['run --list --config projects.json', ['scenarios/crash.yaml']],
  ['run scenarios/crash.yaml mine steady --list', []],
])('flatline %s warns of the hidden files %j', async (command, files) => {
  const cwd = enterFolderWithScenarios(['crash', 'mine']);
  writeTestFiles(cwd, { 'projects.json': { projects: [{ name: 'all', scenarios: ['crash'] }] } });
  const { exitCode, stderr } = await flatline(command.split(' '), { cwd });
  expect([exitCode, stderr.match(/\S+(?= is ignored)/g) ?? []]).toEqual([0, files]);
});
