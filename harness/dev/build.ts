/**
 * `npm run build` compiles the package to dist/ and copies the files that are not TypeScript. With the
 * argument `docs` (`npm run docs`), this script writes the generated reference pages instead.
 */
import {
  chmodSync,
  copyFileSync,
  cpSync,
  globSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { execa } from 'execa';
import subsetFont from 'subset-font';
import { FONT_WEIGHTS, readFullInterFont } from '../../reports/figures/font.ts';
import { buildCatalogue } from '../app/cli/catalogue.ts';
import { packageRoot } from '../base/util/host.ts';
import { formatLicences, readInstalledLibrary, readLibraryManifest } from './libraries.ts';
import { bundleLibraries } from './packages.ts';
import { generateReferenceFiles } from './reference/index.ts';
import { formatSbom } from './sbom.ts';

const root = packageRoot();

/**
 * The characters kept in the bundled font, about a third of the original: Latin, Greek, Cyrillic, and the
 * symbols that reports use.
 */
const FONT_CHARACTERS = [
  [0x20, 0x17f],
  [0x1a0, 0x1b0],
  [0x370, 0x3ff],
  [0x400, 0x45f],
  [0x1ea0, 0x1ef9],
  [0x2010, 0x2044],
  [0x2190, 0x2193],
  [0x2212, 0x2265],
  [0x25a1, 0x25a1],
]
  .flatMap(([from, to]) => Array.from({ length: to! - from! + 1 }, (_, i) => String.fromCodePoint(from! + i)))
  .join('');

if (process.argv[2] === 'docs') {
  for (const [path, text] of Object.entries(await generateReferenceFiles())) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }
} else {
  const dist = join(root, 'dist');
  rmSync(dist, { recursive: true, force: true });
  logProgress('compiling flatline');
  // Skip type checking, which takes twice as long as the rest of the build. `npm run typecheck` does it.
  await execa('tsc', ['-p', 'harness/dev/tsconfig.build.json', '--noCheck'], {
    cwd: root,
    preferLocal: true,
    stdio: 'inherit',
  });
  await removeInternalTypes(dist);
  const { dependencies, peerDependencies } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as {
    dependencies: Record<string, string>;
    peerDependencies: Record<string, string>;
  };
  logProgress('bundling the packages that it uses');
  const bundled = await bundleLibraries(dist, Object.keys({ ...dependencies, ...peerDependencies }));
  writeFileSync(join(dist, 'packages', 'LICENSES'), formatLicences(bundled));
  const font = readInstalledLibrary('@expo-google-fonts/inter');
  const sbom = formatSbom({
    flatline: readLibraryManifest(root),
    bundled: [...bundled, font],
    installed: Object.keys(dependencies).map(readInstalledLibrary),
    bundler: readInstalledLibrary('rolldown'),
  });
  writeFileSync(join(dist, 'sbom.cdx.json'), sbom);
  // The bundled fontkit reads data.trie from the directory that contains its code.
  copyFileSync(
    join(root, 'node_modules', 'unicode-properties', 'data.trie'),
    join(dist, 'packages', 'data.trie'),
  );
  copyFileSync(join(font.directory, 'LICENSE_FONT'), join(dist, 'reports', 'figures', 'LICENSE'));
  logProgress('copying fonts, scenarios and templates');
  for (const weight of FONT_WEIGHTS)
    writeFileSync(
      join(dist, 'reports', 'figures', `${weight}.ttf`),
      await subsetFont(await readFullInterFont(weight), FONT_CHARACTERS, { targetFormat: 'truetype' }),
    );
  for (const file of globSync('scenarios/**/*.yaml', { cwd: root }))
    cpSync(join(root, file), join(dist, file));
  // `flatline init` and `flatline detectors new` copy these templates.
  const templates = join('harness', 'app', 'cli', 'templates');
  cpSync(join(root, templates), join(dist, templates), { recursive: true });
  // `flatline list` reads this precomputed catalogue.
  writeFileSync(
    join(dist, 'harness', 'app', 'cli', 'catalogue.json'),
    JSON.stringify(await buildCatalogue()),
  );
  chmodSync(join(dist, 'harness', 'app', 'cli', 'bin.js'), 0o755);
}

/**
 * Logs a build step to stderr. npm shows this output for `npm pack`, and hides it for `npm install git+…`.
 */
function logProgress(line: string): void {
  process.stderr.write(`${line}\n`);
}

/** Deletes the declaration files in dist/ that `import … from 'flatline'` cannot reach. */
async function removeInternalTypes(dist: string): Promise<void> {
  const options = ['--ignoreConfig', '--module', 'nodenext', '--target', 'es2025', '--listFilesOnly'];
  const { stdout } = await execa('tsc', [...options, join(dist, 'harness', 'index.d.ts')], {
    cwd: root,
    preferLocal: true,
  });
  const reachable = new Set(stdout.split('\n').map((path) => resolve(path)));
  for (const name of readdirSync(dist, { recursive: true }).map(String)) {
    if (name.endsWith('.d.ts') && !reachable.has(join(dist, name))) rmSync(join(dist, name));
  }
}
