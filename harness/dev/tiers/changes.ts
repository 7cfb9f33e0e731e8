/** Reads from Git what `npm run test:changed` needs. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { FlatlineError } from '../../base/util/errors.ts';
import type { SourceFile } from '../testing/source-files.ts';

/** Lists the files that differ between `commit` and the working tree, including deleted and untracked ones. */
export async function listChangedFiles(root: string, commit: string): Promise<string[]> {
  const known = await execa('git', ['rev-parse', '--verify', `${commit}^{commit}`], {
    cwd: root,
    reject: false,
  });
  if (known.failed) {
    throw new FlatlineError('unknown-name', `"${commit}" is not a commit`, {
      where: 'npm run test:changed',
      fix: 'name a commit, branch or tag, as in `npm run test:changed -- main`',
    });
  }
  const edited = await listGitPaths(root, ['diff', '-z', '--name-only', '--no-renames', known.stdout]);
  const untracked = await listGitPaths(root, ['ls-files', '-z', '--others', '--exclude-standard']);
  return [...edited, ...untracked];
}

/** Reads all TypeScript and JavaScript files of the working tree, including tests and fixtures. */
export async function readRepositoryScripts(root: string): Promise<SourceFile[]> {
  const paths = await listGitPaths(root, ['ls-files', '-z', '--cached', '--others', '--exclude-standard']);
  return paths
    .filter((path) => /\.[cm]?[jt]s$/.test(path) && existsSync(join(root, path)))
    .map((path) => ({ path, text: readFileSync(join(root, path), 'utf8') }));
}

async function listGitPaths(root: string, args: readonly string[]): Promise<string[]> {
  const { stdout } = await execa('git', args, { cwd: root });
  return stdout.split('\0').filter((path) => path !== '');
}
