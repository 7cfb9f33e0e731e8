/** Makes the processes of a live run log their own start, so that a test also knows those that ended before it could list them. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { shellQuoted } from '../../base/util/escape.ts';
import { toxiproxyBinary } from './cli.ts';
import { temporaryFolder } from './projects.ts';

interface LoggedProcess {
  readonly pid: number;
  readonly command: string;
  /** The inode of its standard error; absent for Toxiproxy. */
  readonly stderr?: number;
}

interface ProcessLog {
  /** For `flatline`, whose children inherit it. */
  readonly env: Record<string, string>;
  processes(): LoggedProcess[];
}

export async function processLog(): Promise<ProcessLog> {
  const folder = temporaryFolder();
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
[ "$1" = -version ] || printf '{"pid": %d, "command": "toxiproxy-server"}\\n' $$ >> ${shellQuoted(log)}
exec ${shellQuoted(await toxiproxyBinary())} "$@"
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
