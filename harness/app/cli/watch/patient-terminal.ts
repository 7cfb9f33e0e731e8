/** A watch whose log is on the full disk goes on: its lines wait for room, and none is cut in two. */
import { fstatSync, writeSync } from 'node:fs';
import { diskFull } from '../../../base/util/errors.ts';
import { type Output, Terminal } from '../terminal.ts';

/** Later lines are left out. */
const MOST_WAITING = 10_000;

export class PatientTerminal extends Terminal {
  readonly #waiting: { readonly file: number; rest: Buffer }[] = [];

  constructor({ stdout, stderr, env }: Terminal) {
    const patient = (output: Output): Output => {
      const { fd } = output as { readonly fd?: number };
      return fd !== undefined && fstatSync(fd).isFile() ? { write: (text) => this.#add(fd, text) } : output;
    };
    super({ stdout: patient(stdout), stderr: patient(stderr), env });
  }

  /** Writes what waits, as far as there is room. */
  flush(): void {
    try {
      for (let first = this.#waiting[0]; first; first = this.#waiting[0]) {
        first.rest = first.rest.subarray(writeSync(first.file, first.rest));
        if (first.rest.length === 0) this.#waiting.shift();
      }
    } catch (error) {
      if (!diskFull(error)) throw error;
    }
  }

  #add(file: number, text: string): void {
    if (this.#waiting.length < MOST_WAITING) this.#waiting.push({ file, rest: Buffer.from(text) });
    this.flush();
  }
}
