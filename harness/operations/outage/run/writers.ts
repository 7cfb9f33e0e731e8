/**
 * Creates the writer for an outage measurement: a command per write, a long-running client program, or a
 * built-in client for an address.
 */
import type { ChildProcess } from 'node:child_process';
import type { Ms } from '../../../base/model/cluster.ts';
import { parseUrlWithCredentials } from '../../../base/secrets/address.ts';
import { WRITE_INTERVAL_MS } from '../../../run/programs/write-loop.ts';
import type { ShellCommandRunner } from './commands.ts';
import { getFailureOutputPattern } from './exit-codes.ts';
import { createHttpWriter } from './http.ts';
import { createPostgresWriter } from './postgres/writer.ts';
import { interpretRedisAddress, isRedisScheme } from './redis/address.ts';
import { extractFailureReason } from './shell.ts';
import { createSystemAddressWriter } from './system-client.ts';
import { type OutageWriter, substituteWriteNumber } from './writer.ts';

export interface OutageWriterOptions {
  /** The command to run for each write, or the address to write to. */
  readonly write?: string | undefined;
  /** A long-running program that receives one number on stdin for each write. */
  readonly client?: string | undefined;
  /** A command that prints all stored numbers. */
  readonly read?: string | undefined;
  /**
   * Matches a command's output if the write was stored. For an HTTP address, matches the redirects that count
   * as stored.
   */
  readonly ok?: RegExp | undefined;
  /** How long a write may wait for its response before it counts as failed. */
  readonly patience: Ms;
  /** Prints a line for the user, such as a warning about the address. */
  say?(line: string): void;
}

const ADDRESS = /^(?:(?<method>[A-Z]+) )?(?<written>[a-z][\w+.-]*:\/\/.+)$/s;

/** Returns whether a built-in client performs the writes, as opposed to a command or program of the user. */
export function writesToAddress({ write = '', client }: OutageWriterOptions): boolean {
  return client === undefined && ADDRESS.test(write);
}

/**
 * Returns whether the writer for these options can list the stored writes. Commands, client programs and HTTP
 * addresses need `read` for that.
 */
export function canReadWritesBack({ write = '', client, read }: OutageWriterOptions): boolean {
  if (read !== undefined) return true;
  const url = client === undefined ? ADDRESS.exec(write)?.groups?.['written'] : undefined;
  return url !== undefined && !/^https?:/.test(url);
}

export async function createOutageWriter(
  options: OutageWriterOptions,
  commands: ShellCommandRunner,
  over: AbortSignal,
): Promise<OutageWriter> {
  const { write = '', client, read, patience } = options;
  const reader = read === undefined ? {} : { read: createCommandReader(read, commands) };
  if (client !== undefined) return { ...createClientWriter(client, commands, over), ...reader };
  const { method = 'GET', written: url } = ADDRESS.exec(write)?.groups ?? {};
  if (url === undefined) return { ...createCommandWriter(options, commands), ...reader };
  const address = parseUrlWithCredentials(url, 'flag --write');
  const { scheme } = address;
  if (/^https?$/.test(scheme)) return { ...createHttpWriter(method, address, options.ok), ...reader };
  const warn = (line: string): void => options.say?.(`warning: ${line}`);
  if (/^postgres(ql)?$/.test(scheme)) return { ...createPostgresWriter(address, warn), ...reader };
  if (isRedisScheme(scheme)) {
    // ioredis is loaded only when it is needed.
    const { createRedisWriter } = await import('./redis/writer.ts');
    const writer = await createRedisWriter(interpretRedisAddress(address), patience, over, warn);
    return { ...writer, ...reader };
  }
  return { ...(await createSystemAddressWriter(address, patience, warn)), ...reader };
}

function createCommandWriter(
  { write = '', ok }: OutageWriterOptions,
  commands: ShellCommandRunner,
): OutageWriter {
  const failed = ok ? undefined : getFailureOutputPattern(write);
  return {
    // Writes are spaced out and limited in number, because each write starts a process.
    pace: 100,
    atOnce: 20,
    async write(number, stop) {
      const end = await commands.run(substituteWriteNumber(write, number), stop);
      const isStored = end.code === 0 && (ok ? ok.test(end.output) : !failed?.test(end.output));
      if (!isStored) throw new Error(extractFailureReason(end));
    },
  };
}

/** Returns whether a number can identify a write. Write numbers have 32 bits and are never 0. */
const isWriteNumber = (number: number): boolean => number > 0 && number < 2 ** 32;

function createCommandReader(
  command: string,
  commands: ShellCommandRunner,
): NonNullable<OutageWriter['read']> {
  return async (stop) => {
    const end = await commands.run(command, stop);
    if (end.code !== 0) throw new Error(extractFailureReason(end));
    return Array.from(end.output.matchAll(/\b\d+\b/g), Number).filter(isWriteNumber);
  };
}

/**
 * The minimum time between two starts of the client, so that a client that exits immediately is not restarted
 * for each write.
 */
const MIN_RESTART_INTERVAL_MS: Ms = 1000;

/**
 * Creates a writer that sends one number per line to a long-running program. The program replies `17` if that
 * write was stored, or `17 reason` if it failed. Replies can come in any order.
 */
function createClientWriter(command: string, commands: ShellCommandRunner, over: AbortSignal): OutageWriter {
  const waiting = new Map<number, (why?: string) => void>();
  let child: ChildProcess | undefined;
  let opened = Number.NEGATIVE_INFINITY;
  let lastMessage = 'the client has not started yet';
  const open = (): ChildProcess => {
    opened = performance.now();
    const started = commands.open(command, over, (line, from) => {
      const [, number, why] = /^(\d+)(?:\s+(.+))?$/.exec(line.trim()) ?? [];
      if (from === 'stderr' || number === undefined) lastMessage = line;
      else waiting.get(Number(number))?.(why);
    });
    started.once('exit', (code) => {
      child = undefined;
      lastMessage = `the client exited with code ${code}: ${lastMessage}`;
      for (const end of waiting.values()) end(lastMessage);
    });
    return started;
  };
  return {
    // Pending writes are unlimited: each costs only a line of input, and a client that handles them in order
    // answers them all eventually.
    pace: WRITE_INTERVAL_MS,
    atOnce: Number.POSITIVE_INFINITY,
    write: (number, stop) =>
      new Promise((resolve, reject) => {
        if (!child && performance.now() - opened < MIN_RESTART_INTERVAL_MS) throw new Error(lastMessage);
        child ??= open();
        waiting.set(number, (why) => {
          waiting.delete(number);
          if (why === undefined) resolve();
          else reject(new Error(why));
        });
        stop.addEventListener('abort', () => waiting.delete(number), { once: true });
        child.stdin!.write(`${number}\n`);
      }),
  };
}
