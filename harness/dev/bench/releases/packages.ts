/** Builds the packages that the benchmark compares: that of this source code, and those of earlier commits. */
import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { userCacheFolder } from '../../../base/platform/user-folders.ts';
import { packageRoot } from '../../../base/util/host.ts';

/** The command that stands for `flatline`. */
export type Launcher = readonly string[];

export async function buildCurrentPackage(): Promise<Launcher> {
  await execa('npm', ['run', 'build'], { cwd: packageRoot() });
  return toLauncher(packageRoot());
}

/** Builds a commit in the user's cache, once. Returns undefined if the repository does not have the commit. */
export async function buildEarlierPackage(commit: string): Promise<Launcher | undefined> {
  const folder = join(userCacheFolder('releases'), commit);
  if (existsSync(folder)) return toLauncher(folder);
  const git = execa({ cwd: packageRoot(), reject: false });
  if ((await git('git', ['cat-file', '-e', `${commit}^{commit}`])).failed) return undefined;

  // The directory gets its name last, so that an interrupted build is never taken for a complete one.
  const partial = `${folder}.part`;
  rmSync(partial, { recursive: true, force: true });
  mkdirSync(partial, { recursive: true });
  await git('git', ['archive', commit], { buffer: false }).pipe('tar', ['-x', '-C', partial]);
  await execa('npm', ['ci'], { cwd: partial });
  await execa('npm', ['run', 'build'], { cwd: partial });
  renameSync(partial, folder);
  return toLauncher(folder);
}

function toLauncher(root: string): Launcher {
  return [process.execPath, join(root, 'dist', 'harness', 'app', 'cli', 'bin.js')];
}
