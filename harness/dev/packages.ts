/**
 * Bundles the libraries that flatline uses into dist/packages/, so that users do not have to install them.
 * The `dependencies` and `peerDependencies` in package.json are not bundled:
 * - zod, because users write schemas with it and need its types;
 * - piscina, because it starts a worker from one of its own files;
 * - rolldown, because it has native code;
 * - toxiproxy-node-client, because it has no licence text to copy;
 * - the peer dependencies, because PNG figures need a megabyte of code that few users want.
 */
import { readdirSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, posix, relative, resolve, sep } from 'node:path';
import { type Plugin, rolldown } from 'rolldown';
import { minifySync } from 'rolldown/utils';
import { bundleDomLibrary, DOM_BUNDLE_FILE } from '../catalogue/systems/connection/page/dom-bundle.ts';
import { selectEntryFiles } from './entry-files.ts';
import { findLibrariesOfFiles, NODE_MODULES_PATH_PATTERN, type NpmPackage } from './libraries.ts';

/**
 * Bundles and minifies the libraries that the compiled files import, in chunks that load on first use.
 * flatline's own files stay unminified. Those that always load together are merged into dist/harness/chunks/,
 * because loading them one by one took half of the start-up time.
 * @returns the libraries whose code was bundled
 */
export async function bundleLibraries(dist: string, installed: readonly string[]): Promise<NpmPackage[]> {
  const compiled = readdirSync(dist, { recursive: true })
    .map(String)
    .filter((path) => path.endsWith('.js'));
  const entries = selectEntryFiles(dist, compiled);
  const bundle = await rolldown({
    input: Object.fromEntries(entries.map((path) => [path.slice(0, -3), join(dist, path)])),
    platform: 'node',
    // A chunk must not import from an entry, which would run that script a second time or wait for it.
    experimental: { chunkOptimization: false },
    external: installed.map((name) => new RegExp(`^${name}(/|$)`)),
    plugins: [keepEntriesApart(dist, entries)],
  });
  const { output } = await bundle.write({
    dir: dist,
    comments: false,
    codeSplitting: { groups: [{ name: 'package', test: NODE_MODULES_PATH_PATTERN, entriesAware: true }] },
    chunkFileNames: nameChunk,
  });
  await bundle.close();
  const chunks = output.filter((file) => file.type === 'chunk');
  for (const path of compiled) if (!entries.includes(path)) rmSync(join(dist, path));
  for (const { fileName, code } of chunks.filter((chunk) => chunk.fileName.startsWith('packages/')))
    writeFileSync(join(dist, fileName), minifySync(fileName, code, { module: true }).code);
  // Each page evaluates the DOM anew, so it is a script of its own and no chunk.
  const dom = bundleDomLibrary();
  writeFileSync(join(dist, 'packages', DOM_BUNDLE_FILE), dom.code);
  return findLibrariesOfFiles([...chunks, dom].flatMap(({ moduleIds }) => moduleIds));
}

/** Leaves each import of an entry as it is. Otherwise the entry's code would move into a shared chunk. */
function keepEntriesApart(dist: string, entries: readonly string[]): Plugin {
  return {
    name: 'keep-entries-apart',
    resolveId(id, importer) {
      const path = importer && id.startsWith('.') ? relative(dist, resolve(dirname(importer), id)) : '';
      return entries.includes(path)
        ? { id: `entry:${path.replaceAll(sep, '/')}`, external: true }
        : undefined;
    },
    renderChunk: (code, { fileName }) =>
      code.replace(/"entry:([^"]+)"/g, (_, path: string) => {
        const specifier = posix.relative(posix.dirname(fileName), path);
        return JSON.stringify(specifier.startsWith('.') ? specifier : `./${specifier}`);
      }),
  };
}

/** Names a chunk after its last module, because that module imports the others in the chunk. */
function nameChunk({
  name,
  moduleIds,
}: {
  readonly name: string;
  readonly moduleIds: readonly string[];
}): string {
  const last = moduleIds.at(-1) ?? name;
  const library = NODE_MODULES_PATH_PATTERN.exec(last)?.[1];
  return library
    ? `packages/${library}.js`
    : `harness/chunks/${basename(last, '.js').replace(/\W/g, '-')}.js`;
}
