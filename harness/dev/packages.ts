/**
 * Bundles the libraries that flatline uses into dist/packages/, so that users do not have to install them.
 * The `dependencies` and `peerDependencies` in package.json are not bundled:
 * - zod, because users write schemas with it and need its types;
 * - piscina, because it starts a worker from one of its own files;
 * - toxiproxy-node-client, because it has no licence text to copy;
 * - the peer dependencies, because PNG figures need a megabyte of code that few users want.
 */
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { rolldown } from 'rolldown';
import { minifySync } from 'rolldown/utils';
import { findLibrariesOfFiles, NODE_MODULES_PATH_PATTERN, type NpmPackage } from './libraries.ts';

/**
 * Bundles and minifies the libraries that the compiled files import, in chunks that load on first use.
 * flatline's own files stay in place and unminified, because they locate workers, child processes and
 * templates by relative path.
 * @returns the libraries whose code was bundled
 */
export async function bundleLibraries(dist: string, installed: readonly string[]): Promise<NpmPackage[]> {
  const compiled = readdirSync(dist, { recursive: true })
    .map(String)
    .filter((path) => path.endsWith('.js'));
  const bundle = await rolldown({
    input: Object.fromEntries(compiled.map((path) => [path.slice(0, -3), join(dist, path)])),
    platform: 'node',
    external: installed.map((name) => new RegExp(`^${name}(/|$)`)),
    plugins: [
      {
        name: 'keep-files-apart',
        resolveId: (id, importer) =>
          importer && !NODE_MODULES_PATH_PATTERN.test(importer) && id.startsWith('.')
            ? { id, external: 'relative' }
            : undefined,
      },
    ],
  });
  const { output } = await bundle.write({
    dir: dist,
    comments: false,
    codeSplitting: { groups: [{ name: 'package', test: NODE_MODULES_PATH_PATTERN, entriesAware: true }] },
    // Name each chunk after the package of its last module, because that package imports the others in the
    // chunk.
    chunkFileNames: ({ name, moduleIds }) =>
      `packages/${NODE_MODULES_PATH_PATTERN.exec(moduleIds.at(-1) ?? '')?.[1] ?? name}.js`,
  });
  await bundle.close();
  const chunks = output.filter((file) => file.type === 'chunk');
  for (const { fileName, code } of chunks.filter(({ isEntry }) => !isEntry))
    writeFileSync(join(dist, fileName), minifySync(fileName, code, { module: true }).code);
  return findLibrariesOfFiles(chunks.flatMap(({ moduleIds }) => moduleIds));
}
