/** Runs the command of a role as a real program, below the role's process. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Ms } from '../../../../base/model/cluster.ts';
import { listDescendants, listSocketInodes, type ProcessStatus } from '../../../../base/platform/proc.ts';
import { listDescendantsOutsideGroup, signalProcesses } from '../../../../base/platform/process-tree.ts';
import { signalProcessGroup } from '../../../../base/platform/signals.ts';
import { Rng } from '../../../../base/stats/random.ts';
import { listNetworkSockets } from '../socket-table.ts';
import { type AddressChannel, buildAddressEnvironment, parseAddressReport } from './address-channel.ts';
import { BackgroundProcessFinder } from './background.ts';
import type { CommandExit, CommandLauncher, CommandSupervisor } from './supervisor.ts';

const STDOUT = 1;
/** The time that a new background process gets to leave its process group. A judgement call. */
const DETACH_TIME_MS: Ms = 200;
/** The time that the last output of a program gets to arrive, as through `tee`. A judgement call. */
const DRAIN_TIME_MS: Ms = 50;
/** Messages are random letters and digits, because a protocol that compresses would shrink a repeated one. */
const MESSAGE_CHARACTERS = Buffer.from('ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789');

export class LiveCommand implements CommandLauncher {
  readonly #supervisor: CommandSupervisor;
  readonly #environment: Readonly<Record<string, string>>;
  readonly #background: BackgroundProcessFinder;
  readonly #channel: AddressChannel;
  readonly #random = new Rng(0, 'messages');
  #child: ChildProcess | undefined;
  /** The processes that the command has left behind, but that still have its output and its process group. */
  #orphans: readonly ProcessStatus[] = [];
  #isStopping = false;
  /** Set once an exit has shown that the command is no launcher. Its next start may end before it connects. */
  #isProgramItself = false;

  /**
   * @param environment is added to that of this process
   * @param listeningPort the port of a server
   */
  constructor(
    supervisor: CommandSupervisor,
    environment: Readonly<Record<string, string>>,
    listeningPort: number | undefined,
    channel: AddressChannel,
  ) {
    this.#supervisor = supervisor;
    this.#channel = channel;
    this.#environment = { ...environment, ...buildAddressEnvironment(channel.addresses) };
    this.#background = new BackgroundProcessFinder(listeningPort);
    // The command gets the signal too, and this process must stay while the command shuts down.
    process.on('SIGTERM', () => {
      this.#isStopping = true;
    });
  }

  isStopping(): boolean {
    return this.#isStopping;
  }

  sleep(length: Ms): Promise<void> {
    return sleep(length);
  }

  async launch(readLine: (printed: string) => string): Promise<CommandExit> {
    const { command, folder, readsInput } = this.#supervisor;
    const [program = '', ...programArguments] = [command].flat();
    const child = spawn(program, programArguments, {
      cwd: folder,
      shell: typeof command === 'string',
      env: { ...process.env, ...this.#environment, ...this.#background.environment },
      stdio: [readsInput ? 'pipe' : 'ignore', 'pipe', 'pipe'],
      windowsHide: true,
    });
    this.#child = child;
    // The check that traffic crosses the link reports a program that has closed its input.
    child.stdin?.on('error', () => undefined);
    const onLine = (line: string): void => {
      const report = parseAddressReport(line);
      if (report) this.#channel.report(report);
      else writeSync(STDOUT, `${readLine(line)}\n`);
    };
    for (const input of [child.stdout!, child.stderr!]) createInterface({ input }).on('line', onLine);
    const closed = new Promise((resolve) => child.on('close', resolve));
    const [code, signal] = (await once(child, 'exit').catch((error: unknown) => {
      throw explainSpawnError(error, program);
    })) as [number | null, string | null];
    const isOutputShared = !(await settlesWithin(closed, DRAIN_TIME_MS));
    if (isOutputShared && !this.#isStopping && !this.#mayBeLauncher(code)) {
      this.#isProgramItself = true;
      await this.#endChildren(child, closed);
      return { code, signal };
    }
    const isInBackground = code === 0 && !this.#isStopping && (await this.#killDaemons(closed));
    if (!isInBackground) await closed;
    return { code, signal, isInBackground };
  }

  sendMessage(bytes: number): void {
    const line = Buffer.alloc(bytes + 1, '\n');
    for (let i = 0; i < bytes; i++)
      line[i] = MESSAGE_CHARACTERS[this.#random.below(MESSAGE_CHARACTERS.length)]!;
    this.#child?.stdin?.write(line);
  }

  /** Asks the program to shut down gracefully. */
  terminate(): void {
    this.#isStopping = true;
    signalProcesses(listDescendantsOutsideGroup(process.pid), 'SIGTERM');
    signalProcessGroup(process.pid, 'SIGTERM');
  }

  listProcesses(): number[] {
    const ofOrphans = this.#orphans.flatMap(({ pid }) => [pid, ...listDescendants(pid)]);
    return [...new Set([...listDescendants(process.pid), ...ofOrphans])];
  }

  /**
   * Whether the command may only have started the program, as `sh -c 'program &'` does. A launcher exits with
   * code 0, and a program that is connected has a socket.
   */
  #mayBeLauncher(code: number | null): boolean {
    if (code !== 0 || this.#isProgramItself) return false;
    if (!this.#supervisor.awaitsExit) return true;
    const remaining = this.#background.find();
    if (remaining.length === 0) return true;
    const inodes = new Set(listNetworkSockets().map(({ inode }) => inode));
    return remaining.some(({ pid }) => listSocketInodes(pid).some((inode) => inodes.has(inode)));
  }

  /** Kills the children of a program that has exited, as a service manager does before a restart. */
  async #endChildren(child: ChildProcess, closed: Promise<unknown>): Promise<void> {
    signalProcesses(this.#background.findTagged(), 'SIGKILL');
    await settlesWithin(closed, DRAIN_TIME_MS);
    // The lines of a child that was not found must not count as those of the next program.
    child.stdout?.destroy();
    child.stderr?.destroy();
  }

  /**
   * Kills what the command has left running, if its output or its signals are out of reach. Returns whether
   * there was any such process.
   * @param closed resolves when no process has the command's output any more
   */
  async #killDaemons(closed: Promise<unknown>): Promise<boolean> {
    const hasOutput = !(await settlesWithin(closed, DETACH_TIME_MS));
    const remaining = this.#background.find();
    if (remaining.length === 0) return false;
    if (hasOutput && remaining.every(({ group }) => group === process.pid)) {
      this.#orphans = remaining;
      return false;
    }
    signalProcesses(remaining, 'SIGKILL');
    return true;
  }
}

function settlesWithin(work: Promise<unknown>, limit: Ms): Promise<boolean> {
  return Promise.race([work.then(() => true), sleep(limit, false, { ref: false })]);
}

function explainSpawnError(error: unknown, program: string): unknown {
  const { code } = error as NodeJS.ErrnoException;
  if (code === 'ENOENT') return new Error(`the program "${program}" was not found`);
  return code === 'EACCES' ? new Error(`the program "${program}" is not executable`) : error;
}
