/** Finds the version of React that a module runs with. */
import { existsSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { listParentFolders } from '../../../../base/util/loading/project-config.ts';

/** The first version of React that has `react-dom/client`. */
const CREATE_ROOT_VERSION = 18;

/** Goes by the installed version, or else by the one that a `package.json` asks for. */
export function lacksCreateRoot(module: string): boolean {
  const folders = listParentFolders(resolve(module));
  const installed = folders.map((folder) => readManifest(join(folder, 'node_modules/react'))?.version);
  const declared = folders.map((folder) => {
    const { dependencies, devDependencies } = readManifest(folder) ?? {};
    return dependencies?.react ?? devDependencies?.react;
  });
  const version = [...installed, ...declared].find((text) => typeof text === 'string');
  const major = /^[~^=v]?(\d+)[\w.+-]*$/.exec(version ?? '')?.[1];
  // Experimental builds have the major version 0.
  return Number(major) > 0 && Number(major) < CREATE_ROOT_VERSION;
}

interface Manifest {
  readonly version?: string;
  readonly dependencies?: { readonly react?: string };
  readonly devDependencies?: { readonly react?: string };
}

function readManifest(folder: string): Manifest | undefined {
  const path = join(folder, 'package.json');
  if (!existsSync(path)) return undefined;
  try {
    return JSON.parse(readFileSync(path, 'utf8').replace(/^\uFEFF/, ''));
  } catch {
    // A manifest that cannot be read says nothing about React.
    return undefined;
  }
}
