/** Starts what users type, in their shell. */
import { type ChildProcess, type StdioOptions, spawn } from 'node:child_process';

export interface CommandEnd {
  /** Null after a signal. */
  readonly code: number | null;
  /** The end of what it wrote, to both outputs. */
  readonly output: string;
}

const MOST_OUTPUT = 64_000_000;
const isWindows = process.platform === 'win32';

export function startInShell(command: string, stdio: StdioOptions): ChildProcess {
  return spawn(command, { shell: true, detached: !isWindows, windowsHide: true, stdio });
}

/** What to kill, so that its children end too. */
export function groupOf({ pid }: ChildProcess): number | undefined {
  return pid !== undefined && !isWindows ? -pid : pid;
}

/** Also ends what it has left in the background. */
export function killAll(child: ChildProcess): void {
  const group = groupOf(child);
  if (group === undefined) return;
  try {
    if (isWindows) spawn('taskkill', ['/pid', String(group), '/t', '/f'], { stdio: 'ignore' });
    else process.kill(group, 'SIGKILL');
  } catch {
    // it has ended already
  }
}

/** Something in the background can keep the output open for so long. */
const LAST_OUTPUT = 200;

/** @param child with pipes as outputs */
export function endOf(child: ChildProcess): Promise<CommandEnd> {
  return new Promise((resolve, reject) => {
    const parts: Buffer[] = [];
    let size = 0;
    for (const stream of [child.stdout!, child.stderr!])
      stream.on('data', (part: Buffer) => {
        parts.push(part);
        size += part.length;
        while (size > MOST_OUTPUT && parts.length > 1) size -= parts.shift()!.length;
      });
    const finish = (code: number | null): void =>
      resolve({ code, output: Buffer.concat(parts).toString().trim() });
    child.once('error', reject);
    child.once('close', finish);
    child.once('exit', (code) => setTimeout(() => finish(code), LAST_OUTPUT).unref());
  });
}

/** The line that says it, as far as anybody can tell. */
const PROBLEM = /error|fatal|fail|refused|denied|^[A-Z]{3,} /i;

export function reasonIn({ output, code }: CommandEnd): string {
  const lines = output.split('\n').filter((line) => line.trim() !== '');
  const line = lines.find((one) => PROBLEM.test(one)) ?? lines.at(-1);
  return line?.trim().slice(0, 200) ?? `exit code ${code}`;
}
