/** Who writes to a cluster that already runs: a command, a program that stays open, or the client of an address. */
import type { ChildProcess } from 'node:child_process';
import type { Ms } from '../../base/model.ts';
import { parseAddress } from '../../base/secrets/address.ts';
import { PACE } from '../cluster/write-loop.ts';
import type { Commands } from './commands.ts';
import { misleading } from './exit-codes.ts';
import { httpWriter } from './http.ts';
import { postgresWriter } from './postgres.ts';
import { reasonIn } from './shell.ts';
import { systemWriter } from './system-client.ts';
import { numbered, type RunningWriter } from './writer.ts';

export interface WriterOrder {
  /** A command for each write, or an address. */
  readonly write?: string | undefined;
  /** A program that stays open, and gets a number for each write. */
  readonly client?: string | undefined;
  /** A command that prints the numbers that are stored. */
  readonly read?: string | undefined;
  /** What a command prints if the write is stored. For an HTTP address: the redirects that count as stored. */
  readonly ok?: RegExp | undefined;
  readonly patience: Ms;
}

const ADDRESS = /^(?:(?<method>[A-Z]+) )?(?<written>[a-z][\w-]*:\/\/.+)$/s;

/** Whether the writer of this order can list the stored writes. Commands, clients and HTTP addresses need `read` for that. */
export function canReadBack({ write = '', client, read }: WriterOrder): boolean {
  if (read !== undefined) return true;
  const written = client === undefined ? ADDRESS.exec(write)?.groups?.['written'] : undefined;
  return written !== undefined && !/^https?:/.test(written);
}

export async function writerOf(
  order: WriterOrder,
  commands: Commands,
  over: AbortSignal,
): Promise<RunningWriter> {
  const { write = '', client, read, patience } = order;
  const reader = read === undefined ? {} : { read: readerOf(read, commands) };
  if (client !== undefined) return { ...clientWriter(client, commands, over), ...reader };
  const { method = 'GET', written } = ADDRESS.exec(write)?.groups ?? {};
  if (written === undefined) return { ...commandWriter(order, commands), ...reader };
  const address = parseAddress(written, 'flag --write');
  const { scheme } = address;
  if (/^https?$/.test(scheme)) return { ...httpWriter(method, address, order.ok), ...reader };
  if (/^postgres(ql)?$/.test(scheme)) return { ...postgresWriter(address, patience), ...reader };
  return { ...(await systemWriter(address, patience)), ...reader };
}

function commandWriter({ write = '', ok }: WriterOrder, commands: Commands): RunningWriter {
  const failed = ok ? undefined : misleading(write);
  return {
    // each write starts a process
    pace: 100,
    atOnce: 20,
    async write(number, stop) {
      const end = await commands.run(numbered(write, number), stop);
      const isStored = end.code === 0 && (ok ? ok.test(end.output) : !failed?.test(end.output));
      if (!isStored) throw new Error(reasonIn(end));
    },
  };
}

/** Numbers of writes have 32 bits, and are never 0. */
const isWriteNumber = (number: number): boolean => number > 0 && number < 2 ** 32;

function readerOf(command: string, commands: Commands): NonNullable<RunningWriter['read']> {
  return async (stop) => {
    const end = await commands.run(command, stop);
    if (end.code !== 0) throw new Error(reasonIn(end));
    return Array.from(end.output.matchAll(/\b\d+\b/g), Number).filter(isWriteNumber);
  };
}

/** A program that ends at once is not started for each write. */
const AGAIN: Ms = 1000;

/** It gets a number in each line. It answers `17` when that is stored, and `17 why` if not, in any order. */
function clientWriter(command: string, commands: Commands, over: AbortSignal): RunningWriter {
  const waiting = new Map<number, (why?: string) => void>();
  let child: ChildProcess | undefined;
  let opened = Number.NEGATIVE_INFINITY;
  let last = 'the client has not started yet';
  const open = (): ChildProcess => {
    opened = performance.now();
    const own = commands.open(command, over, (line, from) => {
      const [, number, why] = /^(\d+)(?:\s+(.+))?$/.exec(line.trim()) ?? [];
      if (from === 'stderr' || number === undefined) last = line;
      else waiting.get(Number(number))?.(why);
    });
    own.once('exit', (code) => {
      child = undefined;
      last = `the client exited with code ${code}: ${last}`;
      for (const end of waiting.values()) end(last);
    });
    return own;
  };
  return {
    // only a line waits, and a client that works them off in order answers all of them at last
    pace: PACE,
    atOnce: Number.POSITIVE_INFINITY,
    write: (number, stop) =>
      new Promise((resolve, reject) => {
        if (!child && performance.now() - opened < AGAIN) throw new Error(last);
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
