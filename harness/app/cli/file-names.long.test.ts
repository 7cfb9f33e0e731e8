/** Checks that files and scenarios with unusual names work. */
import { readdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { toPortableFileName } from '../../base/util/files.ts';
import { flatline, readLatestResult, readLatestRunId } from '../../dev/testing/cli.ts';
import { createTestFolder, SMALL_TEST_SCENARIO, writeTestFiles } from '../../dev/testing/projects.ts';

const SIMULATE = ['--simulate', '--reporter', 'json', '--out', 'out'];

async function runIn(files: Record<string, unknown>, named: string) {
  const cwd = createTestFolder();
  writeTestFiles(cwd, files);
  const { exitCode, stderr } = await flatline(['run', named, ...SIMULATE], { cwd });
  expect(exitCode, stderr).toBe(0);
  return cwd;
}

test('a glob in quotes names its files, unless a file has that name', async () => {
  const files = {
    's/b.yaml': SMALL_TEST_SCENARIO,
    's/a.yaml': SMALL_TEST_SCENARIO,
    's/[a].yaml': SMALL_TEST_SCENARIO,
    's/c.json': SMALL_TEST_SCENARIO,
  };
  const names = async (glob: string) =>
    readLatestResult(await runIn(files, glob)).scenarios.map(({ name }) => name);
  expect(await names('./s/?.yaml')).toEqual(['a', 'b']);
  expect(await names('./s/[a].yaml')).toEqual(['[a]']);
  const { exitCode, stderr } = await flatline(['run', './*.yaml'], { cwd: createTestFolder() });
  expect([exitCode, stderr]).toEqual([64, expect.stringContaining('[file-not-found]')]);
});

test.each(['Netz-Ausfälle', 'crash (1)', '=1+1', '..', 'two\nlines'])(
  '`name: %j` means what a file of that name means',
  async (name) => {
    const [byFile] = readLatestResult(
      await runIn({ [`${name}.yaml`]: SMALL_TEST_SCENARIO }, `./${name}.yaml`),
    ).scenarios;
    const [byKey] = readLatestResult(
      await runIn({ 'a.yaml': { ...SMALL_TEST_SCENARIO, name } }, './a.yaml'),
    ).scenarios;
    expect([byKey!.id, byKey!.rows]).toEqual([byFile!.id, byFile!.rows]);
  },
);

test('a name is no path', async () => {
  const cwd = createTestFolder();
  writeTestFiles(cwd, { 'a.yaml': { ...SMALL_TEST_SCENARIO, name: '../a' } });
  expect((await flatline(['validate', './a.yaml'], { cwd })).stderr).toContain('[invalid-scenario]');
});

test('only names that some system cannot save are changed, and they stay apart', () => {
  for (const name of ['crash', 'p.crash.s7', 'Netz-Ausfälle (1)', 'console'])
    expect(toPortableFileName(name)).toBe(name);
  const odd = ['a:b', 'a*b', 'a\\b', 'a.', 'aux', 'NUL.crash', 'ä'.repeat(200), 'ä'.repeat(201)];
  const saved = odd.map(toPortableFileName);
  expect(new Set([...odd, ...saved]).size).toBe(2 * odd.length);
  expect(saved.map(toPortableFileName)).toEqual(saved);
});

test('Windows can save a run, and a run with the plain names of earlier versions opens', async () => {
  const name = 'a:b*c?';
  const cwd = await runIn({ [`${name}.yaml`]: SMALL_TEST_SCENARIO }, `./${name}.yaml`);
  const run = join(cwd, 'out', 'runs', readLatestRunId(cwd, 'out'));
  expect(readdirSync(run, { recursive: true }).join()).not.toMatch(/[:*?]/);

  const { rows } = readLatestResult(cwd).scenarios[0]!;
  const traces = join(run, 'traces');
  renameSync(join(traces, readdirSync(traces)[0]!), join(traces, `${name}.fltrace`));
  // Remove the result, as if the run had been killed, so that `report` scores the trace again.
  rmSync(join(run, 'result.json'));
  const { stderr } = await flatline(['report', run, '--reporter', 'json', '--out', 'again'], { cwd });
  const again = JSON.parse(readFileSync(join(cwd, 'again', 'result.json'), 'utf8'));
  expect(again.scenarios[0].rows, stderr).toEqual(rows);
});

test('the name of a file neither begins a line nor controls the terminal', async () => {
  const cwd = createTestFolder();
  const name = 'x\u001b[31m\nsecond';
  writeTestFiles(cwd, { [`${name}.json`]: { duration: 'soon' } });
  for (const args of [
    ['trace', 'generate', '--count', '200', '--stall', 'every=5s,for=1s,regular', '-o', `${name}.fltrace`],
    ['trace', 'export', `${name}.fltrace`, '--to', 'csv', '-o', `${name}.csv`],
    ['trace', 'import', `${name}.csv`],
    ['trace', 'import', `${name}.csv`, '--force'],
    ['trace', 'info', `${name}.fltrace`],
    ['trace', 'info', `${name}.missing`],
    ['explain', `${name}.fltrace`, '-d', 'fixed:timeout=500ms'],
    ['validate', `./${name}.json`],
    ['validate', `./${name}.yaml`],
    ['run', '--config', `${name}.yaml`],
  ]) {
    const { stdout, stderr } = await flatline(args, { cwd });
    const printed = stdout + stderr;
    expect.soft(printed, args[0]).toContain('x\\u001b[31m\\u000asecond');
    expect.soft(printed, args[0]).not.toMatch(/^second/m);
    expect.soft(printed, args[0]).not.toContain('\u001b');
  }
});
