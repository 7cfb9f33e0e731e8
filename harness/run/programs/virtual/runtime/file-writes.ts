/** Warns of programs that write files, because the file system is the real one. */
import { isBuiltin } from 'node:module';
import { resolve, sep } from 'node:path';
import {
  watchDatabases,
  watchFileWrites,
} from '../../../../catalogue/systems/connection/addresses/file-writes.ts';
import { captureCallSite, locateProgram } from './call-site.ts';
import { getCurrentProcess } from './current.ts';
import { fsBinding, internalBinding } from './internals.ts';
import type { VirtualProcess } from './process.ts';
import { refuse } from './refuse.ts';

const OUTPUT_DEVICE = /^\/(dev\/(stdout|stderr|fd\/[12])|proc\/self\/fd\/[12])$/;

function isInOwnFolder({ ownFolder, cwd = '' }: VirtualProcess, path: string): boolean {
  return ownFolder !== undefined && `${resolve(cwd, path)}${sep}`.startsWith(`${ownFolder}${sep}`);
}

const warned = new WeakSet<VirtualProcess>();

function noteWrite(path: string): void {
  const owner = getCurrentProcess();
  if (!owner) return;
  if (OUTPUT_DEVICE.test(path)) refuse(`${path} as a file`);
  if (warned.has(owner) || isInOwnFolder(owner, path)) return;
  warned.add(owner);
  const where = locateProgram(captureCallSite());
  owner.warnings.add(
    `${owner.host.name} writes files${where ? ` (${where})` : ''}, which are real: all nodes and trials ` +
      'share them, so results may not repeat',
  );
}

export function installFileWriteWarnings(): void {
  if (isBuiltin('node:sqlite')) watchDatabases(internalBinding<object>('sqlite'), noteWrite);
  watchFileWrites(fsBinding, noteWrite);
}
