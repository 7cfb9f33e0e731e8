/** Finds out which package manager a project uses, and how its user types that manager's commands. */
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** `yarn-classic` is Yarn 1, and `yarn-berry` is every later version. */
type PackageManagerKind = 'npm' | 'pnpm' | 'yarn-classic' | 'yarn-berry';

export interface PackageManager {
  readonly kind: PackageManagerKind;
  /** The version that `packageManager` in package.json pins. */
  readonly version?: string;
  /** Set if `devEngines` in package.json names a package manager, so that npm and npx refuse to run for another. */
  readonly isEnforced?: true;
}

/** The version ends up in a workflow's shell command, so it may hold nothing but a version number. */
const PINNED_MANAGER = /^(npm|pnpm|yarn)@(\d+\.\d+\.\d+(?:-[\w.-]+)?)(?:\+|$)/;

/**
 * Returns the package manager of the nearest directory that shows one, or npm.
 * @param top the last directory to look at (default: the root of the repository)
 */
export function findPackageManager(folder: string, top?: string): PackageManager {
  const manager = readPinnedManager(folder) ?? inferManagerFromFiles(folder);
  if (manager)
    return readManifest(folder).devEngines?.packageManager ? { ...manager, isEnforced: true } : manager;
  const parent = dirname(folder);
  const isLast = folder === top || parent === folder || existsSync(join(folder, '.git'));
  return isLast ? { kind: 'npm' } : findPackageManager(parent, top);
}

function readPinnedManager(folder: string): PackageManager | undefined {
  const [, name, version] = PINNED_MANAGER.exec(String(readManifest(folder).packageManager)) ?? [];
  if (version === undefined) return undefined;
  if (name === 'npm' || name === 'pnpm') return { kind: name, version };
  return { kind: version.startsWith('1.') ? 'yarn-classic' : 'yarn-berry', version };
}

interface ManagerFields {
  readonly packageManager?: unknown;
  readonly devEngines?: { readonly packageManager?: unknown };
}

function readManifest(folder: string): ManagerFields {
  try {
    return Object(JSON.parse(readTextOrNothing(join(folder, 'package.json')).trim())) as ManagerFields;
  } catch {
    // The lock file decides if package.json is missing or invalid.
    return {};
  }
}

function inferManagerFromFiles(folder: string): PackageManager | undefined {
  const has = (name: string): boolean => existsSync(join(folder, name));
  if (has('package-lock.json')) return { kind: 'npm' };
  if (has('pnpm-lock.yaml')) return { kind: 'pnpm' };
  // A home directory has a .yarnrc.yml too, with the user's settings.
  if (!has('yarn.lock'))
    return has('.yarnrc.yml') && has('package.json') ? { kind: 'yarn-berry' } : undefined;
  const lock = readTextOrNothing(join(folder, 'yarn.lock'));
  if (lock.includes('# yarn lockfile v1')) return { kind: 'yarn-classic' };
  return { kind: has('.yarnrc.yml') || /^__metadata:/m.test(lock) ? 'yarn-berry' : 'yarn-classic' };
}

function readTextOrNothing(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}

/** Returns what to type in `folder` before the name of an installed package's command, such as `npx`. */
export function findPackageRunner(folder: string = process.cwd()): string {
  switch (findPackageManager(folder).kind) {
    case 'npm':
      return 'npx';
    case 'pnpm':
      return 'pnpm exec';
    case 'yarn-classic':
      // Yarn 1 changes to the directory of package.json, where relative paths would mean other files.
      return existsSync(join(folder, 'package.json')) ? 'yarn' : 'npx';
    case 'yarn-berry':
      return 'yarn';
  }
}

/** Returns the command that adds a package to the project in `folder`. */
export function formatAddCommand(
  name: string,
  section: 'dependencies' | 'devDependencies',
  folder: string = process.cwd(),
): string {
  const { kind } = findPackageManager(folder);
  const isYarn = kind === 'yarn-classic' || kind === 'yarn-berry';
  const command = isYarn ? 'yarn add' : { npm: 'npm install', pnpm: 'pnpm add' }[kind];
  const devFlag = isYarn ? '--dev' : '--save-dev';
  return section === 'dependencies' ? `${command} ${name}` : `${command} ${devFlag} ${name}`;
}
