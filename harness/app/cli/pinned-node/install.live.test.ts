import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { chmodSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished, test, vi } from 'vitest';
import { packageRoot } from '../../../base/util/host.ts';
import { createTestFolder, writeTestFiles } from '../../../dev/testing/projects.ts';
import { PINNED_NODE_RELEASES, provisionPinnedNode } from './install.ts';

const never = new AbortController().signal;

/**
 * Starts an npm registry with one package. The package's `node` executable is a script that prints
 * `printedVersion`.
 */
async function startRegistry(printedVersion = 'v1.0.0') {
  const folder = createTestFolder();
  const manifest = { name: 'test-node', version: '1.0.0' };
  writeTestFiles(folder, {
    'package/package.json': manifest,
    'package/bin/node': `#!/bin/sh\necho ${printedVersion}\n`,
  });
  chmodSync(join(folder, 'package/bin/node'), 0o755);
  await execa('tar', ['-czf', 'node.tgz', 'package'], { cwd: folder });
  const tarball = readFileSync(join(folder, 'node.tgz'));
  const server = createServer(({ url, headers }, response) => {
    const versions = { '1.0.0': { ...manifest, dist: { tarball: `http://${headers.host}/node.tgz` } } };
    if (url === '/node.tgz') response.end(tarball);
    else if (url === '/test-node') response.end(JSON.stringify({ name: manifest.name, versions }));
    else response.writeHead(404).end('{}');
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  vi.stubEnv('npm_config_registry', `http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  vi.stubEnv('npm_config_noproxy', '127.0.0.1');
  vi.stubEnv('npm_config_cache', join(folder, 'npm'));
  vi.stubEnv('npm_config_update_notifier', 'false');
  vi.stubEnv('XDG_CACHE_HOME', folder);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    server.close();
  });
  const integrity = `sha512-${createHash('sha512').update(tarball).digest('base64')}`;
  return { release: { ...manifest, integrity }, cache: join(folder, 'flatline', 'test-node-1.0.0') };
}

test('the pinned releases are those of package-lock.json', () => {
  const { packages } = JSON.parse(readFileSync(join(packageRoot(), 'package-lock.json'), 'utf8'));
  const locked = Object.keys(packages)
    .filter((path) => path.startsWith('node_modules/node-linux-'))
    .map((path) => ({
      name: path.split('/')[1],
      version: packages[path].version,
      integrity: packages[path].integrity,
    }));
  expect(Object.values(PINNED_NODE_RELEASES)).toEqual(locked);
});

test('downloads once, and again if the cached file is damaged', async () => {
  const { release, cache } = await startRegistry();
  const lines: string[] = [];
  const provision = () => provisionPinnedNode(release, (line) => lines.push(line), never);
  const executable = await provision();
  expect([dirname(executable), readdirSync(cache)]).toEqual([cache, ['node']]);
  expect([await provision(), lines.length]).toEqual([executable, 1]);
  writeFileSync(executable, '');
  await provision();
  expect([(await execa(executable)).stdout, lines.length]).toEqual(['v1.0.0', 2]);
});

test.each([
  ['another checksum', 'v1.0.0', { integrity: 'sha512-other' }, /pinned SHA-512/],
  ['a binary that does not run', 'garbage', {}, /does not run on this machine/],
  ['a version that the registry lacks', 'v1.0.0', { version: '1.0.1' }, /npm failed: .*ETARGET/],
])('keeps nothing of %s', async (_, printedVersion, change, message) => {
  const { release, cache } = await startRegistry(printedVersion);
  await expect(provisionPinnedNode({ ...release, ...change }, () => undefined, never)).rejects.toThrow(
    message,
  );
  expect(readdirSync(dirname(cache), { recursive: true })).toHaveLength(1);
});
