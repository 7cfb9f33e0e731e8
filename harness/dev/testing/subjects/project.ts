/**
 * Helpers that run the detectors and protocols of this directory in a project with many thresholds.
 * Each of them has a `bug` parameter that selects a deliberate bug.
 */
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'vitest';
import type { Result } from '../../../base/result.ts';

export type PlantedBugSubjectKind = 'detector' | 'judged-pattern' | 'deciding-pattern';

/** Returns the `-d` or `-p` argument that selects a subject with the given bug. */
export function buildBuggySubjectSpec(kind: PlantedBugSubjectKind, bug: string): string {
  return `${join(import.meta.dirname, `${kind}.ts`)}:bug=${bug}`;
}

/**
 * Creates a project, and returns its directory, which is deleted when the test ends. Takes the test's context
 * so that it works in concurrent tests.
 */
export function createStrictProject({ onTestFinished }: TestContext): string {
  const cwd = mkdtempSync(join(tmpdir(), 'flatline-test-'));
  onTestFinished(() => rmSync(cwd, { recursive: true, force: true }));
  cpSync(join(import.meta.dirname, '../../testdata/strict-project'), cwd, { recursive: true });
  return cwd;
}

/** Returns the sorted metric names of the failed checks in all rows whose label contains `label`. */
export function listFailedCheckMetrics({ scenarios }: Result, label = ''): string[] {
  const failed = scenarios
    .flatMap(({ checks }) => checks)
    .filter(({ row, verdict }) => verdict === 'fail' && row.includes(label));
  return [...new Set(failed.map(({ condition }) => condition.split(' ')[0]!))].sort();
}
