/** Warns of programs that write files, because the file system is the real one. */
import { constants } from 'node:fs';
import { isBuiltin } from 'node:module';
import { resolve, sep } from 'node:path';
import { captureCallSite, locateProgram } from './call-site.ts';
import { getCurrentProcess } from './current.ts';
import { fsBinding, internalBinding } from './internals.ts';
import type { VirtualProcess } from './process.ts';
import { refuse } from './refuse.ts';
import { replaceMember } from './sockets/replace-member.ts';

const WRITE_FLAGS = constants.O_WRONLY | constants.O_RDWR | constants.O_CREAT;
/** The values of `os.devNull`. */
const NULL_DEVICE = /^(\/dev\/null|\\\\\.\\nul)$/;
const TRANSIENT_DATABASE = /^$|^(?:file:)?:memory:|^file:.*[?&]mode=memory/;
const OUTPUT_DEVICE = /^\/(dev\/(stdout|stderr|fd\/[12])|proc\/self\/fd\/[12])$/;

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

function isInOwnFolder({ ownFolder, cwd = '' }: VirtualProcess, path: string): boolean {
  return ownFolder !== undefined && `${resolve(cwd, path)}${sep}`.startsWith(`${ownFolder}${sep}`);
}

const warned = new WeakSet<VirtualProcess>();

function noteWrite(owner: VirtualProcess, path: string): void {
  if (OUTPUT_DEVICE.test(path)) refuse(`${path} as a file`);
  if (warned.has(owner) || NULL_DEVICE.test(path) || isInOwnFolder(owner, path)) return;
  warned.add(owner);
  const where = locateProgram(captureCallSite());
  owner.warnings.add(
    `${owner.host.name} writes files${where ? ` (${where})` : ''}, which are real: all nodes and trials ` +
      'share them, so results may not repeat',
  );
}

/** SQLite writes in native code, so opening a database for writing counts as a write. */
function watchSqlite(): void {
  replaceMember<new (...args: unknown[]) => object>(
    internalBinding<object>('sqlite'),
    'DatabaseSync',
    (original) =>
      new Proxy(original, {
        construct(target, args, newTarget) {
          const owner = getCurrentProcess();
          const [location = '', options] = args as [unknown, { readOnly?: boolean } | undefined];
          const path = String(location);
          if (owner && !options?.readOnly && !TRANSIENT_DATABASE.test(path)) noteWrite(owner, path);
          return Reflect.construct(target, args, newTarget);
        },
      }),
  );
}

export function installFileWriteWarnings(): void {
  if (isBuiltin('node:sqlite')) watchSqlite();
  for (const [name, listChangedPaths] of Object.entries(WRITES)) {
    const original = fsBinding[name];
    if (!original) continue;
    fsBinding[name] = (...args) => {
      const owner = getCurrentProcess();
      if (owner) for (const path of listChangedPaths(args)) noteWrite(owner, String(path));
      return original.apply(fsBinding, args);
    };
  }
}
