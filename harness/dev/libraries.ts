/** Identifies the npm libraries that bundled files come from, and collects their licences. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../base/util/host.ts';

/**
 * Matches the path of a file under node_modules. The whole match is the library's directory, and group 1 is
 * its name.
 */
export const NODE_MODULES_PATH_PATTERN: RegExp = /^.*[\\/]node_modules[\\/]((?:@[^\\/]+[\\/])?[^\\/]+)/;

/**
 * Libraries whose published code embeds copies of other libraries, which a bundler cannot see. The embedded
 * versions are not declared, so the versions in the lockfile are reported instead.
 */
const INLINED_LIBRARIES: Readonly<Record<string, readonly string[]>> = {
  'd3-delaunay': ['delaunator', 'robust-predicates'],
  pdfkit: ['@noble/ciphers', '@noble/hashes'],
};

/** The notices of libraries that declare a licence, but publish no licence file. */
const SUPPLIED_LICENCES_FOLDER = join(import.meta.dirname, 'licences');

/** One version of an npm package, as installed in this clone. */
export interface NpmPackage {
  readonly name: string;
  readonly version: string;
  /** An SPDX identifier or expression, such as `MIT` or `MIT AND OFL-1.1`. */
  readonly licence: string;
  readonly directory: string;
}

interface LibraryManifest {
  readonly name: string;
  readonly version: string;
  readonly license?: string;
  /** The deprecated form of `license`, which lists alternatives. */
  readonly licenses?: readonly { readonly type: string }[];
}

export function readLibraryManifest(directory: string): NpmPackage {
  const manifest = JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8')) as LibraryManifest;
  const { name, version } = manifest;
  const licence = manifest.license ?? manifest.licenses?.map(({ type }) => type).join(' OR ');
  if (!licence) throw new Error(`${name} declares no licence in its package.json`);
  return { name, version, licence, directory };
}

export function readInstalledLibrary(name: string): NpmPackage {
  return readLibraryManifest(join(packageRoot(), 'node_modules', name));
}

/**
 * Returns the libraries whose code is in `files`, sorted by name. A library used in two versions appears
 * twice.
 */
export function findLibrariesOfFiles(files: readonly string[]): NpmPackage[] {
  const directories = new Set(files.flatMap((file) => NODE_MODULES_PATH_PATTERN.exec(file)?.[0] ?? []));
  const imported = [...directories].map(readLibraryManifest);
  const inlined = imported.flatMap(({ name }) => INLINED_LIBRARIES[name] ?? []).map(readInstalledLibrary);
  const libraries = [...imported, ...inlined];
  const byRelease = new Map(libraries.map((library) => [formatRelease(library), library]));
  return [...byRelease.keys()].sort().map((release) => byRelease.get(release)!);
}

/** Returns the text of dist/packages/LICENSES. Libraries with the same licence text share one copy of it. */
export function formatLicences(libraries: readonly NpmPackage[]): string {
  const byLicenceText = Map.groupBy(libraries, readLicenceText);
  return [...byLicenceText]
    .map(([text, licensed]) => `${licensed.map(formatRelease).join(', ')}\n\n${text}\n`)
    .join(`\n${'-'.repeat(80)}\n\n`);
}

function formatRelease({ name, version }: NpmPackage): string {
  return `${name}@${version}`;
}

function readLicenceText({ name, directory }: NpmPackage): string {
  const file = readdirSync(directory).find((entry) => /^(un)?licen[cs]e/i.test(entry));
  const path = file ? join(directory, file) : join(SUPPLIED_LICENCES_FOLDER, `${name}.txt`);
  if (!existsSync(path))
    throw new Error(
      `${name} has no licence file. Write its notice to ${path}, or leave it in "dependencies"`,
    );
  return readFileSync(path, 'utf8').trim();
}
