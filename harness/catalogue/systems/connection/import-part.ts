/** Imports the part of a connection system's file that one process needs. */
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { addEnvFileSecrets } from '../../../base/programs/env-files.ts';
import { addProgramSecrets, selectSecretValues } from '../../../base/secrets/program-secrets.ts';
import { type BundleRequest, OPTIONS_EXPORT, toWorkerRequest } from '../../../base/util/loading/bundle.ts';
import {
  getSharedBundleFolder,
  hasSharedBundle,
  importBundle,
  listBundleEnvironments,
  listMissingBundleVariables,
  loadBundledScript,
  runAsLoader,
} from '../../../base/util/loading/import-bundle.ts';
import { inspectProjectSources } from '../../../base/util/loading/project-sources.ts';
import { readUncompiledFiles, recordUncompiledFiles } from '../../../base/util/loading/uncompiled-files.ts';
import { importUserModule, importUserModuleDirectly } from '../../../base/util/modules.ts';
import { getConnectionExports, listCommands } from './describe.ts';

/**
 * A file for Node.js is always imported `whole`. A file for a browser has two parts:
 * - `page`: every export but `server`, with the browser builds of packages. It needs an open page.
 * - `server`: `server` and `settings`, with Node.js builds.
 *
 * The imports that only another part uses are not evaluated.
 */
export type ConnectionFilePart = 'whole' | 'page' | 'server';

const PART_BUNDLES: Readonly<Record<Exclude<ConnectionFilePart, 'whole'>, Omit<BundleRequest, 'file'>>> = {
  page: { target: 'page', selection: { kind: 'except', names: ['server', OPTIONS_EXPORT] } },
  server: { target: 'node', selection: { kind: 'only', names: ['server', 'settings'] } },
};

/** The file whose page this real process has last imported. Its options also apply to workers. */
let pageFile: string | undefined;
/** Without the compiler, `import.meta.env` has no values at all. */
let uncompiledEnvReads: readonly string[] = [];

export async function importConnectionPart(
  file: string,
  part: ConnectionFilePart,
): Promise<Readonly<Record<string, unknown>>> {
  const exports = await collectSecrets(importPart(file, part));
  for (const command of [...listCommands(exports, 'command'), ...listCommands(exports, 'build')])
    runAsLoader(() => addEnvFileSecrets(command, dirname(file)));
  return exports;
}

/** Imports only the exports that a built-in peer uses, from any file, with Node.js builds. */
export function importPeerPart(
  file: string,
  names: readonly string[],
): Promise<Readonly<Record<string, unknown>>> {
  return collectSecrets(importPeerBundle(file, names));
}

async function importPeerBundle(
  file: string,
  names: readonly string[],
): Promise<Readonly<Record<string, unknown>>> {
  return getConnectionExports(await importBundle(toPeerRequest(file, names)));
}

export function toPartRequest(file: string, part: keyof typeof PART_BUNDLES): BundleRequest {
  return { file, ...PART_BUNDLES[part] };
}

export function toPeerRequest(file: string, names: readonly string[]): BundleRequest {
  return { file, target: 'node', selection: { kind: 'only', names } };
}

async function collectSecrets<Exports>(importing: Promise<Exports>): Promise<Exports> {
  try {
    return await importing;
  } finally {
    addProgramSecrets(listBundleEnvironments().flatMap(selectSecretValues));
  }
}

async function importPart(
  file: string,
  part: ConnectionFilePart,
): Promise<Readonly<Record<string, unknown>>> {
  if (part === 'whole') return getConnectionExports(await importWholeFile(file));
  if (part === 'page') pageFile = file;
  return getConnectionExports(await importBundle(toPartRequest(file, part)));
}

/** Compiles the part that the reader does not import itself, so that the roles need not. */
export function compilePeerPart(file: string, names: readonly string[]): void {
  loadBundledScript(toPeerRequest(file, names));
}

/** The first process of a run decides whether the file needs the compiler, and the others follow it. */
async function importWholeFile(file: string): Promise<Readonly<Record<string, unknown>>> {
  const request = { file, target: 'node' } as const;
  if (hasSharedBundle(request)) return importBundle(request);
  const folder = getSharedBundleFolder();
  if (runAsLoader(() => readUncompiledFiles(folder, file))) return importUserModuleDirectly(file);
  const module = await importUserModule(file);
  if (folder !== undefined && !hasSharedBundle(request))
    runAsLoader(() => {
      const { files, envReads } = inspectProjectSources(file);
      recordUncompiledFiles(folder, file, files);
      uncompiledEnvReads = envReads;
    });
  return module;
}

/** Returns the variables of `import.meta.env` that the imported parts read, and that have no value. */
export function listMissingVariables(): string[] {
  return [...new Set([...listMissingBundleVariables(), ...uncompiledEnvReads])].sort();
}

/**
 * Bundles the script of a page's worker. `code` is a classic script without imports. Run it with `scriptName`
 * as its file name, so that stack traces name the original lines.
 * @param url a `file:` URL, as `new URL('./worker.ts', import.meta.url)` and an import with `?worker` give it
 */
export function bundleWorkerScript(url: string | URL): { code: string; scriptName: string } {
  const file = fileURLToPath(url);
  return loadBundledScript(toWorkerRequest(file, pageFile ?? file));
}
