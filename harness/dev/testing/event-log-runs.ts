/** Simulates variants of the subject `deadline-heartbeat.js`, and reads the event logs of their failures. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readEventLog } from '../../trace/programs/event-log/file.ts';
import { flatline, JSON_REPORTER_ONLY_FLAGS, readLatestResult, SINGLE_JOB_FLAGS } from './cli.ts';
import { createTestFolder } from './projects.ts';

export const HEALTHY = readFileSync(new URL('subjects/deadline-heartbeat.js', import.meta.url), 'utf8');
export const NEVER_GIVES_UP = HEALTHY.replace('socket.destroy();', 'void 0;');

export async function simulate(source: string, args: readonly string[], cwd = createTestFolder()) {
  writeFileSync(join(cwd, 'it.mjs'), source);
  const flags = ['--system', './it.mjs', '--simulate', '--out', 'out', ...JSON_REPORTER_ONLY_FLAGS];
  const { exitCode } = await flatline(['run', ...flags, ...SINGLE_JOB_FLAGS, ...args], {
    cwd,
    env: { FEED_TOKEN: 'tok-12345' },
  });
  const folder = join(cwd, 'out', 'latest');
  const result = readLatestResult(cwd);
  const readLog = () => readEventLog(join(folder, result.failures![0]!.eventLog!));
  return { exitCode, folder, result, readLog };
}
