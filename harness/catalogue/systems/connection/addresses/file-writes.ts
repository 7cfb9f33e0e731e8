/** Sees the calls with which a program changes files. */
import { constants } from 'node:fs';

const WRITE_FLAGS = constants.O_WRONLY | constants.O_RDWR | constants.O_CREAT;
/** The values of `os.devNull`. */
const NULL_DEVICE = /^(\/dev\/null|\\\\\.\\nul)$/;
const TRANSIENT_DATABASE = /^$|^(?:file:)?:memory:|^file:.*[?&]mode=memory/;

export type FsBinding = Record<string, ((...args: unknown[]) => unknown) | undefined>;
type DatabaseClass = new (...args: unknown[]) => object;

/** Returns the paths that a call with these arguments changes. */
type ChangedPaths = (args: unknown[]) => unknown[];

const ifOpenedForWriting: ChangedPaths = ([path, flags]) =>
  ((flags as number) & WRITE_FLAGS) === 0 ? [] : [path];
const firstArgument: ChangedPaths = ([path]) => [path];
const secondArgument: ChangedPaths = ([, path]) => [path];

/** The functions below `node:fs` that can change a file by its path. */
const WRITES: Record<string, ChangedPaths> = {
  open: ifOpenedForWriting,
  openFileHandle: ifOpenedForWriting,
  writeFileUtf8: ([file]) => (typeof file === 'number' ? [] : [file]),
  copyFile: secondArgument,
  link: secondArgument,
  mkdir: firstArgument,
  mkdtemp: firstArgument,
  rename: ([from, to]) => [from, to],
  rmdir: firstArgument,
  rmSync: firstArgument,
  symlink: secondArgument,
  unlink: firstArgument,
};

export function watchFileWrites(binding: FsBinding, onWrite: (path: string) => void): void {
  for (const [name, listChangedPaths] of Object.entries(WRITES)) {
    const original = binding[name];
    if (!original) continue;
    binding[name] = (...args) => {
      for (const path of listChangedPaths(args).map(String)) if (!NULL_DEVICE.test(path)) onWrite(path);
      return original.apply(binding, args);
    };
  }
}

/** @param sqlite the module `node:sqlite` or its binding. Node.js 26 renames the class, and keeps an alias. */
export function watchDatabases(sqlite: object, onWrite: (path: string) => void): void {
  const names = ['Database', 'DatabaseSync'].filter((name) => name in sqlite);
  if (names.length === 0) throw new Error('node:sqlite has no known class for databases');
  const watched = watchDatabaseClass(Reflect.get(sqlite, names[0]!), onWrite);
  for (const name of names) Object.defineProperty(sqlite, name, { value: watched });
}

/** SQLite writes in native code, so opening a database for writing counts as a write. */
function watchDatabaseClass(original: DatabaseClass, onWrite: (path: string) => void): DatabaseClass {
  return new Proxy(original, {
    construct(target, args, newTarget) {
      const [location = '', options] = args as [unknown, { readOnly?: boolean } | undefined];
      const path = String(location);
      if (!options?.readOnly && !TRANSIENT_DATABASE.test(path)) onWrite(path);
      return Reflect.construct(target, args, newTarget);
    },
  });
}
