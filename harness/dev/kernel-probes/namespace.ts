/** A network namespace without a name, which disappears with its processes. Needs root on Linux. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { execa, type ResultPromise } from 'execa';

export interface NamespaceProcess {
  readonly ended: Promise<{ readonly signal?: string; readonly stdout: string; readonly stderr: string }>;
  kill(signal: NodeJS.Signals): void;
}

export class ProbeNamespace {
  readonly #holder: ResultPromise;

  /** @param holder a process in the namespace, which ends when its input does */
  constructor(holder: ResultPromise) {
    this.#holder = holder;
  }

  static async create(): Promise<ProbeNamespace> {
    const holder = execa('unshare', ['--net', 'sh', '-c', 'echo ready && exec cat']);
    await Promise.race([once(holder.stdout, 'data'), holder]);
    return new ProbeNamespace(holder);
  }

  get pid(): number {
    return this.#holder.pid!;
  }

  /** Runs a command in the namespace, and rejects if it fails. */
  async run(command: readonly string[]): Promise<void> {
    await execa('nsenter', this.#buildArguments(command));
  }

  /** Starts a program in the namespace. `nsenter` becomes the program, so signals reach it. */
  start(command: readonly string[], env: Record<string, string>): NamespaceProcess {
    const program = execa('nsenter', this.#buildArguments(command), { env, reject: false });
    return { ended: program, kill: (signal) => program.kill(signal) };
  }

  /** Returns the kernel's count of the IPv4 bytes that the namespace has sent. */
  readSentBytes(): number {
    const [names, values] = readFileSync(`/proc/${this.pid}/net/netstat`, 'utf8')
      .split('\n')
      .filter((line) => line.startsWith('IpExt:'))
      .map((line) => line.split(' '));
    return Number(values![names!.indexOf('OutOctets')]);
  }

  close(): void {
    this.#holder.stdin!.end();
  }

  #buildArguments(command: readonly string[]): string[] {
    return ['--target', String(this.pid), '--net', ...command];
  }
}
