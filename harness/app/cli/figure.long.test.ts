import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { packageRoot } from '../../base/util/host.ts';
import { flatline } from '../../dev/testing/cli.ts';
import { createTestFolder, writeTestFiles } from '../../dev/testing/projects.ts';
import { SAMPLE_RUN_RESULT } from '../../dev/testing/results.ts';

const scenarios = SAMPLE_RUN_RESULT.scenarios.map((scenario) => ({ ...scenario, invalid: [] }));

function runIn(cwd: string): void {
  writeTestFiles(cwd, { 'result.json': JSON.stringify({ ...SAMPLE_RUN_RESULT, scenarios }) });
}

test('writes a figure to the current folder, or a file whose name says the format', async () => {
  const cwd = createTestFolder();
  runIn(cwd);
  const plain = await flatline(['report', 'result.json', '--figure', 'tradeoff'], { cwd });
  expect(plain.exitCode, plain.stderr).toBe(0);
  expect(plain.stderr.trim()).toBe('tradeoff.svg');
  const named = ['--figure', 'tradeoff', '-o', 'paper/settings.tex'];
  expect((await flatline(['report', 'result.json', ...named], { cwd })).exitCode).toBe(0);
  expect(readFileSync(join(cwd, 'paper', 'settings.tex'), 'utf8')).toContain('\\begin{tabular}');
  expect(existsSync(join(cwd, 'report.html'))).toBe(false);
});

test('draws what flatline tune has stored, also an earlier version', async () => {
  const cwd = createTestFolder();
  const stored = join(packageRoot(), 'harness/dev/testdata/released/0.1.0/outputs/tune.json');
  writeTestFiles(cwd, { '.flatline/tune/tune.json': readFileSync(stored, 'utf8') });
  const draw = (...args: string[]) => flatline(['report', 'tune', ...args], { cwd });
  const drawn = await draw('--figure', 'tradeoff', '--highlight', 'fixed', '-o', 'recording.tex');
  expect(drawn.exitCode, drawn.stderr).toBe(0);
  expect(readFileSync(join(cwd, 'recording.tex'), 'utf8')).toContain('\\textbf{timeout=1.05s}');
  expect((await draw()).stderr).toContain('[missing-value]');
  expect((await draw('--figure', 'cost')).stderr).toContain('[unsupported]');
});

test.each([
  [['--figure', 'tradeoff', '--format', 'svg', '-o', 'a.pdf'], 'conflicting-options'],
  [['--size', 'page'], 'missing-value'],
  [['--figure', 'trade'], 'invalid-value'],
])('rejects %j', async (args, code) => {
  const cwd = createTestFolder();
  runIn(cwd);
  const { stderr, exitCode } = await flatline(['report', 'result.json', ...args], { cwd });
  expect(stderr).toContain(`[${code}]`);
  expect(exitCode).toBe(64);
});
