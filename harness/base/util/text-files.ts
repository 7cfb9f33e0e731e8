/** Reads and changes users' text files. */
import { isUtf8 } from 'node:buffer';
import {
  accessSync,
  appendFileSync,
  chmodSync,
  chownSync,
  closeSync,
  constants,
  fstatSync,
  openSync,
  readFileSync,
  readSync,
  realpathSync,
  renameSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { createTextDecoder, notUtf8Error } from './encoding.ts';
import { FlatlineError, getErrorMessage, writeFailedError } from './errors.ts';
import { claimTemporaryPath, discardFile } from './files.ts';

/**
 * Reads a user's text file, as {@link decodeTextFile} decodes it.
 * @param kind what the file is, for error messages, such as "config file"
 * @param limit the largest size to accept. A larger file causes a `too-large` error.
 */
export function readTextFile(path: string, kind: string, limit?: SizeLimit): string {
  let bytes: Buffer | undefined;
  try {
    bytes = limit ? readUpTo(path, limit.bytes) : readFileSync(path);
  } catch (error) {
    const isMissing = (error as NodeJS.ErrnoException).code === 'ENOENT';
    throw new FlatlineError(
      'file-not-found',
      `cannot read the ${kind}: ${isMissing ? 'file not found' : getErrorMessage(error)}`,
      { where: path },
    );
  }
  if (bytes) return decodeTextFile(bytes, path, kind);
  const { bytes: maxBytes, fix } = limit!;
  throw new FlatlineError('too-large', `the ${kind} is larger than ${maxBytes / 1e6} MB`, {
    where: path,
    fix,
  });
}

interface SizeLimit {
  readonly bytes: number;
  readonly fix: string;
}

const CHUNK_BYTES = 65_536;

/**
 * Reads a file, or returns undefined if it exceeds `maxBytes`. A pipe has no size, so it is read until it
 * exceeds the limit.
 */
function readUpTo(path: string, maxBytes: number): Buffer | undefined {
  const descriptor = openSync(path, 'r');
  try {
    if (fstatSync(descriptor).size > maxBytes) return undefined;
    const chunk = Buffer.alloc(CHUNK_BYTES);
    const chunks: Buffer[] = [];
    let total = 0;
    while (total <= maxBytes) {
      const length = readSync(descriptor, chunk);
      if (length === 0) return Buffer.concat(chunks);
      chunks.push(Buffer.from(chunk.subarray(0, length)));
      total += length;
    }
    return undefined;
  } finally {
    closeSync(descriptor);
  }
}

/**
 * Decodes UTF-8, or UTF-16 with a byte order mark. Throws on binary data and on any other encoding.
 * @param path the file to name in errors
 */
export function decodeTextFile(bytes: Buffer, path: string, kind: string): string {
  try {
    const text = createTextDecoder(bytes, 'strict').decode(bytes);
    if (!text.includes('\0')) return text;
  } catch {
    // Invalid bytes get the same error as binary data.
  }
  throw notUtf8Error(kind, path);
}

const CANNOT_CHANGE = 'cannot change the file';
const BYTE_ORDER_MARK = '\uFEFF';

/** Throws if `replaceFileContents` would fail, because the file is not writable or not UTF-8. */
export function assertFileRewritable(path: string): void {
  assertFileWritable(path);
  if (!isUtf8(readFileSync(path))) throw notUtf8Error('file to change', path);
}

function assertFileWritable(path: string): void {
  try {
    accessSync(path, constants.W_OK);
    // The access check always passes for root, but a read-only file should still not be changed.
    if ((statSync(path).mode & 0o222) === 0) throw new Error('it is read-only');
  } catch (error) {
    throw writeFailedError(CANNOT_CHANGE, error, path);
  }
}

/**
 * Replaces the text of a user's file, preserving its byte order mark, its owner, its permissions and symbolic
 * links to it.
 */
export function replaceFileContents(path: string, text: string): void {
  assertFileRewritable(path);
  try {
    const real = realpathSync(path);
    const mark = readFileSync(real, 'utf8').startsWith(BYTE_ORDER_MARK) ? BYTE_ORDER_MARK : '';
    if (!tryReplaceAtomically(real, mark + text)) writeFileSync(real, mark + text);
  } catch (error) {
    throw writeFailedError(CANNOT_CHANGE, error, path);
  }
}

/** Appends a line to a user's file without decoding it, after a line break if the file ends without one. */
export function appendLineToFile(path: string, line: string): void {
  assertFileWritable(path);
  try {
    const endsInLine = /[^\n]$/.test(readFileSync(path, 'utf8'));
    appendFileSync(path, endsInLine ? `\n${line}` : line);
  } catch (error) {
    throw writeFailedError(CANNOT_CHANGE, error, path);
  }
}

/**
 * Replaces a file atomically by renaming a copy over it. Returns false if the file can only be written in
 * place: when another user owns it or its directory, or when it is a mount point.
 */
function tryReplaceAtomically(path: string, text: string): boolean {
  const { mode, uid, gid } = statSync(path);
  const part = claimTemporaryPath(path);
  try {
    writeFileSync(part, text, { mode: 0o600 });
    chownSync(part, uid, gid);
    chmodSync(part, mode);
    renameSync(part, path);
    return true;
  } catch (error) {
    discardFile(part);
    if (['EACCES', 'EBUSY', 'EPERM'].includes((error as NodeJS.ErrnoException).code ?? '')) return false;
    throw error;
  }
}
