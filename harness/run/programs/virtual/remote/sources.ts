/** Describes the code that programs consist of, so that a run and its workers can compare theirs. */
import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, isAbsolute, join, relative, resolve, sep } from 'node:path';
import { FlatlineError } from '../../../../base/util/errors.ts';
import { hashFile } from '../../../../base/util/hash.ts';
import { packageRoot } from '../../../../base/util/host.ts';
import { formatTruncatedList } from '../../../../base/util/text.ts';
import { listImportedNames } from '../../../../base/workers/user-files.ts';

interface InstalledPackage {
  readonly name: string;
  readonly version: string;
  /** Relative to the working directory. */
  readonly folder: string;
}

export interface ProgramSources {
  /** The working directory. */
  readonly directory: string;
  readonly node: string;
  /** The hash of each file that belongs to no package with a version, by its path from the working directory. */
  readonly files: Readonly<Record<string, string>>;
  readonly packages: readonly InstalledPackage[];
}

const SOURCE_FILE = /\.[cm]?[jt]sx?$/;
const PACKAGE_FOLDER = /^.*[\\/]node_modules[\\/](@[^\\/]+[\\/])?[^\\/]+(?=[\\/])/;

/** @param loaded the absolute paths of the files that programs loaded */
export function describeSources(loaded: Iterable<string>): ProgramSources {
  const directory = process.cwd();
  const files: Record<string, string> = {};
  const packages = new Map<string, InstalledPackage | undefined>();
  for (const path of withLazyImports(loaded)) {
    const [folder = ''] = PACKAGE_FOLDER.exec(path) ?? [];
    if (folder && !packages.has(folder)) packages.set(folder, readPackage(relative(directory, folder)));
    if (!packages.get(folder) && existsSync(path)) files[relative(directory, path)] = hashFile(path);
  }
  const versioned = [...packages.values()].filter((installed) => installed !== undefined);
  return { directory, node: process.version, files, packages: versioned };
}

/**
 * Adds what the user's own files import by a literal name. A worker that lacks such a module could not report it
 * as loaded.
 */
function withLazyImports(loaded: Iterable<string>): Set<string> {
  // The hash of flatline's build covers its own files.
  const isForeign = (path: string): boolean =>
    !isInside(packageRoot(), path) || isInside(process.cwd(), path);
  const paths = new Set([...loaded].filter(isForeign));
  for (const path of paths) {
    if (PACKAGE_FOLDER.test(path) || !SOURCE_FILE.test(path) || !existsSync(path)) continue;
    for (const name of listImportedNames(readFileSync(path, 'utf8'))) {
      const file = tryResolve(name, path);
      if (file !== undefined && isAbsolute(file) && isForeign(file)) paths.add(file);
    }
  }
  return paths;
}

function tryResolve(name: string, parent: string): string | undefined {
  try {
    return createRequire(parent).resolve(name);
  } catch {
    // The module is optional, or the name is in a comment.
    return undefined;
  }
}

/** Compares the sources of the same trial on the run's machine and on this worker. */
export function listDifferencesFromRun(run: ProgramSources, own: ProgramSources): string[] {
  const names = new Set([...run.packages, ...own.packages].map(({ name }) => name));
  const listVersions = ({ packages }: ProgramSources, name: string): string[] =>
    packages.flatMap((installed) => (installed.name === name ? installed.version : [])).sort();
  const packages = [...names].flatMap((name) => {
    const wanted = listVersions(run, name).join(' and ') || 'missing';
    // A program that fails early has not loaded all of its packages.
    const { folder } = [...run.packages, ...own.packages].find((installed) => installed.name === name)!;
    const found = listVersions(own, name).join(' and ') || (readPackage(folder)?.version ?? 'missing');
    return found === wanted ? [] : `${name} is ${found} on the worker, and ${wanted} in the run`;
  });
  return [
    ...(own.node === run.node ? [] : [`Node.js is ${own.node} on the worker, and ${run.node} in the run`]),
    ...listChangedFiles(run, 'on the worker'),
    ...Object.keys(own.files).flatMap((path) =>
      path in run.files ? [] : `${path} is used only on the worker`,
    ),
    ...packages,
  ];
}

/** Compares what a worker has loaded with the files of the run's machine. */
export function listDifferencesFromWorker(worker: ProgramSources): string[] {
  const packages = worker.packages.flatMap(({ name, version, folder }) => {
    const found = readPackage(folder)?.version ?? 'missing';
    return found === version ? [] : `${name} is ${version} on the worker, and ${found} in the run`;
  });
  return [...listChangedFiles(worker, 'in the run'), ...packages];
}

export function createDifferentSourcesError(worker: string, differences: readonly string[]): FlatlineError {
  const message = `worker ${worker} has other code than this run: ${formatTruncatedList(differences)}`;
  return new FlatlineError('workers-unavailable', message, {
    fix: 'start each worker in its copy of the directory of the run, with the same files and installed packages',
  });
}

/** Returns the directories of one machine, each with the directory that takes its place on another. */
export function matchFolders(from: ProgramSources, to: ProgramSources): Map<string, string> {
  const folders = new Map([[from.directory, to.directory]]);
  const match = (first: string, second: string): void =>
    void folders.set(resolve(from.directory, first), resolve(to.directory, second));
  for (const file of Object.keys(from.files)) match(dirname(file), dirname(file));
  for (const { name, version, folder } of from.packages) {
    const same = to.packages.filter((other) => other.name === name && other.version === version);
    match(folder, (same.find((other) => other.folder === folder) ?? same[0])?.folder ?? folder);
  }
  return folders;
}

/** @param here where a missing file is missing */
function listChangedFiles({ files }: ProgramSources, here: string): string[] {
  return Object.entries(files).flatMap(([path, hash]) => {
    if (!existsSync(path)) return `${path} is missing ${here}`;
    return hashFile(path) === hash ? [] : `${path} differs`;
  });
}

/** Returns undefined unless the directory has a package with a version. */
function readPackage(folder: string): InstalledPackage | undefined {
  const file = join(folder, 'package.json');
  if (!existsSync(file)) return undefined;
  const { name = folder, version } = JSON.parse(readFileSync(file, 'utf8')) as Partial<InstalledPackage>;
  return version === undefined ? undefined : { name, version, folder };
}

export function isInside(folder: string, path: string): boolean {
  const way = relative(folder, path);
  return way !== '..' && !way.startsWith(`..${sep}`) && !isAbsolute(way);
}
