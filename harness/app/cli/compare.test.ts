import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { flatline, readLatestRunId } from '../../dev/testing/cli.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { listLinesBeyondTables } from '../../dev/testing/screen-lines.ts';

let cwd = '';
const runs = ['300ms', '400ms'];
const folders: string[] = [];

beforeAll(async () => {
  cwd = mkdtempSync(join(tmpdir(), 'flatline-test-'));
  for (const timeout of runs) {
    const args = ['run', 'crash', '--simulate', '--trials', '2', '-d', `fixed:timeout=${timeout}`];
    const kept = timeout === runs[0] ? ['--update-baseline'] : [];
    const { exitCode, stderr } = await flatline([...args, '--reporter', 'json', ...kept], { cwd });
    expect(exitCode, stderr).toBe(0);
    folders.push(readLatestRunId(cwd));
  }
  return () => rmSync(cwd, { recursive: true, force: true });
});

test('finds no difference between a run, itself and its own baseline', async () => {
  const [first] = folders;
  const itself = await flatline(['compare', first!, join('.flatline', 'runs', first!)], { cwd });
  expect([itself.exitCode, itself.stdout]).toEqual([
    0,
    expect.stringMatching(/^PASS {2}0 worse, 9 unchanged$/m),
  ]);
  expect((await flatline(['compare', first!, '--baseline', '--strict'], { cwd })).exitCode).toBe(0);
});

test('prints at most six lines beyond the table, and the method only with --verbose', async () => {
  const { exitCode, stdout, stderr } = await flatline(['compare', ...folders], { cwd });
  expect(exitCode).toBe(1);
  const output = `${stdout}\n${stderr}`;
  expect(listLinesBeyondTables(output).length).toBeLessThanOrEqual(6);
  expect(output).toMatch(/\nFAIL {2}\d worse, .*\nUnless you accept .*\nreport: \S+compare\.html$/);
  expect(stdout).not.toContain('Holm');
  expect((await flatline(['compare', ...folders, '--verbose'], { cwd })).stdout).toContain('Holm');
});

test('calls a slower run worse, and saves it with --update-baseline', async () => {
  const before = readFileSync(join(cwd, 'flatline-baseline.json'), 'utf8');
  const named = ['--baseline', '--update-baseline', './new.json'];
  const { exitCode, stdout, stderr } = await flatline(['compare', 'latest', ...named], { cwd });
  expect(exitCode).toBe(1);
  expect(stdout).toMatch(
    /^baseline → latest: fixed timeout=300ms → timeout=400ms in crash, simulated\n(?:.+\n)*detection time, mean .* worse$/m,
  );
  expect(stderr).toMatch(/new\.json: created with \d+ values/);
  expect(readFileSync(join(cwd, 'flatline-baseline.json'), 'utf8')).toBe(before);
  expect((await flatline(['compare', '--baseline', './new.json'], { cwd })).exitCode).toBe(0);
});

test.each([
  [['compare'], /\[missing-value\]/],
  [['compare', 'latest', 'nonsense'], /"nonsense" \[unknown-name\]/],
  [
    ['compare', '--baseline', 'nightly'],
    /^error: baseline not found \[file-not-found\]\n {2}at: .*flatline-baseline-nightly\.json/,
  ],
  [['compare', 'latest', 'latest', '--margin', '5'], /\[invalid-value\][\s\S]*5%/],
])('rejects flatline %j', async (args, says) => {
  const { exitCode, stderr } = await flatline(args, { cwd });
  expect(stderr).toMatch(says);
  expect(exitCode).toBe(64);
});

test('exits 2 if a short simulation looks worse, but not for a harmless change', async () => {
  const cwd = createTestFolder();
  for (const timeout of ['550ms', '350ms', '360ms']) {
    const flags = ['--simulate', '--trials', '1', '--reporter', 'json', '--name', timeout];
    await flatline(['run', 'lossy-link', '-d', `fixed:${timeout}`, ...flags], { cwd });
  }
  const undecided = await flatline(['compare', '550ms', '350ms'], { cwd });
  expect([undecided.exitCode, undecided.stdout]).toEqual([2, expect.stringContaining('looks worse')]);
  expect((await flatline(['compare', '350ms', '360ms'], { cwd })).exitCode).toBe(0);
});
