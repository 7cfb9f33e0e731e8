/** A watch whose log is on the full disk goes on: its lines wait for room, and it leaves no half of one. */
import { fstatSync, ftruncateSync, writeSync } from 'node:fs';
import { diskFull } from '../../../base/util/errors.ts';
import { type Output, Terminal } from '../terminal.ts';

/** Later lines are left out. */
const MOST_WAITING = 10_000;

class PatientFile implements Output {
  readonly #file: number;
  readonly #waiting: Buffer[] = [];
  /** Bytes of the first that waits. */
  #written = 0;

  constructor(file: number) {
    this.#file = file;
  }

  write(text: string): void {
    if (this.#waiting.length < MOST_WAITING) this.#waiting.push(Buffer.from(text));
    this.flush();
  }

  flush(): void {
    try {
      for (let first = this.#waiting[0]; first; first = this.#waiting[0]) {
        this.#written += writeSync(this.#file, first, this.#written);
        if (this.#written < first.length) continue;
        this.#waiting.shift();
        this.#written = 0;
      }
    } catch (error) {
      if (!diskFull(error)) throw error;
    }
  }

  close(): void {
    this.flush();
    if (this.#written > 0) ftruncateSync(this.#file, Math.max(0, fstatSync(this.#file).size - this.#written));
    this.#waiting.length = 0;
    this.#written = 0;
  }
}

export class PatientTerminal extends Terminal {
  readonly #files: readonly PatientFile[];

  constructor({ stdout, stderr, env }: Terminal) {
    // after 2>&1, both wait in one line; otherwise, one may be on a disk that has room
    const files = new Map<string, PatientFile>();
    const patient = (output: Output): Output => {
      const { fd } = output as { readonly fd?: number };
      if (fd === undefined) return output;
      const stats = fstatSync(fd);
      if (!stats.isFile()) return output;
      const key = `${stats.dev} ${stats.ino}`;
      if (!files.has(key)) files.set(key, new PatientFile(fd));
      return files.get(key)!;
    };
    super({ stdout: patient(stdout), stderr: patient(stderr), env });
    this.#files = [...files.values()];
  }

  /** Writes what waits, as far as there is room. */
  flush(): void {
    for (const file of this.#files) file.flush();
  }

  /** What still waits is lost. */
  close(): void {
    for (const file of this.#files) file.close();
  }
}
