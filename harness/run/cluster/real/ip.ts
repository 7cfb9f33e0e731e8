/** Changes addresses, routes and rules of the sandbox through programs of iproute2. */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { execa } from 'execa';
import { requireSandbox } from './sandbox.ts';

/** Its answer says that the commands before it are in force. */
const ASK = 'rule show pref 0';
const ANSWER = /^0:\s.*\n/m;

/** Runs commands in another namespace. */
export async function ipIn(namespace: string, commands: readonly string[]): Promise<void> {
  requireSandbox();
  await execa('ip', ['-n', namespace, '-batch', '-'], { input: lines(commands) });
}

/** One `ip` process that stays open, because a new one takes ten times as long as its work. */
export class Ip {
  readonly #child: ChildProcessWithoutNullStreams;
  readonly #waiting: { resolve(): void; reject(error: Error): void }[] = [];
  #output = '';
  #closing = false;

  constructor() {
    requireSandbox();
    // errors and answers in one pipe stay in order
    this.#child = spawn('sh', ['-c', 'exec ip -force -batch - 2>&1']);
    this.#child.stdout.setEncoding('utf8').on('data', (text: string) => this.#read(text));
    this.#child.stdin.on('error', () => undefined);
    this.#child.on('error', (error) => this.#fail(error.message));
    this.#child.on('exit', () => this.#fail('the process exited'));
  }

  /** Resolves when all of them are in force. */
  run(commands: readonly string[]): Promise<void> {
    if (commands.length === 0) return Promise.resolve();
    return new Promise((resolve, reject) => {
      this.#waiting.push({ resolve, reject });
      this.#child.stdin.write(lines([...commands, ASK]));
    });
  }

  close(): void {
    this.#closing = true;
    this.#child.stdin.end();
  }

  #read(text: string): void {
    this.#output += text;
    for (let answer = ANSWER.exec(this.#output); answer; answer = ANSWER.exec(this.#output)) {
      const errors = this.#output.slice(0, answer.index).trim();
      this.#output = this.#output.slice(answer.index + answer[0].length);
      const { resolve, reject } = this.#waiting.shift()!;
      if (errors) reject(new Error(`ip: ${errors}`));
      else resolve();
    }
  }

  #fail(why: string): void {
    if (this.#closing) return;
    for (const { reject } of this.#waiting.splice(0)) reject(new Error(`ip: ${why} ${this.#output}`));
  }
}

function lines(commands: readonly string[]): string {
  return `${commands.join('\n')}\n`;
}
