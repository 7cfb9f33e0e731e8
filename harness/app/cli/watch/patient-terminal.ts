/** A watch whose log is on the full disk goes on: its lines wait for room, and it leaves no half of one. */
import { fstatSync, ftruncateSync, writeSync } from 'node:fs';
import { diskFull } from '../../../base/util/errors.ts';
import { type Output, Terminal } from '../terminal.ts';

/** Later lines are left out. */
const MOST_WAITING = 10_000;

export class PatientTerminal extends Terminal {
  readonly #waiting: { readonly file: number; readonly bytes: Buffer; written: number }[] = [];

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
        first.written += writeSync(first.file, first.bytes, first.written);
        if (first.written === first.bytes.length) this.#waiting.shift();
      }
    } catch (error) {
      if (!diskFull(error)) throw error;
    }
  }

  /** What still waits is lost. */
  close(): void {
    this.flush();
    const [first] = this.#waiting.splice(0);
    if (first?.written) ftruncateSync(first.file, Math.max(0, fstatSync(first.file).size - first.written));
  }

  #add(file: number, text: string): void {
    if (this.#waiting.length < MOST_WAITING)
      this.#waiting.push({ file, bytes: Buffer.from(text), written: 0 });
    this.flush();
  }
}
