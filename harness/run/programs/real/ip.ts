/** Changes the sandbox's addresses, routes and rules with the `ip` command of iproute2. */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { execa } from 'execa';
import { requireSandbox } from './sandbox.ts';

/**
 * A harmless `ip` query that is appended to each batch of commands. Its output confirms that the preceding
 * commands have been applied.
 */
const SYNC_COMMAND = 'rule show pref 0';
const SYNC_RESPONSE = /^0:\s.*\n/m;

/** Runs `ip` commands in the given network namespace. */
export async function runIpInNamespace(namespace: string, commands: readonly string[]): Promise<void> {
  requireSandbox();
  await execa('ip', ['-n', namespace, '-batch', '-'], { input: joinLines(commands) });
}

/**
 * A long-lived `ip -batch` process. Starting a new process would take ten times as long as running the
 * commands.
 */
export class IpBatchProcess {
  readonly #child: ChildProcessWithoutNullStreams;
  readonly #waiting: { resolve(): void; reject(error: Error): void }[] = [];
  #output = '';
  #closing = false;

  constructor() {
    requireSandbox();
    // Merging stderr into stdout keeps errors in order with the responses.
    this.#child = spawn('sh', ['-c', 'exec ip -force -batch - 2>&1']);
    this.#child.stdout.setEncoding('utf8').on('data', (text: string) => this.#read(text));
    this.#child.stdin.on('error', () => undefined);
    this.#child.on('error', (error) => this.#fail(error.message));
    this.#child.on('exit', () => this.#fail('the process exited'));
  }

  /** Runs `ip` commands, and resolves when all of them have been applied. */
  run(commands: readonly string[]): Promise<void> {
    if (commands.length === 0) return Promise.resolve();
    return new Promise((resolve, reject) => {
      this.#waiting.push({ resolve, reject });
      this.#child.stdin.write(joinLines([...commands, SYNC_COMMAND]));
    });
  }

  close(): void {
    this.#closing = true;
    this.#child.stdin.end();
  }

  #read(text: string): void {
    this.#output += text;
    for (let answer = SYNC_RESPONSE.exec(this.#output); answer; answer = SYNC_RESPONSE.exec(this.#output)) {
      const errors = this.#output.slice(0, answer.index).trim();
      this.#output = this.#output.slice(answer.index + answer[0].length);
      const { resolve, reject } = this.#waiting.shift()!;
      if (errors) reject(new Error(`ip: ${errors}`));
      else resolve();
    }
  }

  #fail(reason: string): void {
    if (this.#closing) return;
    for (const { reject } of this.#waiting.splice(0)) reject(new Error(`ip: ${reason} ${this.#output}`));
  }
}

function joinLines(commands: readonly string[]): string {
  return `${commands.join('\n')}\n`;
}
