import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { flatline } from '../../dev/testing/cli.ts';
import { createTestFolder, writeTestFiles } from '../../dev/testing/projects.ts';
import { readScenario } from '../../run/scenario/find.ts';

test.each([
  ['crash', 'fault'],
  ['scenario:crash', 'scenario'],
  ['wan-spikes', 'scenario'],
  ['missed', 'metric'],
  ['detector:missed', 'detector'],
  ['detector:phi:threshold=3', 'detector'],
])('explain %s describes a %s', async (name, kind) => {
  expect(JSON.parse((await flatline(['explain', name, '--json'])).stdout).kind).toBe(kind);
});

test('an error of the detector missed points to that detector', async () => {
  expect((await flatline(['explain', 'missed:misses=x'])).stderr).toContain('explain detector:missed');
});

test('a misspelt scenario gets a suggestion', async () => {
  expect(await flatline(['explain', 'scenario:crsh'])).toMatchObject({
    exitCode: 64,
    stdout: '',
    stderr: expect.stringContaining('"crash"'),
  });
});

test.each(['crash', 'wan-spikes', 'silent'])(
  'the copy of %s has the content of the original',
  async (name) => {
    const cwd = createTestFolder();
    // The shell creates the target of a redirection before flatline starts.
    writeTestFiles(cwd, { [`scenarios/${name}.yaml`]: '' });
    const { stdout } = await flatline(['explain', `scenario:${name}`], { cwd });
    expect(parse(stdout)).toEqual((await readScenario(name)).value);
  },
);
