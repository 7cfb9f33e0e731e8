/** The terminal's second screen. Nothing here waits: a connection that hangs must not stop the recording. */
import { closeSync, constants, openSync, writeSync } from 'node:fs';
import { ReadStream } from 'node:tty';

const TTY = '/dev/tty';
/** At the end, a terminal has so much time to take the rest: 20 times 25 ms. */
const MOST_TRIES = 20;
const NEXT_TRY = 25;
/** Another screen, without a cursor. */
const ENTER = '\x1b[?1049h\x1b[?25l\x1b[2J';
const LEAVE = '\x1b[?25h\x1b[?1049l';
/** Terminals that know it show all changes at once. */
const BEGIN = '\x1b[?2026h';
const END = '\x1b[?2026l';

/** Standard input, or the terminal behind a pipe such as `ping … | flatline watch -`. */
export function openKeyboard(): ReadStream | undefined {
  try {
    const keyboard = process.stdin.isTTY ? process.stdin : new ReadStream(openSync(TTY, 'r'));
    // the terminal was closed
    keyboard.on('error', () => undefined);
    return keyboard;
  } catch {
    return undefined;
  }
}

export class Screen {
  /** Its own way to the terminal, because Node waits until the terminal has taken what standard output gets. */
  readonly #file = openOutput();
  #drawn: readonly string[] = [];
  /** What the terminal has not taken yet. */
  #rest = Buffer.alloc(0);
  #isEntered = false;
  #start = '';

  get size(): { readonly columns: number; readonly rows: number } {
    const { columns, rows } = process.stdout;
    // some terminals do not know their size
    return { columns: columns || 80, rows: rows || 24 };
  }

  enter(): void {
    this.#isEntered = true;
    this.forget();
    // with the first lines, so that nobody sees an empty screen
    this.#start = ENTER;
  }

  leave(): void {
    if (!this.#isEntered) return;
    this.#isEntered = false;
    this.#start = '';
    this.#write(LEAVE);
  }

  /** Draws everything again, such as after a change of size. */
  forget(): void {
    this.#drawn = [];
  }

  /** Draws the lines that have changed. */
  show(lines: readonly string[]): void {
    this.#write('');
    // a terminal that is too slow misses frames
    if (!this.#isEntered || this.#rest.length > 0) return;
    const changes = lines.flatMap((line, i) =>
      line === this.#drawn[i] ? [] : `\x1b[${i + 1};1H\x1b[2K${line}`,
    );
    this.#drawn = lines;
    if (changes.length > 0) this.#write(`${this.#start}${BEGIN}${changes.join('')}${END}`);
    this.#start = '';
  }

  /** @param last text that stays in the terminal */
  close(last: string): void {
    this.#write(last);
    const nobody = new Int32Array(new SharedArrayBuffer(4));
    for (let tries = 0; this.#rest.length > 0 && tries < MOST_TRIES; tries++) {
      Atomics.wait(nobody, 0, 0, NEXT_TRY);
      this.#write('');
    }
    if (this.#file !== undefined) closeSync(this.#file);
  }

  #write(text: string): void {
    if (this.#file === undefined) {
      process.stdout.write(text);
      return;
    }
    this.#rest = Buffer.concat([this.#rest, Buffer.from(text)]);
    try {
      while (this.#rest.length > 0) this.#rest = this.#rest.subarray(writeSync(this.#file, this.#rest));
    } catch {
      // EAGAIN: it takes no more now. Anything else: it was closed, and a signal follows.
    }
  }
}

function openOutput(): number | undefined {
  try {
    return openSync(TTY, constants.O_WRONLY | constants.O_NONBLOCK);
  } catch {
    return undefined;
  }
}
