/**
 * Bundles the libraries that flatline uses into dist/packages/, so that users do not have to install them. Only `dependencies` in
 * package.json are left out: zod, because users write schemas with it and need its types; piscina, which starts a worker from a file
 * of its own; toxiproxy-node-client and dfa (part of fontkit), which have no licence text to copy. Of `peerDependencies`, PNG figures need
 * a megabyte that few people use.
 */
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { rolldown } from 'rolldown';
import { minifySync } from 'rolldown/utils';
import { findLibraries, LIBRARY_PATH, type NpmPackage } from './libraries.ts';

/**
 * Each compiled file stays where it is, as readable as before, since workers, child processes and templates are found beside it.
 * Packages are minified, in files that are loaded when the first file that needs them is.
 *
 * @returns the libraries whose code was bundled
 */
export async function bundlePackages(dist: string, installed: readonly string[]): Promise<NpmPackage[]> {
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
          importer && !LIBRARY_PATH.test(importer) && id.startsWith('.')
            ? { id, external: 'relative' }
            : undefined,
      },
    ],
  });
  const { output } = await bundle.write({
    dir: dist,
    comments: false,
    codeSplitting: { groups: [{ name: 'package', test: LIBRARY_PATH, entriesAware: true }] },
    // a file has the name of the package that needs the others in it
    chunkFileNames: ({ name, moduleIds }) =>
      `packages/${LIBRARY_PATH.exec(moduleIds.at(-1) ?? '')?.[1] ?? name}.js`,
  });
  await bundle.close();
  const chunks = output.filter((file) => file.type === 'chunk');
  for (const { fileName, code } of chunks.filter(({ isEntry }) => !isEntry))
    writeFileSync(join(dist, fileName), minifySync(fileName, code, { module: true }).code);
  return findLibraries(chunks.flatMap(({ moduleIds }) => moduleIds));
}
