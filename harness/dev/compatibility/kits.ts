/**
 * Finds the kits of the released versions. A kit is a directory with:
 * - `project/`: a user's programs, and in `stored/` the files that the version wrote
 * - `steps`: the commands to run there, in the syntax of `replay.sh`
 * - `expected.txt`: the exit code of each step, and the version's flags, built-in names, exports and types
 *
 * Add a kit with each release, and never change an existing one.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { linkFolder } from '../../base/platform/links.ts';
import { packageRoot } from '../../base/util/host.ts';
import { createTestFolder } from '../testing/projects.ts';

export interface ReleaseKit {
  readonly name: string;
  readonly folder: string;
  /** The lines of `expected.txt`. */
  readonly expected: readonly string[];
}

const REPOSITORY_KITS_FOLDER = join(packageRoot(), 'harness/dev/testdata/released');
/** A maintainer may keep the same kits beside the clone, with all their stored runs. */
const FULL_KITS_FOLDER = join(packageRoot(), '../shared/compat');

export function listRepositoryKits(): ReleaseKit[] {
  return readKits(REPOSITORY_KITS_FOLDER);
}

function listFullKits(): ReleaseKit[] {
  return existsSync(FULL_KITS_FOLDER) ? readKits(FULL_KITS_FOLDER) : [];
}

/** Returns one kit of each release: the full one, if it is there. */
export function listFullestKits(): ReleaseKit[] {
  const fullKits = listFullKits();
  return fullKits.length > 0 ? fullKits : listRepositoryKits();
}

function readKits(parent: string): ReleaseKit[] {
  return readdirSync(parent, { withFileTypes: true })
    .filter((entry) => !entry.isFile() && !entry.name.startsWith('.'))
    .map(({ name }) => name)
    .sort((a, b) => a.localeCompare(b, 'en', { numeric: true }))
    .map((name) => {
      const folder = join(parent, name);
      return {
        name,
        folder,
        expected: readFileSync(join(folder, 'expected.txt'), 'utf8').trim().split('\n'),
      };
    });
}

/** Copies a kit's project into a directory of the current test, and links the package into it. */
export function copyKitProject(kit: ReleaseKit, packageFolder: string): string {
  const project = createTestFolder();
  for (const entry of readdirSync(join(kit.folder, 'project'), { recursive: true, withFileTypes: true })) {
    if (entry.isDirectory()) continue;
    const source = join(entry.parentPath, entry.name);
    const target = join(project, relative(join(kit.folder, 'project'), source));
    // The file is written anew, because a plain copy from a read-only kit would be read-only too.
    mkdirSync(dirname(target), { recursive: true });
    writeFileSync(target, readFileSync(source), { mode: statSync(source).mode | 0o200 });
  }
  // The kits in the repository have no package.json, which would hide flatline's types from their programs.
  const manifest = join(project, 'package.json');
  if (!existsSync(manifest)) writeFileSync(manifest, '{ "type": "module" }\n');
  mkdirSync(join(project, 'node_modules'), { recursive: true });
  linkFolder(packageFolder, join(project, 'node_modules', 'flatline'));
  return project;
}
