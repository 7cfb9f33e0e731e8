import { existsSync, mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { flatline } from '../../../dev/testing/cli.ts';
import { createTestFolder } from '../../../dev/testing/projects.ts';
import { planTestTrials } from '../../../dev/testing/scenarios.ts';
import { writeSimulatedScenarioTrace } from '../../../dev/testing/simulated.ts';
import {
  buildSteadyHeartbeats,
  buildTestObservation,
  buildTestTrace,
  writeTestTrace,
} from '../../../dev/testing/traces.ts';
import { readTrace } from '../../../trace/read.ts';
import { countHeartbeats } from '../../../trace/trace.ts';

const two = buildTestTrace([
  buildTestObservation(buildSteadyHeartbeats(5, 100, (seq) => (seq === 2 ? null : 1))),
  buildTestObservation(buildSteadyHeartbeats(3, 100), { link: { from: 'n2', to: 'observer' } }),
]);

test('writes a table with the name of the trace', async () => {
  const cwd = createTestFolder();
  writeTestTrace(join(cwd, 'two.fltrace'), two);
  for (const format of ['csv', 'parquet', 'npy']) {
    const { exitCode, stderr } = await flatline(['trace', 'export', 'two.fltrace', '--to', format], { cwd });
    expect([exitCode, stderr]).toEqual([0, '']);
  }
  expect(readdirSync(cwd).sort()).toEqual(['two-npy', 'two.csv', 'two.fltrace', 'two.parquet']);
  const again = await flatline(['trace', 'export', 'two.fltrace', '--to', 'csv'], { cwd });
  expect(again.exitCode).toBe(64);
  expect(again.stderr).toMatch(/\[file-exists\]\n {2}at: .*two\.csv\n {2}fix: .*--force/);
  const forced = await flatline(['trace', 'export', 'two.fltrace', '--to', 'csv', '--force'], { cwd });
  expect(forced.stdout).toBe('wrote two.csv: 7 heartbeats received, 1 lost');
});

test('exports a single link', async () => {
  const cwd = createTestFolder();
  writeTestTrace(join(cwd, 'two.fltrace'), two);
  const args = [
    'trace',
    'export',
    'two.fltrace',
    '--to',
    'csv',
    '--link',
    'n2-observer',
    '-o',
    'n2.csv',
    '--json',
  ];
  const { stdout } = await flatline(args, { cwd });
  expect(JSON.parse(stdout)).toEqual({ path: 'n2.csv', format: 'csv', heard: 3, lost: 0 });
  expect(readFileSync(join(cwd, 'n2.csv'), 'utf8')).toBe(
    'seq,sent_ms,arrived_ms,peer\n0,0,1,n2\n1,100,101,n2\n2,200,201,n2\n',
  );
});

test('copies a trace by default, and never replaces the original', async () => {
  const cwd = createTestFolder();
  writeTestTrace(join(cwd, 'two.fltrace'), two);
  const { exitCode, stdout } = await flatline(['trace', 'export', 'two.fltrace', '--link', 'n2-observer'], {
    cwd,
  });
  expect([exitCode, stdout]).toEqual([0, 'wrote two-copy.fltrace: 3 heartbeats received, 0 lost']);
  expect(countHeartbeats(readTrace(join(cwd, 'two-copy.fltrace')))).toEqual({ heard: 3, lost: 0 });
  const same = ['trace', 'export', 'two.fltrace', '-o', './two.fltrace', '--force'];
  expect(await flatline(same, { cwd })).toMatchObject({
    exitCode: 64,
    stderr: expect.stringContaining('at: flag --out'),
  });
  expect(countHeartbeats(readTrace(join(cwd, 'two.fltrace')))).toEqual({ heard: 7, lost: 1 });
});

test('an anonymous copy does not have the name of the trace', async () => {
  const cwd = createTestFolder();
  writeTestTrace(join(cwd, 'two.fltrace'), two);
  await flatline(['trace', 'export', 'two.fltrace', '--anonymous', '--link', 'n2-observer'], { cwd });
  const { about, trials } = readTrace(join(cwd, 'anonymous.fltrace'));
  expect(about.name).toBe('anonymous');
  expect(trials[0]!.observations.map(({ link }) => link)).toEqual([{ from: 'node-3', to: 'node-2' }]);
});

test('exports the only trace of a run; lists them if there are several', async () => {
  const cwd = createTestFolder();
  const run = join(cwd, '.flatline', 'runs', 'a-run');
  mkdirSync(join(run, 'traces'), { recursive: true });
  const { plans } = planTestTrials({ trials: 2, phases: [{ name: 'a', for: '1s' }] });
  await writeSimulatedScenarioTrace(run, 'short', plans);
  const one = await flatline(['trace', 'export', 'a-run', '--to', 'csv'], { cwd });
  expect([one.exitCode, existsSync(join(cwd, 'short.csv'))]).toEqual([0, true]);
  await writeSimulatedScenarioTrace(run, 'other', plans);
  const both = await flatline(['trace', 'export', 'a-run', '--to', 'csv'], { cwd });
  expect(both.exitCode).toBe(64);
  expect(both.stderr).toMatch(/\[[a-z-]+\]\n[\s\S]*other\.fltrace\n[\s\S]*short\.fltrace\n {2}fix: /);
});

test('rejects an unknown format or link before writing', async () => {
  const cwd = createTestFolder();
  writeTestTrace(join(cwd, 'two.fltrace'), two);
  const format = await flatline(['trace', 'export', 'two.fltrace', '--to', 'xls'], { cwd });
  expect([format.exitCode, format.stderr]).toEqual([
    64,
    expect.stringMatching(/expected one of fltrace, csv, parquet, npy/),
  ]);
  const link = await flatline(['trace', 'export', 'two.fltrace', '--to', 'csv', '--link', 'n3-observer'], {
    cwd,
  });
  expect(link.exitCode).toBe(64);
  expect(link.stderr).toMatch(
    /did you mean "n1-observer"\? \[unknown-name\]\n {2}at: flag --link\n {2}fix: .*n1-observer, n2-observer/,
  );
  expect(readdirSync(cwd)).toEqual(['two.fltrace']);
});

test.each([
  ['table.CSV', [], 'csv'],
  ['table.parquet', [], 'parquet'],
  ['copy', [], 'fltrace'],
  ['table.txt', ['--to', 'csv'], 'csv'],
  ['table.xlsx', [], undefined],
])('the ending of %s chooses the format, unless --to does', async (out, flags, format) => {
  const cwd = createTestFolder();
  writeTestTrace(join(cwd, 'two.fltrace'), two);
  const { exitCode, stdout } = await flatline(
    ['trace', 'export', 'two.fltrace', '-o', out, '--json', ...flags],
    { cwd },
  );
  expect(exitCode === 64 ? undefined : JSON.parse(stdout).format).toBe(format);
  expect(existsSync(join(cwd, out))).toBe(format !== undefined);
});
