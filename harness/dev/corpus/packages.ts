/**
 * Installs exact releases of npm packages into the user's cache, so that none is a dependency of flatline.
 */
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { userCacheFolder } from '../../base/platform/user-folders.ts';

/** Exact versions by package name. */
export type PackageVersions = Readonly<Record<string, string>>;

/** npm ignores releases after this date, so that indirect dependencies do not change either. */
export const LAST_RELEASE_DATE = '2026-12-26';

/** Each release is installed under an alias, so that one directory can hold several of the same package. */
function toAlias(name: string, version: string): string {
  return `${name.replace('@', '').replace('/', '-')}-${version}`;
}

/** Installs the releases unless they are cached, and returns their directory. Runs no install scripts. */
export function installReleases(releases: readonly PackageVersions[]): Promise<string> {
  const aliases = releases
    .flatMap((versions) => Object.entries(versions))
    .map(([name, version]) => [toAlias(name, version), `npm:${name}@${version}`]);
  return installPackages(Object.fromEntries(aliases.toSorted()));
}

/** Installs packages under their own names, as those with peer dependencies need. Returns their directory. */
export async function installPackages(dependencies: PackageVersions): Promise<string> {
  const manifest = JSON.stringify({ private: true, dependencies });
  const hash = createHash('sha256').update(manifest).update(LAST_RELEASE_DATE).digest('hex');
  const folder = join(userCacheFolder('libraries'), hash.slice(0, 12));
  if (existsSync(folder)) return folder;

  // The directory gets its name last, so that an interrupted installation is never taken for a complete one.
  mkdirSync(dirname(folder), { recursive: true });
  const partialFolder = mkdtempSync(`${folder}-`);
  try {
    writeFileSync(join(partialFolder, 'package.json'), manifest);
    const flags = ['--ignore-scripts', '--no-audit', '--no-fund', '--before', LAST_RELEASE_DATE];
    await execa('npm', ['install', '--prefix', partialFolder, ...flags], { cwd: partialFolder });
    // Another process may have installed the same releases in the meantime.
    if (!existsSync(folder)) renameSync(partialFolder, folder);
  } finally {
    rmSync(partialFolder, { recursive: true, force: true });
  }
  return folder;
}

/** Makes installed releases importable by their real names from the files in `projectFolder`. */
export function linkReleases(installFolder: string, versions: PackageVersions, projectFolder: string): void {
  for (const [name, version] of Object.entries(versions)) {
    const link = join(projectFolder, 'node_modules', name);
    mkdirSync(dirname(link), { recursive: true });
    symlinkSync(join(installFolder, 'node_modules', toAlias(name, version)), link);
  }
}
