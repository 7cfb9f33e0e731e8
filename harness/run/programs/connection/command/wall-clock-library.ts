/** Finds or builds the library that steps the wall clock of a command. */
import { createHash, randomUUID } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { rename, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import type { Ms } from '../../../../base/model/cluster.ts';
import { isLinux } from '../../../../base/platform/operating-system.ts';
import { readProcFile } from '../../../../base/platform/proc.ts';
import { userCacheFolder } from '../../../../base/platform/user-folders.ts';
import { getErrorMessage } from '../../../../base/util/errors.ts';
import { ensureFolder } from '../../../../base/util/files.ts';
import { which } from '../../../cluster/executables.ts';
import { WALL_CLOCK_SOURCE } from './wall-clock-source.ts';

const COMPILERS = ['cc', 'gcc', 'clang'];
/** A build takes less than a second. A judgement call. */
const MAX_BUILD_TIME_MS: Ms = 60_000;
/** The line of /proc/PID/maps that names glibc or musl. */
const MAPPED_C_LIBRARY = /\/\S*\/(?:libc[.-]|ld-musl-)[^/\s]*$/m;

export type WallClockSupport =
  | { readonly kind: 'library'; readonly path: string }
  | { readonly kind: 'unavailable'; readonly reason: string; readonly fix: string };

export async function provisionWallClockLibrary(stop?: AbortSignal): Promise<WallClockSupport> {
  if (!isLinux()) return { kind: 'unavailable', reason: 'that needs Linux', fix: 'run it on Linux' };
  const path = join(userCacheFolder('wall-clock'), nameWallClockLibrary(readCLibrary()));
  // LD_PRELOAD separates its entries with these characters.
  if (/[\s:]/.test(path)) {
    const reason = 'the path of the cache has a space or a colon';
    return { kind: 'unavailable', reason, fix: 'set XDG_CACHE_HOME to another directory' };
  }
  if (existsSync(path)) return { kind: 'library', path };

  const compiler = (await Promise.all(COMPILERS.map((name) => which(name)))).find(Boolean);
  if (!compiler)
    return { kind: 'unavailable', reason: 'there is no C compiler', fix: 'install gcc or clang' };
  try {
    await compile(compiler, path, stop);
    return { kind: 'library', path };
  } catch (error) {
    stop?.throwIfAborted();
    const reason = `its library cannot be built (${getErrorMessage(error)})`;
    return { kind: 'unavailable', reason, fix: 'install the headers of the C library, such as libc6-dev' };
  }
}

/** A build fits only the C library that it was made for, and containers with different ones can share a cache. */
export function nameWallClockLibrary(cLibrary: Uint8Array): string {
  const version = createHash('sha256').update(WALL_CLOCK_SOURCE).update(cLibrary).digest('hex').slice(0, 12);
  return `${process.arch}-${version}.so`;
}

/** Returns the file of the C library that this process uses. Empty if Node.js is linked statically. */
function readCLibrary(): Uint8Array {
  const path = MAPPED_C_LIBRARY.exec(readProcFile('self/maps'))?.[0];
  return path !== undefined && existsSync(path) ? readFileSync(path) : new Uint8Array();
}

/** The library gets its name last, so that a run beside this one never loads half of it. */
async function compile(compiler: string, path: string, stop: AbortSignal | undefined): Promise<void> {
  ensureFolder(dirname(path));
  const partialPath = `${path}.${randomUUID()}`;
  const flags = ['-shared', '-fPIC', '-O2', '-x', 'c', '-', '-o', partialPath, '-ldl'];
  try {
    const { failed, stderr, shortMessage } = await execa(compiler, flags, {
      input: WALL_CLOCK_SOURCE,
      timeout: MAX_BUILD_TIME_MS,
      reject: false,
      ...(stop && { cancelSignal: stop }),
    });
    if (failed) throw new Error(stderr.split('\n').find((line) => line.includes('error')) ?? shortMessage);
    await rename(partialPath, path);
  } finally {
    await rm(partialPath, { force: true });
  }
}
