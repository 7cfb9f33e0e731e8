/** Gives an engine without a network what it would download: base images and npm packages. */
import { readFileSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { packageRoot } from '../../../base/util/host.ts';
import { which } from '../../../run/cluster/executables.ts';
import { provisionToxiproxy, TOXIPROXY_VERSION } from '../../../run/cluster/live/toxiproxy/install.ts';
import { writeTestFiles } from '../projects.ts';
import { type DockerEngine, requireSuccess } from './engine.ts';

export const RUNNER_IMAGE = 'flatline-test-runner';
/** Every port is free in the engine's network, which containers share with `--network host`. */
const REGISTRY_PORT = '4873';

export async function installStandIns(engine: DockerEngine): Promise<void> {
  const toxiproxy = await provisionToxiproxy(() => undefined);
  if (!('binary' in toxiproxy)) throw new Error('this test needs a binary, and TOXIPROXY_URL is set');
  await cacheDependencies(join(engine.folder, 'dependencies'));
  const npm = realpathSync((await which('npm'))!);
  const { stdout: cache } = await execa('npm', ['config', 'get', 'cache']);
  const { stdout: registry } = await execa('npm', ['config', 'get', 'registry']);
  const server = join(import.meta.dirname, 'cached-registry.ts');
  void engine.run([process.execPath, server, npm, cache, registry, REGISTRY_PORT]);
  const imported = await engine.run(['bash', join(import.meta.dirname, 'stand-ins.sh')], {
    ROOT: join(engine.folder, 'root'),
    NODE: process.execPath,
    NPM: npm,
    REGISTRY: `http://127.0.0.1:${REGISTRY_PORT}/`,
    TOXIPROXY: toxiproxy.binary,
    TOXIPROXY_VERSION,
    RUNNER_IMAGE,
  });
  requireSuccess(imported);
}

/**
 * Adds the package's dependencies to npm's cache. `npm ci` has cached only the versions of the lockfile, and
 * installing the packed package can select newer ones.
 */
async function cacheDependencies(cwd: string): Promise<void> {
  const manifest = readFileSync(join(packageRoot(), 'package.json'), 'utf8');
  const { dependencies } = JSON.parse(manifest) as { dependencies: object };
  writeTestFiles(cwd, { 'package.json': { dependencies } });
  await execa('npm', ['install', '--ignore-scripts', '--prefer-offline', '--no-audit'], { cwd });
}
