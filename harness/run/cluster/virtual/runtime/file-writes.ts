/** Warns of programs that write files, because the file system is the real one. */
import { constants } from 'node:fs';
import { captureCallSite, locateProgram } from './call-site.ts';
import { getCurrentProcess } from './current.ts';
import { fsBinding } from './internals.ts';
import type { VirtualProcess } from './process.ts';
import { refuse } from './refuse.ts';

const WRITE_FLAGS = constants.O_WRONLY | constants.O_RDWR | constants.O_CREAT;
const OUTPUT_DEVICE = /^\/(dev\/(stdout|stderr|fd\/[12])|proc\/self\/fd\/[12])$/;

type IsWrite = (args: unknown[]) => boolean;

const opensForWriting: IsWrite = ([, flags]) => ((flags as number) & WRITE_FLAGS) !== 0;
const always: IsWrite = () => true;

/** The functions below `node:fs` that can change a file by its path. */
const WRITES: Record<string, IsWrite> = {
  open: opensForWriting,
  openFileHandle: opensForWriting,
  writeFileUtf8: ([file]) => typeof file !== 'number',
  copyFile: always,
  link: always,
  mkdir: always,
  mkdtemp: always,
  rename: always,
  rmdir: always,
  rmSync: always,
  symlink: always,
  unlink: always,
};

const warned = new WeakSet<VirtualProcess>();

function noteWrite(owner: VirtualProcess, path: string): void {
  if (OUTPUT_DEVICE.test(path)) refuse(`${path} as a file`);
  if (warned.has(owner) || path === '/dev/null') return;
  warned.add(owner);
  const where = locateProgram(captureCallSite());
  owner.warnings.add(
    `${owner.host.name} writes files${where ? ` (${where})` : ''}, which are real: all nodes and trials ` +
      'share them, so results may not repeat',
  );
}

export function installFileWriteWarnings(): void {
  for (const [name, isWrite] of Object.entries(WRITES)) {
    const original = fsBinding[name];
    if (!original) continue;
    fsBinding[name] = (...args) => {
      const owner = getCurrentProcess();
      if (owner && isWrite(args)) noteWrite(owner, String(args[0]));
      return original.apply(fsBinding, args);
    };
  }
}
