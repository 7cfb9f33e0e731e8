/** Simulates variants of the template of `init --connection`, for tests of known failures that name a check. */
import { readFileSync } from 'node:fs';
import { flatline, SINGLE_JOB_FLAGS } from './cli.ts';
import { createTestFolder, writeTestFiles } from './projects.ts';

export const HEALTHY = readFileSync(
  new URL('../../app/cli/templates/heartbeat.mjs', import.meta.url),
  'utf8',
);
const FLAGS = ['--simulate', '--out', 'out', '--reporter', 'terminal,json', ...SINGLE_JOB_FLAGS];
export const neverGivesUp = (condition: string): string =>
  HEALTHY.replace('if (isOverdue) socket', `if (isOverdue && !(${condition})) socket`);

export async function simulate(source: string, args: readonly string[], cwd = createTestFolder()) {
  writeTestFiles(cwd, { 'it.mjs': source });
  const printed = await flatline(['run', ...args, '--system', './it.mjs', ...FLAGS], { cwd });
  return { ...printed, cwd, entries: /to accept +--known-failures "?([^\s"]+)/.exec(printed.stdout)?.[1] };
}
