/** Runs chaos searches through the command line, and plants bugs in built-in protocols. */
import { readFileSync } from 'node:fs';
import { expect } from 'vitest';
import type { CheckResult } from '../../base/result/checks.ts';
import { flatline, readLatestResult, SINGLE_JOB_FLAGS } from './cli.ts';
import { createTestFolder, writeTestFiles } from './projects.ts';

export const PATTERNS = new URL('../../catalogue/patterns/', import.meta.url);

interface Search {
  readonly exitCode: number;
  /** The output on one line. */
  readonly output: string;
  readonly checks: readonly CheckResult[];
}

export async function search(
  flags: readonly string[],
  files: Record<string, string> = {},
  cwd = createTestFolder(),
): Promise<Search> {
  writeTestFiles(cwd, { 'package.json': { type: 'module' }, ...files });
  const args = [
    'run',
    'chaos',
    '--simulate',
    '-o',
    'out',
    '--reporter',
    'terminal,json',
    ...SINGLE_JOB_FLAGS,
    ...flags,
  ];
  const { exitCode, stdout, stderr } = await flatline(args, { cwd });
  expect(exitCode, stderr).toBeLessThanOrEqual(2);
  const { checks } = readLatestResult(cwd).scenarios[0]!;
  return { exitCode, output: stdout.replaceAll(/\s+/g, ' '), checks };
}

export const listVerdicts = ({ checks }: Search): string[] =>
  checks.map(({ row, rule, verdict }) => `${row} ${rule!.name} ${verdict}`);

/** Returns the source of a built-in protocol with one text replaced, for use in another directory. */
export function copyPattern(file: string, original: string, replacement: string): string {
  const source = readFileSync(new URL(file, PATTERNS), 'utf8').replaceAll(
    /from '(\.[^']+)'/g,
    (_, path: string) => `from '${new URL(path, PATTERNS)}'`,
  );
  expect(source).toContain(original);

  return source.replace(original, replacement);
}

/** Searches with a correct detector. */
export async function expectNoAlarm(trials: number): Promise<void> {
  const { exitCode, output, checks } = await search(['-d', 'fixed', '--trials', String(trials)]);
  expect(exitCode).toBe(0);
  const [detection, recovery] = checks.map(({ rule }) => rule!);
  expect(detection!.exercised).toBeGreaterThan(trials / 5);
  expect(detection!.held).toBe(detection!.exercised);
  expect(recovery).toMatchObject({ held: trials, exercised: trials });
  expect(output).toContain(`All rules held in ${trials} simulated trials.`);
  expect(output).toMatch(new RegExp(`fixed pass \\d+/\\d+ 5s pass ${trials}/${trials} 5s`));
}
