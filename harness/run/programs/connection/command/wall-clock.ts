/** Steps the wall clock of a command through a preloaded library, and proves that the step reaches it. */
import { randomUUID } from 'node:crypto';
import { closeSync, openSync, readFileSync, readSync, unlinkSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import type { Ms } from '../../../../base/model/cluster.ts';
import { listSocketInodes, readProcFile, readProcLink, toProcPath } from '../../../../base/platform/proc.ts';
import { listNetworkSockets } from '../socket-table.ts';
import { WALL_CLOCK_FILE_VARIABLE } from './wall-clock-source.ts';

const OFFSET_BYTES = 8;
/** The type and the name of the ELF note in which Go's linker stores a build ID, near the start of the file. */
const GO_NOTE = Buffer.from('\x04\0\0\0Go\0\0', 'latin1');
const MAX_NOTE_OFFSET_BYTES = 65_536;

export class CommandWallClock {
  /** What the command's environment needs. */
  readonly environment: Readonly<Record<string, string>>;
  readonly #library: string;
  readonly #file: number;
  readonly #path: string;

  constructor(library: string) {
    // A file without a name cannot be left behind. Other processes open it through this one's descriptor.
    const name = join(tmpdir(), `flatline-clock-${randomUUID()}`);
    this.#file = openSync(name, 'wx+', 0o600);
    unlinkSync(name);
    this.#path = toProcPath(`${process.pid}/fd/${this.#file}`);
    this.#library = library;
    this.setOffset(0);
    this.environment = {
      LD_PRELOAD: [library, process.env['LD_PRELOAD']].filter(Boolean).join(':'),
      [WALL_CLOCK_FILE_VARIABLE]: this.#path,
    };
  }

  setOffset(offset: Ms): void {
    writeSync(this.#file, BigInt64Array.of(BigInt(Math.round(1e6 * offset))), 0, OFFSET_BYTES, 0);
  }

  /**
   * Returns undefined if every process that has a socket reads its clocks through the library.
   * @param pids the processes of the command
   */
  explainIfUnreachable(pids: readonly number[]): string | undefined {
    const inodes = new Set(listNetworkSockets().map(({ inode }) => inode));
    const connected = pids.filter((pid) => listSocketInodes(pid).some((inode) => inodes.has(inode)));
    if (connected.length === 0)
      return 'none of its processes has a socket; run the program itself, not a container';
    const readers = readFileSync(this.#path).subarray(OFFSET_BYTES).toString().split('\n');
    for (const pid of connected) {
      const executable = readProcLink(`${pid}/exe`) ?? '';
      const name = basename(executable);
      if (isGoProgram(pid)) return `${name} is a Go program, which reads the clock without the C library`;
      if (!readProcFile(`${pid}/maps`).includes(basename(this.#library)))
        return `${name} ignores LD_PRELOAD; link it dynamically, and keep its environment`;
      if (!readers.includes(executable)) return `${name} has read no clock through the C library`;
    }
    return undefined;
  }
}

function isGoProgram(pid: number): boolean {
  const head = Buffer.alloc(MAX_NOTE_OFFSET_BYTES);
  try {
    const file = openSync(toProcPath(`${pid}/exe`), 'r');
    readSync(file, head);
    closeSync(file);
  } catch {
    // The checks that follow fail for a program that cannot be read.
  }
  return head.includes(GO_NOTE);
}
