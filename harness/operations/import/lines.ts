/** Opens logs, and reads them line by line, field by field. */
import { createReadStream } from 'node:fs';
import { basename } from 'node:path';
import { addAbortSignal, pipeline, Readable } from 'node:stream';
import { stripVTControlCharacters } from 'node:util';
import { createGunzip } from 'node:zlib';
import { quoteInputLine } from '../../base/unread.ts';
import { createTextDecoder, type DecodingMode, notUtf8Error } from '../../base/util/encoding.ts';
import { FlatlineError, getErrorMessage } from '../../base/util/errors.ts';
import { TRACE_FILE_SIGNATURE } from '../../trace/format.ts';
import { splitDuration } from './durations.ts';
import { LocaleNumberParser } from './numbers.ts';
import { removeLeadingPrompt } from './prompt-line.ts';

/** A log that can be read once, from start to end. */
export interface TextLogSource {
  /** The file name, for error messages and for the origin of the trace. */
  readonly file: string;
  /** The first complete lines, without line breaks. */
  readonly head: readonly string[];
  /** Yields the whole content in chunks, decompressed and with LF line endings. */
  read(mode?: DecodingMode): AsyncIterable<string>;
}

export interface NumberedLogLine {
  readonly line: number;
  readonly text: string;
}

interface LineReadingOptions {
  readonly maxLength?: number;
  /** Defaults to `strict`. */
  readonly decoding?: DecodingMode;
}

const MAX_LINE_LENGTH = 65_536;

/**
 * Calls `each` for every non-blank line of a log, with trailing whitespace removed.
 * @param each Receives the text, a parser positioned at that line, and `ended`, which is false for a last
 * line that has no line break and may be truncated.
 */
export async function forEachLogLine(
  log: TextLogSource,
  each: (text: string, fields: LineFieldParser, ended: boolean) => void,
  { maxLength = MAX_LINE_LENGTH, decoding }: LineReadingOptions = {},
): Promise<void> {
  const fields = new LineFieldParser(log.file);
  let rest = '';
  const handle = (line: string, ended: boolean): void => {
    fields.line++;
    fields.source = { text: line };
    if (line.length > maxLength)
      throw fields.error(`the line has more than ${maxLength} characters; this is not a heartbeat log`);
    const text = stripTerminalFormatting(line);
    if (text !== '') each(text, fields, ended);
  };
  for await (const chunk of log.read(decoding)) {
    const text = rest + chunk;
    let from = 0;
    for (let end = text.indexOf('\n'); end >= 0; end = text.indexOf('\n', from)) {
      handle(text.slice(from, end), true);
      from = end + 1;
    }
    rest = text.slice(from);
    if (rest.length > maxLength) handle(rest, false);
  }
  if (rest !== '') handle(rest, false);
}

/**
 * Removes trailing whitespace, and cleans up the ANSI codes and non-breaking spaces of text copied from a
 * terminal or a web page.
 */
export function stripTerminalFormatting(line: string): string {
  const text = line.includes('\u001B') ? stripVTControlCharacters(line) : line;
  return (text.includes('\u00A0') ? text.replaceAll('\u00A0', ' ') : text).trimEnd();
}

/** For each time unit, its length in microseconds and its full name. */
export const TIME_UNITS = {
  s: [1e6, 'seconds'],
  ms: [1000, 'milliseconds'],
  us: [1, 'microseconds'],
  ns: [0.001, 'nanoseconds'],
} as const;
export type TimeUnit = keyof typeof TIME_UNITS;

const NUMBER = /^[+-]?(?:\d+\.?\d*|\.\d+)(?:e[+-]?\d+)?$/i;
/** Matches the scientific notation to which spreadsheets round long numbers, as in 1.69719E+12. */
const SHORTENED = /^\d\.(\d+)e\+?(\d+)$/i;
const NUMBER_FORMAT_HINT = 'write numbers with a decimal point and no thousands separators';
const MAX_SEQ = 2 ** 32 - 1;
/** Matches a number that needs no conversion and is below `MAX_SEQ`. */
const SHORT_WHOLE_NUMBER = /^\d{1,9}$/;

/** Parses the fields of the current line. Errors name the file and line. */
export class LineFieldParser {
  readonly #file: string;
  readonly numbers = new LocaleNumberParser();
  line = 0;
  /** The current line, which errors quote. */
  source: Pick<NumberedLogLine, 'text'> = { text: '' };

  constructor(file: string) {
    this.#file = file;
  }

  get where(): string {
    return `${this.#file}:${this.line}`;
  }

  /**
   * Parses a time into whole microseconds.
   * @param unit The unit to assume unless the text has its own, as in `12 ms`.
   */
  time(text: string, unit: TimeUnit, field?: string, fix?: string): number {
    // Fast path: nearly all values are plain numbers.
    if (this.numbers.isPlain(text)) return Math.round(Number(text) * TIME_UNITS[unit][0]);
    const { number = text, unitMicros = TIME_UNITS[unit][0], leadingMicros = 0 } = splitDuration(text) ?? {};
    const plain = this.#normalizeNumber(number, field);
    const [, decimals = '', exponent = 0] = SHORTENED.exec(plain) ?? [];
    if (Number(exponent) > decimals.length + 3)
      throw this.error(`${quote(text)} was rounded and has lost its last digits`, {
        field,
        fix: 'in the spreadsheet, format the column as a number, and save the file again',
      });
    const micros = NUMBER.test(plain) ? Math.round(leadingMicros + Number(plain) * unitMicros) : Number.NaN;
    if (Number.isFinite(micros)) return micros;
    throw this.error(`expected a number of ${TIME_UNITS[unit][1]}, not ${quote(text)}`, { field, fix });
  }

  #normalizeNumber(text: string, field: string | undefined, isWhole = false): string {
    return this.numbers.plain(text, (why) => this.error(why, { field, fix: NUMBER_FORMAT_HINT }), isWhole);
  }

  seq(rawText: string, field?: string): number {
    if (SHORT_WHOLE_NUMBER.test(rawText)) return Number(rawText);
    const text = this.#normalizeNumber(rawText, field, true);
    const seq = /^\d{1,10}$/.test(text) ? Number(text) : Number.NaN;
    if (seq <= MAX_SEQ) return seq;
    throw this.error(`expected a whole number from 0 to ${MAX_SEQ}, not ${quote(rawText)}`, { field });
  }

  error(
    message: string,
    { field, fix }: { readonly field?: string | undefined; readonly fix?: string | undefined } = {},
  ): FlatlineError {
    const problem = field === undefined ? message : `${field}: ${message}`;
    const quoted = this.source.text === '' ? '' : `\n  ${quoteInputLine(this.source.text)}`;
    return new FlatlineError('invalid-file', `${problem}${quoted}`, { where: this.where, fix });
  }

  /** Builds the error for a time that is earlier than the previous time. Both are in microseconds. */
  outOfOrder(before: number, time: number, fix: string): FlatlineError {
    return this.error(`time goes backwards from ${formatMicros(before)} to ${formatMicros(time)}`, { fix });
  }
}

function quote(text: string): string {
  return `"${text.length > 40 ? `${text.slice(0, 40)}…` : text}"`;
}

/** Formats a time given in microseconds as milliseconds, without rounding. */
export function formatMicros(micros: number): string {
  return `${Math.round(micros) / 1000} ms`;
}

/** The path that messages show for standard input. */
export const STDIN_DISPLAY_NAME = 'standard input';
/** The number of bytes that are read ahead to detect the format. */
const HEAD_BYTES = 65_536;
const LINE_END = /\r\n?/g;
const GZIP_SIGNATURE = Buffer.from([0x1f, 0x8b]);
const PACKET_CAPTURE_SIGNATURES = ['d4c3b2a1', 'a1b2c3d4', '4d3cb2a1', 'a1b23c4d', '0a0d0d0a'].map((hex) =>
  Buffer.from(hex, 'hex'),
);

/** The file signatures of ZIP (current Excel and LibreOffice files) and of Excel up to 2003. */
const SPREADSHEET_SIGNATURES = ['504b0304', 'd0cf11e0'].map((hex) => Buffer.from(hex, 'hex'));

export function createLogReadStream(path: string): Readable {
  return createReadStream(path);
}

/**
 * Opens a stream as a log. Decompresses it if necessary, and rejects files that are not text.
 * @param path The path to show in messages.
 */
export async function openTextLog(source: Readable, path: string, stop: AbortSignal): Promise<TextLogSource> {
  const file = basename(path);
  addAbortSignal(stop, source);
  let start = await peek(source, path);
  const compressed = start.head.subarray(0, 2).equals(GZIP_SIGNATURE);
  if (compressed) {
    const gunzip = createGunzip();
    // The callback can ignore errors, because they also reach the reader of `gunzip`.
    pipeline(Readable.from(start.bytes), gunzip, () => undefined);
    start = await peek(gunzip, path);
  }
  const { head, bytes } = start;
  const headText = createTextDecoder(head, 'lenient').decode(head, { stream: true });
  requireText(head, headText, path, compressed);
  return {
    file,
    head: completeLines(removeLeadingPrompt(headText.replaceAll(LINE_END, '\n'))),
    read: (mode = 'strict') => decodeChunks(bytes, createTextDecoder(head, mode), file),
  };
}

async function* decodeChunks(
  bytes: AsyncIterable<Uint8Array>,
  decoder: ReturnType<typeof createTextDecoder>,
  file: string,
): AsyncIterable<string> {
  let previous: string | undefined;
  // The decoder is not flushed, because a log that still grows can end within a character.
  for await (const chunk of bytes) {
    let text: string;
    try {
      text = decoder.decode(chunk, { stream: true });
    } catch {
      throw notUtf8Error('log', file);
    }
    const endsSplitLine = previous?.endsWith('\r') && text.startsWith('\n');
    const lines = text.slice(endsSplitLine ? 1 : 0).replaceAll(LINE_END, '\n');
    yield previous === undefined ? removeLeadingPrompt(lines) : lines;
    previous = text;
  }
}

/** Returns the first bytes of a stream, and the whole stream, whose first chunk they are. */
async function peek(
  source: AsyncIterable<Uint8Array>,
  path: string,
): Promise<{ head: Buffer; bytes: AsyncIterable<Uint8Array> }> {
  const rest = source[Symbol.asyncIterator]();
  const next = async (): Promise<IteratorResult<Uint8Array>> => {
    try {
      return await rest.next();
    } catch (error) {
      throw asReadError(error, path);
    }
  };
  const chunks: Uint8Array[] = [];
  let done = false;
  for (let bytes = 0; bytes < HEAD_BYTES && !done;) {
    const chunk = await next();
    done = chunk.done === true;
    if (chunk.done) break;
    chunks.push(chunk.value);
    bytes += chunk.value.length;
  }
  const head = Buffer.concat(chunks);
  return {
    head,
    bytes: (async function* () {
      yield head;
      for (let chunk = await next(); !chunk.done; chunk = await next()) yield chunk.value;
    })(),
  };
}

function asReadError(error: unknown, path: string): unknown {
  const { code = '', name } = error as NodeJS.ErrnoException;
  if (name === 'AbortError' || error instanceof FlatlineError) return error;
  if (code === 'ENOENT') return new FlatlineError('file-not-found', 'file not found', { where: path });
  const problem = code.startsWith('Z_') ? 'the gzip file is damaged or truncated' : 'cannot read the log';
  return new FlatlineError('invalid-file', `${problem}: ${getErrorMessage(error)}`, {
    where: path,
    cause: error,
  });
}

function requireText(head: Buffer, text: string, path: string, compressed: boolean): void {
  const argument = path === STDIN_DISPLAY_NAME ? '-' : path;
  const startsWith = (signature: Buffer): boolean => head.subarray(0, signature.length).equals(signature);
  const reject = (message: string, fix?: string): never => {
    throw new FlatlineError('invalid-file', message, { where: path, fix });
  };
  if (head.length === 0) reject('the log is empty');
  if (startsWith(TRACE_FILE_SIGNATURE.subarray(0, -1)))
    reject(
      'this file is already a flatline trace',
      compressed ? 'decompress it with gunzip' : 'use it directly',
    );
  if (PACKET_CAPTURE_SIGNATURES.some(startsWith)) {
    const dump = compressed ? `gunzip -c ${argument} | tcpdump -tt -n -r -` : `tcpdump -tt -n -r ${argument}`;
    reject(
      'this file is a packet capture, not text',
      `convert it: ${dump} udp port N | flatline trace import - --from arrivals --unit s`,
    );
  }
  if (SPREADSHEET_SIGNATURES.some(startsWith))
    reject(
      'this file is a spreadsheet or an archive, not text',
      'save the sheet as CSV, or extract the archive',
    );
  if (text.includes('\0'))
    reject(
      'this file contains NUL characters, so it is binary, damaged, or UTF-16 without a byte order mark',
      'if it is text, save it as UTF-8',
    );
}

/**
 * Splits the start of a log into non-blank lines. The last line may be incomplete, so it is dropped unless it
 * is the only line.
 */
function completeLines(head: string): string[] {
  const lines = head.split('\n');
  const complete = lines.length > 1 ? lines.slice(0, -1) : lines;
  return complete.filter((line) => line.trim() !== '');
}
