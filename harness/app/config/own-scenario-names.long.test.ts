/** Tests whether a name means the user's scenario file or the built-in scenario. */
import { realpathSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { flatline } from '../../dev/testing/cli.ts';
import { createTestFolder, SMALL_TEST_SCENARIO, writeTestFiles } from '../../dev/testing/projects.ts';
import { listBuiltInScenarios, loadBuiltInSuites } from '../../run/scenario/find.ts';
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

test('the user’s file wins over every built-in scenario', async () => {
  const named = [...builtIn, 'mine'];
  const folder = enterFolderWithScenarios(named);
  const refs = await resolveScenarioRefs(undefined, { named });
  expect(refs.filter(({ path }) => path.startsWith(folder)).map(({ name }) => name)).toEqual(named);
});

test('a suite runs the built-in scenarios', async () => {
  const folder = enterFolderWithScenarios(builtIn);
  for (const suite of Object.keys(await loadBuiltInSuites())) {
    const refs = await resolveScenarioRefs(undefined, { named: [], suite });
    expect(refs.filter(({ path }) => path.startsWith(folder))).toEqual([]);
  }
});

test.each([
  ['run crash mine steady --list', []],
  ['run --list --config named.json', []],
  ['run --list --config suite.json', []],
  ['run crash --list --config suite.json', ['scenarios/crash.yaml']],
  ['validate crash --config suite.json', ['scenarios/crash.yaml']],
])('flatline %s warns of the hidden files %j', async (command, files) => {
  const cwd = enterFolderWithScenarios(['crash', 'mine']);
  writeTestFiles(cwd, {
    'named.json': { projects: [{ name: 'all', scenarios: ['crash'] }] },
    'suite.json': { projects: [{ name: 'all', suite: 'standard' }] },
  });
  const { exitCode, stderr } = await flatline(command.split(' '), { cwd });
  expect([exitCode, stderr.match(/\S+(?= is ignored)/g) ?? []]).toEqual([0, files]);
});
