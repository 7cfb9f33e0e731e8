import { readdirSync } from 'node:fs';
import { createServer } from 'node:http';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { createTestFolder } from '../../../../dev/testing/projects.ts';
import { which } from '../../executables.ts';
import { downloadToxiproxyRelease, toxiproxyCacheFolder } from './install.ts';

const silent = (): void => undefined;
const hasGo = (await which('go')) !== undefined;

beforeEach(() => {
  vi.stubEnv('XDG_CACHE_HOME', createTestFolder());
  vi.stubEnv('TOXIPROXY_URL', '');
  vi.stubEnv('TOXIPROXY_BIN', '');
});
afterEach(() => {
  vi.unstubAllEnvs();
});

test('deletes a download with the wrong checksum', async () => {
  const server = createServer((_, response) => response.end('not what was promised'));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as { port: number };
  await expect(downloadToxiproxyRelease(silent, undefined, `http://127.0.0.1:${port}`)).rejects.toThrow(
    'does not match the pinned SHA-256',
  );
  server.close();
  expect(readdirSync(toxiproxyCacheFolder())).toEqual([]);
});

test('does not wait for a network that never answers, and does not call that a failure if Go can help', async () => {
  const server = createServer(() => undefined);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as { port: number };
  const outcomes: Promise<unknown>[] = [];
  const log = (_: string, work: Promise<unknown>): void => void outcomes.push(work.catch(() => 'failed'));
  await expect(downloadToxiproxyRelease(log, undefined, `http://127.0.0.1:${port}`, 100)).rejects.toThrow(
    'no response within 0.1 s',
  );
  server.closeAllConnections();
  server.close();
  expect(await Promise.all(outcomes)).toEqual([
    hasGo ? 'download failed; building with Go instead' : 'failed',
  ]);
});

test('reports the URL of a failed download', async () => {
  const server = createServer((_, response) => response.writeHead(404).end());
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as { port: number };
  await expect(downloadToxiproxyRelease(silent, undefined, `http://127.0.0.1:${port}`)).rejects.toThrow(
    /toxiproxy-server-\w+-\w+: HTTP 404/,
  );
  server.close();
});
