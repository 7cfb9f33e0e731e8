/** Detectors and patterns that users have written travel with all files that they import, to workers that run them. */
import { mkdtempSync, readFileSync, realpathSync, rmSync, statSync } from 'node:fs';
import { dirname, isAbsolute, join, relative, resolve, sep } from 'node:path';
import { FlatlineError } from '../util/errors.ts';
import { writeFiles } from '../util/files.ts';

/** Contents by path, relative to the folder that has them all. */
export interface UserFiles {
  /** Where they are on the machine of the run. */
  readonly folder: string;
  readonly contents: Readonly<Record<string, string>>;
}

const IMPORT = /\b(?:from|import|require)\s*\(?\s*['"]([^'"\n]+)['"]/g;
const MOST_LENGTH = 10 * 2 ** 20;

const NO_FILES: UserFiles = { folder: '/', contents: {} };

/** These files of the user, if any worker runs them; undefined if they must stay on this machine. */
export function travelling(
  { trust }: { readonly trust: boolean },
  paths: readonly string[],
): UserFiles | undefined {
  if (paths.length === 0) return NO_FILES;
  if (!trust || paths.some((path) => !/\.[cm]?[jt]s$/.test(path) || !isAbsolute(path))) return undefined;
  return withImports(paths);
}

/** Undefined if they need anything else that only this machine has, such as a package, or a file that they read. */
function withImports(paths: readonly string[]): UserFiles | undefined {
  const found = new Map<string, string>();
  const open = [...new Set(paths)];
  let length = 0;
  for (let path = open.pop(); path !== undefined; path = open.pop()) {
    if (found.has(path)) continue;
    const text = readFileSync(path, 'utf8');
    length += text.length;
    if (length > MOST_LENGTH) return undefined;
    found.set(path, text);
    for (const [, module] of text.matchAll(IMPORT)) {
      if (module === 'flatline') continue;
      const file = resolve(dirname(path), module!);
      if (!module!.startsWith('.') || !statSync(file, { throwIfNoEntry: false })?.isFile()) return undefined;
      open.push(file);
    }
  }
  const folder = commonFolder([...found.keys()]);
  return {
    folder,
    contents: Object.fromEntries([...found].map(([path, text]) => [relative(folder, path), text])),
  };
}

function commonFolder(paths: readonly string[]): string {
  const parts = paths.map((path) => dirname(path).split(sep));
  const [first] = parts;
  const same = first!.findIndex((part, i) => parts.some((other) => other[i] !== part));
  return (same < 0 ? first! : first!.slice(0, same)).join(sep) || sep;
}

/** The files of one run on the machine of a worker. */
export class UnpackedFiles {
  readonly #theirs: string;
  readonly #folder: string;

  /** @param parent for their folder, which is a new one */
  constructor({ folder, contents }: UserFiles, parent: string) {
    this.#theirs = folder;
    this.#folder = realpathSync(mkdtempSync(join(parent, 'files-')));
    for (const [name, text] of Object.entries(contents)) {
      const path = resolve(this.#folder, name);
      if (!path.startsWith(this.#folder + sep)) throw refused(name);
      writeFiles(this.#folder, { [name]: text });
    }
  }

  remove(): void {
    rmSync(this.#folder, { recursive: true, force: true });
  }

  /** Paths of the run become paths here. */
  received<T>(value: T): T {
    return moved(value, this.#theirs, this.#folder) as T;
  }

  /** And back. */
  sent<T>(value: T): T {
    return moved(value, this.#folder, this.#theirs) as T;
  }

  has(path: string): boolean {
    return resolve(path).startsWith(this.#folder + sep);
  }
}

/** Replaces the start of all paths in plain data. Typed arrays stay as they are. */
function moved(value: unknown, from: string, to: string): unknown {
  if (typeof value === 'string') return value.replaceAll(from + sep, to + sep);
  if (Array.isArray(value)) return value.map((one) => moved(one, from, to));
  if (typeof value !== 'object' || value === null || Object.getPrototypeOf(value) !== Object.prototype)
    return value;
  return Object.fromEntries(Object.entries(value).map(([key, one]) => [key, moved(one, from, to)]));
}

/** A run may name only files that it has sent. Anything else on this machine is not its business. */
export function refuseForeign(
  named: readonly ({ readonly file?: string | undefined } | undefined)[],
  files: UnpackedFiles | undefined,
): void {
  for (const one of named) if (one?.file !== undefined && !files?.has(one.file)) throw refused(one.file);
}

function refused(file: string): FlatlineError {
  return new FlatlineError('unsupported', `this worker is not allowed to run ${file}`, {
    fix: 'start the worker with --trust, but only if you trust everyone who can reach the queue',
  });
}
