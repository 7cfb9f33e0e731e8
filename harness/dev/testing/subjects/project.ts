/** Runs the subjects of this directory in a project that `flatline init` wrote. Each has one planted bug, or `none`. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'vitest';
import type { Result } from '../../../base/result.ts';
import { flatline } from '../cli.ts';

export type SubjectKind = 'detector' | 'judged-pattern' | 'deciding-pattern';

/** As `-d` and `-p` take it. */
export function subject(kind: SubjectKind, bug: string): string {
  return `${join(import.meta.dirname, `${kind}.ts`)}:bug=${bug}`;
}

/** Returns its directory, which is deleted when the test ends. Concurrent tests have to pass their own context. */
export async function initProject({ expect, onTestFinished }: TestContext): Promise<string> {
  const cwd = mkdtempSync(join(tmpdir(), 'flatline-test-'));
  onTestFinished(() => rmSync(cwd, { recursive: true, force: true }));
  const { exitCode, stderr } = await flatline(['init', '--no-install'], { cwd });
  expect(exitCode, stderr).toBe(0);
  return cwd;
}

/** The metrics of the failed checks, sorted, of all rows whose label contains `label`. */
export function failedMetrics({ scenarios }: Result, label = ''): string[] {
  const failed = scenarios
    .flatMap(({ checks }) => checks)
    .filter(({ row, verdict }) => verdict === 'fail' && row.includes(label));
  return [...new Set(failed.map(({ condition }) => condition.split(' ')[0]!))].sort();
}
