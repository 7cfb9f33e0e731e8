/**
 * Tests the published package as a user gets it: packed, unpacked into an empty project, and run there with
 * the user's own files.
 */
import { existsSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import type { Result } from '../../base/result.ts';
import { packageRoot } from '../../base/util/host.ts';
import type { SbomComponent } from '../../dev/sbom.ts';
import { flatline, LOG_MODULES_NODE_OPTION, parseLoadedPackages } from '../../dev/testing/cli.ts';
import { THRIFTY_GO_RUNTIME } from '../../dev/testing/go-runtime.ts';
import { extractGuideExampleFiles } from '../../dev/testing/guides.ts';
import { installPackedFlatline } from '../../dev/testing/package.ts';
import { writeTestFiles } from '../../dev/testing/projects.ts';
import { findLibrariesInSourceMaps } from '../../dev/testing/source-maps.ts';

/** The example files in the guides, which include a detector, a fault, a reporter, scenarios and a test. */
const guides = [
  'README.md',
  ...['scenarios', 'reference/plugins', 'detectors', 'ci'].map((name) => `docs/${name}.md`),
].map(extractGuideExampleFiles);

const root = packageRoot();

test('the files of all guides work in an empty project', async () => {
  const { project, modules, bin } = await installPackedFlatline();
  const files = Object.assign({}, ...guides) as Record<string, string>;
  writeTestFiles(project, files);
  // The flatline package does not include Vitest, so link it separately.
  symlinkSync(join(root, 'node_modules', 'vitest'), join(modules, 'vitest'));
  const vitest = join(root, 'node_modules', 'vitest', 'vitest.mjs');
  const tested = await execa(process.execPath, [vitest, 'run', 'mine'], { cwd: project, reject: false });
  expect(tested.stdout, tested.stderr).toContain('1 passed');

  writeTestFiles(project, {
    'cut.yaml': 'duration: 4s\nfaults: [{ fault: ./cable.ts, down: 1s, at: 1s, for: 2s }]\n',
  });
  const own = ['-d', './max-gap.ts', 'fixed:timeout=300ms', '--reporter', './slack.ts,html'];
  const run = await execa(process.execPath, [bin, 'run', './cut.yaml', ...own], {
    cwd: project,
    reject: false,
  });
  expect(run.exitCode, run.stderr).toBe(0);
  expect(run.stderr).not.toContain('Warning');
  const latest = (name: string): string => readFileSync(join(project, '.flatline', 'latest', name), 'utf8');
  const [scenario] = (JSON.parse(latest('result.json')) as Result).scenarios;
  expect(scenario!.cluster).toBe('live');
  expect(scenario!.rows.map(({ metrics }) => metrics['false_positives_partition']!.value)).toEqual([3, 3]);
  expect((JSON.parse(latest('slack.json')) as { text: string }).text).toContain('false positives');
  expect(latest('report.html')).toContain('<section class="charts"');
  // The package includes the fonts and libraries that figures need.
  const figure = ['report', '--figure', 'timeline', '-o', 'timeline.pdf'];
  const drawn = await execa(process.execPath, [bin, ...figure], { cwd: project, reject: false });
  expect(drawn.exitCode, drawn.stderr).toBe(0);
  expect(readFileSync(join(project, 'timeline.pdf'), 'latin1')).toContain('/FontFile2');
  // `flatline list` prints the built-ins without loading their definitions.
  const list = await execa(process.execPath, [bin, 'list'], {
    env: { NODE_OPTIONS: LOG_MODULES_NODE_OPTION },
  });
  expect(parseLoadedPackages(list.stderr)).toEqual(['flatline']);
  const bundled = [...list.stderr.matchAll(/\/dist\/packages\/(.*)\.js$/gm)].map(([, name]) => name);
  expect(bundled).toEqual(['@commander-js/extra-typings']);
  expect(list.stdout).toBe((await flatline(['list'])).stdout);
  // The project that `init` creates runs with the installed package. Its thresholds are for heartbeats of
  // 1 s, and would also apply to the CI guide's scenario.
  rmSync(join(project, 'scenarios', 'workers.yaml'));
  for (const verb of [
    ['init', '--no-install'],
    ['run', '--project', 'simulated', '--jobs', '1', '--reporter', 'json'],
  ]) {
    const fresh = await execa(process.execPath, [bin, ...verb], { cwd: project, reject: false });
    expect(fresh.exitCode, fresh.stderr).toBe(0);
  }
  // The package includes every docs page that a message refers to.
  const { stdout: pages } = await execa('grep', ['-rhoE', 'docsPagePath\\("[a-z-]+\\.md', 'dist'], {
    cwd: join(modules, 'flatline'),
  });
  const named = pages.split('\n').map((call) => join(modules, 'flatline', 'docs', call.split('"')[1]!));
  expect(named.filter((path) => !existsSync(path))).toEqual([]);
  // The example files type-check against the package's own types, without any other type packages.
  const options = [
    '--noEmit',
    '--module',
    'nodenext',
    '--target',
    'es2024',
    '--strict',
    '--types',
    '',
    '--declaration',
  ];
  const tsc = join(root, 'node_modules', '.bin', 'tsc');
  const typed = [...Object.keys(files).filter((name) => name.endsWith('.ts')), 'flatline.config.ts'];
  const check = (names: readonly string[]) =>
    execa(tsc, [...options, '--allowImportingTsExtensions', ...names], {
      cwd: project,
      env: THRIFTY_GO_RUNTIME,
      reject: false,
    });
  // Skip test files, because Vitest's types need further packages.
  expect((await check(typed.filter((name) => !name.endsWith('.test.ts')))).stdout).toBe('');

  // The package's types catch misspelt names and invalid values.
  writeTestFiles(project, {
    'wrong.ts': `import { defineScenario, faults, run } from 'flatline';
import maxGap from './max-gap.ts';
maxGap.with({ facter: 2 });
faults.loss.with({ rate: '5%', form: 'n1' });
defineScenario({ duration: '10s', faults: [{ fault: 'partition', knid: 'drop' }] });
void run({ scenario: 'crash', simulat: true });
void run({ scenario: 'crash' }).then((result) => result.candidate('phi').detectionTime.p95);
`,
  });
  const found = (await check(['wrong.ts'])).stdout.split('\n');
  expect(found.map((line) => /\((\d+),.*?'"?(.*?)"?'/.exec(line)?.slice(1))).toEqual([
    ['3', 'facter'],
    ['4', 'form'],
    ['5', 'knid'],
    ['6', 'simulat'],
    ['7', 'p95'],
  ]);
});

test('the package compiles a file that Node.js cannot load', async () => {
  const { project, bin } = await installPackedFlatline();
  writeTestFiles(project, {
    'phases.ts': "export enum Length { Short = '10s' }",
    'short.ts': `import { defineScenario } from 'flatline';
      import { Length } from './phases';
      export default defineScenario({ duration: Length.Short });`,
  });
  const { exitCode, stderr } = await execa(process.execPath, [bin, 'validate', './short.ts'], {
    cwd: project,
    reject: false,
  });
  expect(exitCode, stderr).toBe(0);
});

/**
 * Dependencies of bundled libraries that are not bundled themselves. Only the libraries' command lines,
 * browser builds or type declarations use them.
 */
const UNUSED_DEPENDENCIES = [
  '@types/d3-format',
  '@types/d3-time-format',
  '@types/estree',
  '@types/node',
  '@types/whatwg-mimetype',
  '@types/ws',
  'brotli',
  'fflate',
  'iconv-lite',
  'json-stringify-pretty-compact',
  'rw',
  'vega-typings',
  'yargs',
];

interface LockedPackage {
  readonly version: string;
  readonly dependencies?: Readonly<Record<string, string>>;
}

test('the SBOM and the licences name exactly the libraries in the package', async () => {
  const { modules } = await installPackedFlatline();
  const readPacked = (path: string): string => readFileSync(join(modules, 'flatline', path), 'utf8');
  const { components } = JSON.parse(readPacked('dist/sbom.cdx.json')) as { components: SbomComponent[] };
  const listed = (isBundled: boolean): string[] =>
    components
      .filter(({ properties }) => properties![0]!.value === String(isBundled))
      .map(({ name, version }) => `${name}@${version}`)
      .sort();
  const { packages } = JSON.parse(readFileSync(join(root, 'package-lock.json'), 'utf8')) as {
    packages: Record<string, LockedPackage>;
  };
  const locked = (name: string): string => `${name}@${packages[`node_modules/${name}`]!.version}`;

  const installed = Object.keys(packages['']!.dependencies!);
  expect(listed(false)).toEqual(installed.map(locked).sort());

  const imported = await findLibrariesInSourceMaps([...installed, '@resvg/resvg-wasm']);
  const inlined = ['delaunator', 'robust-predicates', '@noble/ciphers'].map(locked);
  // This library only re-exports Commander, so no source map points to it.
  const wrapper = locked('@commander-js/extra-typings');
  const code = [...imported, ...inlined, wrapper].sort();
  expect(listed(true)).toEqual([...code, locked('@expo-google-fonts/inter')].sort());

  const licences = readPacked('dist/packages/LICENSES').split(`\n${'-'.repeat(80)}\n\n`);
  expect(licences.flatMap((licence) => licence.split('\n')[0]!.split(', ')).sort()).toEqual(code);

  // A declared dependency that is missing from the bundle is either unused or inlined by its library. If this
  // fails, find out which, and update the matching list.
  const declared = Object.entries(packages)
    .filter(([path, { version }]) => code.includes(`${path.split('node_modules/').at(-1)}@${version}`))
    .flatMap(([, { dependencies = {} }]) => Object.keys(dependencies));
  const unlisted = new Set(declared).difference(new Set(components.map(({ name }) => name)));
  expect([...unlisted].sort()).toEqual(UNUSED_DEPENDENCIES);
});
