/** A project with the subject `heartbeat.js`, in which tests run several commands. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { flatline } from './cli.ts';
import { splitShellArguments } from './guides.ts';
import { createTestFolder, writeTestFiles } from './projects.ts';

export const HEARTBEAT = readFileSync(new URL('subjects/heartbeat.js', import.meta.url), 'utf8');
export const SYSTEM = './heartbeat.mjs:interval=30s,timeout=10s';

export function createProject(files: Record<string, string> = {}) {
  const cwd = createTestFolder();
  writeTestFiles(cwd, { 'heartbeat.mjs': HEARTBEAT, ...files });
  return {
    cwd,
    cli: (command: string) => flatline(splitShellArguments(command), { cwd }),
    read: (path: string) => readFileSync(join(cwd, path), 'utf8'),
  };
}
