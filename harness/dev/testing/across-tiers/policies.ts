/** Runs a subject that closes and opens its connections by a policy. */
import { readFileSync } from 'node:fs';
import { expect } from 'vitest';
import { flatline, JSON_REPORTER_ONLY_FLAGS, readLatestResult } from '../cli.ts';
import { createTestFolder, writeTestFiles } from '../projects.ts';

export const POLICIES_SOURCE = readFileSync(new URL('../subjects/policies.js', import.meta.url), 'utf8');
export const ON_DEMAND = 'export const connectOnDemand = request;';
export const LAZY_WITH_MAX_AGE = 'interval=500ms,timeout=8s,maxAge=1500,isLazy=true';
const SCENARIO_FILES = {
  'calm.yaml': 'warmup: 1ms\nduration: 3s\nthresholds: { false_positives: <= 0 }',
  'long-calm.yaml': 'warmup: 1ms\nduration: 6m\nthresholds: { false_positives: <= 0 }',
  'short-calm.yaml': 'warmup: 1ms\nduration: 1m\nthresholds: { false_positives: <= 0 }',
  'prompt.yaml': 'warmup: 1ms\nduration: 1m\nexpect: [{ trusted: { nodes: all, within: 2s } }]',
  'reset.yaml':
    'warmup: 1ms\nduration: 10s\nfaults: [{ fault: reset, for: 1ms }]\nexpect: [{ trusted: { nodes: all, within: 9s } }]',
};

/** Returns each failure as its level, its scenario and its diagnosis, and then each return that was not judged. */
export async function listPolicyFailures(
  args: readonly string[],
  settings: string,
  exports = '',
): Promise<string[]> {
  const cwd = createTestFolder();
  writeTestFiles(cwd, { ...SCENARIO_FILES, 'it.mjs': POLICIES_SOURCE + exports });
  const flags = ['--system', `./it.mjs:${settings}`, '--trials', '1', '--jobs', '1', '--out', 'out'];
  const { exitCode, stderr } = await flatline(['run', ...args, ...flags, ...JSON_REPORTER_ONLY_FLAGS], {
    cwd,
  });
  expect(exitCode, stderr).toBeLessThan(2);
  const { failures = [], scenarios } = readLatestResult(cwd);
  const unjudged = scenarios.filter(({ warnings }) => warnings.some(({ id }) => id === 'unjudged-return'));
  expect(exitCode).toBe(Number(failures.some(({ level }) => level === 'fail')));
  return [
    ...failures.map(({ level, scenario, diagnosis }) => `${level} ${scenario} ${diagnosis?.rule}`),
    ...unjudged.map(({ id }) => `unjudged ${id}`),
  ];
}
