/** The repository's own source files and their imports, for tests of its structure. */
import { readdirSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { packageRoot } from '../../base/util/host.ts';

export interface SourceFile {
  /** The path from the root of the repository, with forward slashes. */
  readonly path: string;
  readonly text: string;
}

/** The top-level directories that contain the product's code. */
export const SOURCE_DIRECTORIES: readonly string[] = ['detectors', 'harness', 'reports', 'scenarios'];

/** Matches a static import, a re-export or a dynamic import, and captures its specifier. */
const IMPORT = /^(?:import|export)\b[^;]*?from '([^']+)'|^import '([^']+)'|\bimport\(\s*'([^']+)'/gm;

/** Reads every TypeScript file in these directories, except tests, test data and declaration files. */
export function readSourceFiles(directories: readonly string[] = SOURCE_DIRECTORIES): SourceFile[] {
  return directories
    .flatMap(listFiles)
    .filter((path) => /(?<!\.d|\.test)\.ts$/.test(path) && !/\/(node_modules|testdata)\//.test(path))
    .toSorted()
    .map((path) => ({ path, text: readFileSync(join(packageRoot(), path), 'utf8') }));
}

/** Lists what a file imports, including types: repository paths for files, and names for packages. */
export function listImports({ path, text }: SourceFile): string[] {
  return [...text.matchAll(IMPORT)]
    .map(([, named, bare, dynamic]) => (named ?? bare ?? dynamic)!)
    .map((specifier) => (specifier.startsWith('.') ? posix.join(posix.dirname(path), specifier) : specifier));
}

function listFiles(directory: string): string[] {
  const names = readdirSync(join(packageRoot(), directory), { recursive: true, encoding: 'utf8' });
  return names.map((name) => `${directory}/${name.replaceAll('\\', '/')}`);
}
