/**
 * Draws on the terminal's alternate screen. Writes are non-blocking, because a stalled terminal connection
 * must not stop the recording.
 */

import { closeSync, constants, openSync, writeSync } from 'node:fs';
import { ReadStream } from 'node:tty';
import { asHostStream } from '../../../base/side-effects/printing.ts';

const TTY = '/dev/tty';
/** How often `close` retries to write the remaining output to a busy terminal before it gives up. */
const MAX_CLOSE_ATTEMPTS = 20;
const CLOSE_RETRY_MS = 25;
/** Switches to the alternate screen, hides the cursor and clears the screen. */
const ENTER_ALTERNATE_SCREEN = '\x1b[?1049h\x1b[?25l\x1b[2J';
const LEAVE_ALTERNATE_SCREEN = '\x1b[?25h\x1b[?1049l';
/** Starts a synchronized update: terminals that support it show all changes at once when the update ends. */
const BEGIN_SYNCHRONIZED_UPDATE = '\x1b[?2026h';
const END_SYNCHRONIZED_UPDATE = '\x1b[?2026l';

/**
 * Returns the stream to read keys from: standard input, or /dev/tty if standard input is a pipe, as in `ping
 * … | flatline watch -`. Returns undefined if there is no terminal.
 */
export function openKeyboard(): ReadStream | undefined {
  try {
    const keyboard = process.stdin.isTTY ? process.stdin : new ReadStream(openSync(TTY, 'r'));
    // A read error means that the terminal was closed, and is ignored.
    keyboard.on('error', () => undefined);
    return keyboard;
  } catch {
    return undefined;
  }
}

export class AlternateScreen {
  /**
   * A separate, non-blocking descriptor for the terminal, because Node.js writes to a terminal's standard
   * output synchronously.
   */
  readonly #file = openNonBlockingTty();
  #drawn: readonly string[] = [];
  /** The output that the terminal has not accepted yet. */
  #pending = Buffer.alloc(0);
  #isEntered = false;
  #framePrefix = '';

  get size(): { readonly columns: number; readonly rows: number } {
    const { columns, rows } = process.stdout;
    // Some terminals do not report their size.
    return { columns: columns || 80, rows: rows || 24 };
  }

  enter(): void {
    this.#isEntered = true;
    this.invalidate();
    // Switch to the alternate screen together with the first frame, so that the user never sees an empty
    // screen.
    this.#framePrefix = ENTER_ALTERNATE_SCREEN;
  }

  leave(): void {
    if (!this.#isEntered) return;
    this.#isEntered = false;
    this.#framePrefix = '';
    this.#write(LEAVE_ALTERNATE_SCREEN);
  }

  /** Makes the next frame redraw every line, for example after a resize. */
  invalidate(): void {
    this.#drawn = [];
  }

  /** Draws a frame, rewriting only the lines that have changed. */
  show(lines: readonly string[]): void {
    this.#write('');
    // Frames are dropped while the terminal has not accepted the previous output.
    if (!this.#isEntered || this.#pending.length > 0) return;
    const changes = lines.flatMap((line, i) =>
      line === this.#drawn[i] ? [] : `\x1b[${i + 1};1H\x1b[2K${line}`,
    );
    this.#drawn = lines;
    if (changes.length > 0)
      this.#write(
        `${this.#framePrefix}${BEGIN_SYNCHRONIZED_UPDATE}${changes.join('')}${END_SYNCHRONIZED_UPDATE}`,
      );
    this.#framePrefix = '';
  }

  /**
   * Writes the final text, waits briefly until the terminal has accepted it, and closes the descriptor.
   * @param last The text that stays visible in the terminal.
   */
  close(last: string): void {
    this.#write(last);
    const sleepCell = new Int32Array(new SharedArrayBuffer(4));
    for (let tries = 0; this.#pending.length > 0 && tries < MAX_CLOSE_ATTEMPTS; tries++) {
      Atomics.wait(sleepCell, 0, 0, CLOSE_RETRY_MS);
      this.#write('');
    }
    if (this.#file !== undefined) closeSync(this.#file);
  }

  #write(text: string): void {
    if (this.#file === undefined) {
      asHostStream(process.stdout).write(text);
      return;
    }
    this.#pending = Buffer.concat([this.#pending, Buffer.from(text)]);
    try {
      while (this.#pending.length > 0)
        this.#pending = this.#pending.subarray(writeSync(this.#file, this.#pending));
    } catch {
      // EAGAIN means that the terminal is busy, so the rest is written later. Any other error means that the
      // terminal was closed, and a signal follows.
    }
  }
}

function openNonBlockingTty(): number | undefined {
  try {
    return openSync(TTY, constants.O_WRONLY | constants.O_NONBLOCK);
  } catch {
    return undefined;
  }
}
