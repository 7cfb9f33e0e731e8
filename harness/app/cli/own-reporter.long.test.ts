/** Tests custom reporter files, named on the command line or in the config file. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { flatline } from '../../dev/testing/cli.ts';
import {
  createTestFolder,
  SMALL_TEST_SCENARIO,
  writeTestConfigFile,
  writeTestFiles,
} from '../../dev/testing/projects.ts';

const reporter = `export default {
  render: ({ title, result }) => ({
    'fastest.txt': result.scenarios.map((scenario) => scenario.rows[0].label).join(', '),
    stdout: title + ' by my own reporter',
  }),
};`;
const RUN = ['run', './a.yaml', '--simulate'];

function folderWithReporter(): string {
  const folder = createTestFolder();
  writeTestFiles(folder, { 'a.yaml': SMALL_TEST_SCENARIO, 'reporters/fastest.ts': reporter });
  return folder;
}

test('a run writes and prints what the reporter returns, and so does `report`', async () => {
  const cwd = folderWithReporter();
  const own = ['--reporter', './reporters/fastest.ts,csv'];
  const { exitCode, stdout, stderr } = await flatline([...RUN, ...own], { cwd });
  expect([exitCode, stdout]).toEqual([0, expect.stringMatching(/ by my own reporter$/)]);
  expect(stderr).not.toContain('error');
  const file = join(cwd, '.flatline', 'latest', 'fastest.txt');
  expect(readFileSync(file, 'utf8')).toBe('fixed timeout=300ms');
  const again = await flatline(['report', 'latest', ...own, '-o', 'reports'], { cwd });
  expect(again.stdout).toMatch(/ by my own reporter$/);
  expect(readdirSync(join(cwd, 'reports')).sort()).toEqual(['fastest.txt', 'metrics.csv', 'overhead.csv']);
});

test.for(['./mine.ts,csv', 'csv,./mine.ts'])(
  'its own overhead.csv is kept with --reporter %s',
  async (names) => {
    const cwd = folderWithReporter();
    writeTestFiles(cwd, { 'mine.ts': "export default { render: () => ({ 'overhead.csv': 'mine' }) };" });
    await flatline([...RUN, '--reporter', names], { cwd });
    expect(readFileSync(join(cwd, '.flatline', 'latest', 'overhead.csv'), 'utf8')).toBe('mine');
  },
);

test('its path in the configuration is relative to the configuration, and its files are deleted with the run', async () => {
  const cwd = folderWithReporter();
  writeTestConfigFile(cwd, { reporters: ['./reporters/fastest.ts'], keep: 1 });
  writeTestFiles(cwd, { 'below/notes.md': '' });
  for (let i = 0; i < 3; i++)
    expect((await flatline(['run', '../a.yaml', '--simulate'], { cwd: join(cwd, 'below') })).exitCode).toBe(
      0,
    );
  const runs = readdirSync(join(cwd, '.flatline', 'runs'));
  expect(runs).toHaveLength(1);
  expect(existsSync(join(cwd, '.flatline', 'runs', runs[0]!, 'fastest.txt'))).toBe(true);
});

test.each([
  ['./gone.ts', '', /file not found \[file-not-found\]\n {2}at: gone\.ts/],
  [
    './broken.ts',
    'export default {};',
    /`render` is missing \[invalid-file\]\n {2}at: broken\.ts\n {2}fix: /,
  ],
  ['./broken.ts', "throw new Error('oops');", /: oops \[invalid-file\]\n {2}at: broken\.ts:1:7/],
  ['fastest', '', /for a custom reporter, pass its path: \.\/fastest\.ts/],
])('rejects the reporter %s before anything runs', async (name, content, says) => {
  const cwd = folderWithReporter();
  if (content) writeTestFiles(cwd, { 'broken.ts': content });
  const { exitCode, stderr } = await flatline([...RUN, '--reporter', name], { cwd });
  expect([exitCode, stderr]).toEqual([64, expect.stringMatching(says)]);
  expect(existsSync(join(cwd, '.flatline'))).toBe(false);
});

test.each([
  ["() => { throw new Error('oops'); }", /the reporter threw: oops \(broken\.ts:1:\d+\) \[reporter-failed\]/],
  ["() => ({ 'result.json': '' })", /cannot write result\.json/],
  ["() => ({ 'a.txt': 5 })", /returned no text for a\.txt/],
  ['() => undefined', /returned no files/],
])('a reporter that fails with %s does not harm the run', async (render, says) => {
  const cwd = folderWithReporter();
  writeTestFiles(cwd, { 'broken.ts': `export default { render: ${render} };` });
  const { exitCode, stderr } = await flatline([...RUN, '--reporter', './broken.ts,csv'], { cwd });
  expect([exitCode, stderr]).toEqual([64, expect.stringMatching(says)]);
  const files = readdirSync(join(cwd, '.flatline', 'latest')).sort();
  expect(files).toEqual([
    'metrics.csv',
    'overhead.csv',
    'overhead.json',
    'result.json',
    'run.json',
    'traces',
  ]);
  expect((await flatline(['report', 'latest'], { cwd })).exitCode).toBe(0);
});
