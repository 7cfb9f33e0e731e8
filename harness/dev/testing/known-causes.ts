/** Simulates variants of the template of `init --connection`, and reads the entries that accept their failures. */
import { readFileSync } from 'node:fs';
import { parseCauseEntry } from '../../base/result/cause-entries.ts';
import { flatline, readLatestResult } from './cli.ts';
import { createTestFolder, writeTestFiles } from './projects.ts';

const TEMPLATE = readFileSync(new URL('../../app/cli/templates/heartbeat.mjs', import.meta.url), 'utf8');
/** Fewer heartbeats make the long trials cheaper. */
export const HEALTHY = TEMPLATE.replace('interval: 500,', 'interval: 5000,');
const FLAGS = ['--simulate', '--jobs', '1', '--out', 'out', '--reporter', 'terminal,json', '--verbose'];
export const SCHEDULE_RETRY = 'function scheduleRetry() {';
export const OLD_CRASH = 'client:crash:it.mjs:the-old-crash';
export const NEW_CRASH = 'client:crash:it.mjs:a-new-crash';

export const neverGivesUp = (condition: string): string =>
  HEALTHY.replace('if (isOverdue) socket', `if (isOverdue && !(${condition})) socket`);
export const crashesWith = (message: string): string =>
  HEALTHY.replace(SCHEDULE_RETRY, `${SCHEDULE_RETRY} throw new Error(${message});`);

export async function simulate(source: string, args: readonly string[], cwd = createTestFolder()) {
  writeTestFiles(cwd, { 'it.mjs': source });
  const command = ['run', ...args, '--system', './it.mjs', ...FLAGS];
  const { exitCode, stdout } = await flatline(command, { cwd });
  const entries = /\nto accept all {2}--known-failures "?([^\s"]+)"?$/m.exec(stdout)?.[1];
  const causes = entries
    ?.split(',')
    .map((entry) => parseCauseEntry(entry).cause)
    .join(',');
  return { exitCode, stdout, entries, causes, result: readLatestResult(cwd) };
}

/** Simulates six trials, some with the old crash and some with the new one. */
export function simulateTwoCrashes(entries: string, flags: readonly string[] = [], cwd = createTestFolder()) {
  const source = crashesWith("Math.random() < 0.7 ? 'the old crash' : 'a new crash'");
  return simulate(source, ['reset-mid-ping', '--trials', '6', '--known-failures', entries, ...flags], cwd);
}

/** Returns the arguments that accept the checks which an accepted crash left untested. */
export function readAcceptanceOfUntested(stdout: string): string[] {
  const [, entries = ''] = /to accept that too +--known-failures "?([^\s"]+)/.exec(stdout) ?? [];
  return ['--known-failures', entries];
}
