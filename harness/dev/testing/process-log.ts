/**
 * Makes each process of a live run log its own start, so that a test also sees processes that exited before
 * it could list them.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { quotePosixArgument } from '../../base/platform/quoting.ts';
import { requireToxiproxyBinary } from './live-runs.ts';
import { createTestFolder } from './projects.ts';

interface LoggedProcess {
  readonly pid: number;
  readonly command: string;
  /** The inode of the process's stderr. Absent for Toxiproxy. */
  readonly stderr?: number;
}

interface ProcessLog {
  /** Environment variables to pass to flatline, whose child processes inherit them. */
  readonly env: Record<string, string>;
  processes(): LoggedProcess[];
}

export async function createProcessStartLog(): Promise<ProcessLog> {
  const folder = createTestFolder();
  const log = join(folder, 'processes.jsonl');
  const preload = join(folder, 'preload.mjs');
  writeFileSync(
    preload,
    `import { appendFileSync, fstatSync } from 'node:fs';
import { isMainThread } from 'node:worker_threads';
const own = { pid: process.pid, command: process.argv.join(' '), stderr: fstatSync(2).ino };
if (isMainThread) appendFileSync(${JSON.stringify(log)}, JSON.stringify(own) + '\\n');
`,
  );
  const wrapper = join(folder, 'toxiproxy-server');
  writeFileSync(
    wrapper,
    `#!/bin/sh
[ "$1" = -version ] || printf '{"pid": %d, "command": "toxiproxy-server"}\\n' $$ >> ${quotePosixArgument(log)}
exec ${quotePosixArgument(await requireToxiproxyBinary())} "$@"
`,
    { mode: 0o755 },
  );
  return {
    env: { NODE_OPTIONS: `--import=${pathToFileURL(preload).href}`, TOXIPROXY_BIN: wrapper },
    processes: () =>
      readFileSync(log, 'utf8')
        .trimEnd()
        .split('\n')
        .map((line) => JSON.parse(line) as LoggedProcess),
  };
}
