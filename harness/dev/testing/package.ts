/** The published package, for tests that use it as a user gets it. */
import { existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { flatlineVersion, packageRoot } from '../../base/util/host.ts';
import { spawnFlatline } from './cli.ts';
import { THRIFTY_GO_RUNTIME } from './go-runtime.ts';
import { createTestFolder, writeTestFiles } from './projects.ts';
import { getSharedBuild } from './shared-builds.ts';

const root = packageRoot();
const MAX_BUILD_TIME_MS = 600_000;

/**
 * Returns a Git repository in which `flatline init` ran from the sources, with all files committed. `init`
 * builds and packs flatline, so this is the only build of the package that a test run needs.
 */
export function getInitialisedRepository(): Promise<string> {
  return getSharedBuild('package', async (cwd) => {
    const identity = ['-c', 'user.name=flatline', '-c', 'user.email=flatline@example.org'];
    const git = (...args: string[]): Promise<unknown> => execa('git', [...identity, ...args], { cwd });
    await git('init', '-q', '-b', 'main');
    // Like many real projects, this repository ignores archives.
    writeTestFiles(cwd, { '.gitignore': '*.tgz\nnode_modules\n' });
    const env = { npm_config_prefer_offline: 'true', ...THRIFTY_GO_RUNTIME };
    const { failed, stderr } = await spawnFlatline(['init', '-o', cwd], { env, timeout: MAX_BUILD_TIME_MS });
    if (failed) throw new Error(`flatline init failed:\n${stderr}`);
    await git('add', '.');
    await git('commit', '-q', '-m', 'test: heartbeats');
  });
}

/** Returns the path of the archive that `npm pack` makes. */
export async function getPackedFlatline(): Promise<string> {
  return join(await getInitialisedRepository(), 'vendor', `flatline-${flatlineVersion()}.tgz`);
}

interface ProjectWithPackage {
  readonly project: string;
  /** The project's node_modules. */
  readonly modules: string;
  /** The script of the `flatline` command. */
  readonly bin: string;
}

/** Unpacks the package into the node_modules of an empty project, by default one for the current test. */
export async function installPackedFlatline(
  project: string = createTestFolder(),
): Promise<ProjectWithPackage> {
  const modules = join(project, 'node_modules');
  mkdirSync(join(modules, 'flatline'), { recursive: true });
  await execa('tar', [
    'xzf',
    await getPackedFlatline(),
    '--strip-components=1',
    '-C',
    join(modules, 'flatline'),
  ]);
  // Link the production dependencies where npm would install them, in the versions of the lockfile.
  const { packages } = JSON.parse(readFileSync(join(root, 'package-lock.json'), 'utf8')) as {
    packages: Record<string, { dev?: true }>;
  };
  for (const path of Object.keys(packages)) {
    // A nested package comes with the link to its parent.
    if (path.lastIndexOf('node_modules/') !== 0 || packages[path]!.dev || !existsSync(join(root, path)))
      continue;
    mkdirSync(dirname(join(project, path)), { recursive: true });
    symlinkSync(join(root, path), join(project, path));
  }
  // `npm init` creates a CommonJS package.
  writeFileSync(join(project, 'package.json'), '{ "type": "commonjs" }\n');
  const bin = join(modules, 'flatline', 'dist', 'harness', 'app', 'cli', 'bin.js');
  return { project, modules, bin };
}
