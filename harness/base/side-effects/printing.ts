/**
 * Shows the first lines that a user's code prints on standard error, and drops the rest. The text is written
 * synchronously and never reaches a stream, so printing starts no tick or promise.
 */
import { Console } from 'node:console';
import fs from 'node:fs';
import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads';
import { createLineCleaner, type LineCleaner } from '../secrets/clean-text.ts';
import { interceptOwnedCalls, runAsHost } from './owner.ts';

/** A judgement call: enough to see what the code prints, with the result still on the screen. */
const MAX_SHOWN_LINES = 10;
const MAX_LINE_CHARACTERS = 300;
const STANDARD_ERROR = 2;
const COUNTER_KEY = 'flatline.printedLines';

/** Threads inherit the counter, so that the limit holds for the whole process. */
const printedLines = (getEnvironmentData(COUNTER_KEY) ??
  new Int32Array(new SharedArrayBuffer(4))) as Int32Array;
setEnvironmentData(COUNTER_KEY, printedLines);

let cleanLine: LineCleaner | undefined;

export function resetPrintedLines(): void {
  Atomics.store(printedLines, 0, 0);
}

function isMuted(): boolean {
  return Atomics.load(printedLines, 0) > MAX_SHOWN_LINES;
}

export function showPrintedText(text: string): void {
  for (const line of text.split(/\r?\n/)) {
    if (isMuted()) return;
    if (line === '') continue;
    cleanLine ??= createLineCleaner(process.env);
    const shown =
      Atomics.add(printedLines, 0, 1) < MAX_SHOWN_LINES
        ? `detector: ${cleanLine(line, MAX_LINE_CHARACTERS)}`
        : 'note: further output of the detector is not shown; write it to a file to see all of it';
    try {
      runAsHost(() => fs.writeSync(STANDARD_ERROR, `${shown}\n`));
    } catch {
      // A full or closed pipe must not fail the detector.
    }
  }
}

/** Accepts the arguments of a stream's `write`, or those of `fs.write` after the descriptor. */
function acceptWrite([chunk, ...rest]: unknown[]): number {
  const bytes = Buffer.byteLength(chunk as string | Uint8Array);
  if (!isMuted()) showPrintedText(Buffer.from(chunk as string).toString());
  const callback = rest.at(-1);
  if (typeof callback === 'function') callback(null, bytes, chunk);
  return bytes;
}

const CONSOLE_METHODS = ['log', 'info', 'debug', 'warn', 'error', 'trace', 'dir', 'table'] as const;

/** A test runner replaces the global console with one that has streams of its own. */
const formatter = new Console({ stdout: { write: showPrintedText } as never, ignoreErrors: false });

export function interceptPrinting(): void {
  for (const name of CONSOLE_METHODS)
    interceptOwnedCalls(console, name, (args) => {
      if (!isMuted()) Reflect.apply(formatter[name], formatter, args);
    });
  for (const stream of [process.stdout, process.stderr])
    interceptOwnedCalls(stream, 'write', (args) => {
      acceptWrite(args);
      return true;
    });
  // Loggers such as pino write to the descriptor.
  for (const name of ['write', 'writeSync', 'writeFileSync'])
    interceptOwnedCalls(fs, name, ([descriptor, ...args], _owner, write) =>
      descriptor === 1 || descriptor === STANDARD_ERROR ? acceptWrite(args) : write(),
    );
}

/** Returns a view of a standard stream through which flatline's own output passes. */
export function asHostStream<Stream extends NodeJS.WriteStream>(stream: Stream): Stream {
  const write = (...args: unknown[]): unknown => runAsHost(() => Reflect.apply(stream.write, stream, args));
  return new Proxy(stream, { get: (target, key) => (key === 'write' ? write : Reflect.get(target, key)) });
}
