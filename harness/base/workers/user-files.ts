/**
 * Sends the user's detector and protocol files, with everything that they import, to the workers that run
 * them.
 */
import { mkdtempSync, readFileSync, realpathSync, rmSync, statSync } from 'node:fs';
import { dirname, isAbsolute, join, relative, resolve, sep } from 'node:path';
import { FlatlineError } from '../util/errors.ts';
import { writeFilesAtomically } from '../util/files.ts';

/** The user's source files, as they are sent to workers. */
export interface UserSourceFiles {
  /** The common parent directory of the files, on the machine that started the run. */
  readonly folder: string;
  /** The contents of each file, keyed by its path relative to `folder`. */
  readonly contents: Readonly<Record<string, string>>;
}

const IMPORT = /\b(?:from|import|require)\s*\(?\s*['"]([^'"\n]+)['"]/g;
const MAX_TOTAL_CHARACTERS = 10 * 2 ** 20;

const NO_FILES: UserSourceFiles = { folder: '/', contents: {} };

/**
 * Collects the user's files and their imports for sending to workers. Returns undefined if the work must run
 * locally, because no worker accepts users' code or the files cannot be sent.
 */
export function collectFilesForWorkers(
  { trust }: { readonly trust: boolean },
  paths: readonly string[],
): UserSourceFiles | undefined {
  if (paths.length === 0) return NO_FILES;
  if (!trust || paths.some((path) => !/\.[cm]?[jt]s$/.test(path) || !isAbsolute(path))) return undefined;
  return readWithImports(paths);
}

/**
 * Reads the files and their transitive imports. Returns undefined if they are too large, or import anything
 * other than `flatline` and relative files, such as a package or `node:fs`.
 */
function readWithImports(paths: readonly string[]): UserSourceFiles | undefined {
  const contentsByPath = new Map<string, string>();
  const unread = [...new Set(paths)];
  let length = 0;
  for (let path = unread.pop(); path !== undefined; path = unread.pop()) {
    if (contentsByPath.has(path)) continue;
    const text = readFileSync(path, 'utf8');
    length += text.length;
    if (length > MAX_TOTAL_CHARACTERS) return undefined;
    contentsByPath.set(path, text);
    for (const module of listImportedNames(text)) {
      if (module === 'flatline') continue;
      const file = resolve(dirname(path), module);
      if (!module.startsWith('.') || !statSync(file, { throwIfNoEntry: false })?.isFile()) return undefined;
      unread.push(file);
    }
  }
  const folder = commonFolder([...contentsByPath.keys()]);
  return {
    folder,
    contents: Object.fromEntries([...contentsByPath].map(([path, text]) => [relative(folder, path), text])),
  };
}

/** Returns the literal names of the modules that source code imports or requires. */
export function listImportedNames(source: string): string[] {
  return [...source.matchAll(IMPORT)].map(([, name]) => name!);
}

function commonFolder(paths: readonly string[]): string {
  const parts = paths.map((path) => dirname(path).split(sep));
  const [first] = parts;
  const firstDifference = first!.findIndex((part, i) => parts.some((other) => other[i] !== part));
  return (firstDifference < 0 ? first! : first!.slice(0, firstDifference)).join(sep) || sep;
}

/** The user's files for one run, written to a temporary directory on the worker. */
export class UnpackedUserFiles {
  readonly #runFolder: string;
  readonly #folder: string;

  /** @param parent the directory in which to create a new directory for the files */
  constructor({ folder, contents }: UserSourceFiles, parent: string) {
    this.#runFolder = folder;
    this.#folder = realpathSync(mkdtempSync(join(parent, 'files-')));
    for (const [name, text] of Object.entries(contents)) {
      const path = resolve(this.#folder, name);
      if (!path.startsWith(this.#folder + sep)) throw untrustedFileError(name);
      writeFilesAtomically(this.#folder, { [name]: text });
    }
  }

  remove(): void {
    rmSync(this.#folder, { recursive: true, force: true });
  }

  /** Rewrites the paths in a value from the run's machine to this worker's copies. */
  toWorkerPaths<T>(value: T): T {
    return replacePathPrefix(value, this.#runFolder, this.#folder) as T;
  }

  /** Rewrites the paths in a value from this worker's copies back to the run's machine. */
  toRunPaths<T>(value: T): T {
    return replacePathPrefix(value, this.#folder, this.#runFolder) as T;
  }

  has(path: string): boolean {
    return resolve(path).startsWith(this.#folder + sep);
  }
}

/** Replaces a directory prefix in every string of a plain data structure. Typed arrays are left unchanged. */
function replacePathPrefix(value: unknown, from: string, to: string): unknown {
  if (typeof value === 'string') return value.replaceAll(from + sep, to + sep);
  if (Array.isArray(value)) return value.map((item) => replacePathPrefix(item, from, to));
  if (typeof value !== 'object' || value === null || Object.getPrototypeOf(value) !== Object.prototype)
    return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, field]) => [key, replacePathPrefix(field, from, to)]),
  );
}

/**
 * Throws if a job refers to a file that its run did not send. A run must not access other files on the
 * worker.
 */
export function rejectUnsentFiles(
  named: readonly ({ readonly file?: string | undefined } | undefined)[],
  files: UnpackedUserFiles | undefined,
): void {
  for (const entry of named)
    if (entry?.file !== undefined && !files?.has(entry.file)) throw untrustedFileError(entry.file);
}

export function untrustedFileError(file: string): FlatlineError {
  return new FlatlineError('unsupported', `this worker is not allowed to run ${file}`, {
    fix: 'start the worker with --trust, but only if you trust everyone who can reach the queue',
  });
}
