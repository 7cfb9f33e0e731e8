import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { execa } from 'execa';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { temporaryFolder } from '../../../../dev/testing/projects.ts';
import { which } from '../../programs.ts';
import {
  cachedBinary,
  downloadRelease,
  goInstall,
  programVersion,
  provisionToxiproxy,
  TOXIPROXY_VERSION,
  toxiproxyFolder,
} from './install.ts';

const silent = (): void => undefined;
const hasGo = (await which('go')) !== undefined;

const goCache = hasGo ? (await execa('go', ['env', 'GOCACHE'])).stdout : '';

beforeEach(() => {
  vi.stubEnv('XDG_CACHE_HOME', temporaryFolder());
  vi.stubEnv('TOXIPROXY_URL', '');
  vi.stubEnv('TOXIPROXY_BIN', '');
  // GOCACHE depends on XDG_CACHE_HOME; keep it, or Go compiles everything again
  vi.stubEnv('GOCACHE', goCache);
});
afterEach(() => {
  vi.unstubAllEnvs();
});

test.skipIf(!hasGo)(
  'two installations at once both succeed, with the pinned version',
  { timeout: 300_000 },
  async () => {
    const lines: string[] = [];
    const both = await Promise.all([
      goInstall((line) => lines.push(line)),
      goInstall((line) => lines.push(line)),
    ]);
    expect(new Set(both.map(({ path }) => path)).size).toBe(1);
    expect(await programVersion(both[0]!.path)).toBe(TOXIPROXY_VERSION);
    expect(lines).toEqual([expect.stringContaining('go install'), expect.stringContaining('go install')]);
    expect(readdirSync(toxiproxyFolder()).filter((name) => name.startsWith('making-'))).toEqual([]);

    // the next run finds it in the cache
    vi.stubEnv('PATH', temporaryFolder());
    expect((await provisionToxiproxy(silent)).origin).toMatch(/^cache: .*\(go install .*@v2\.12\.0\)$/);
    for (const path of new Set(both.map((one) => one.path))) {
      writeFileSync(path, Buffer.concat([readFileSync(path), Buffer.from('x')]));
    }
    await expect(cachedBinary()).rejects.toThrow('has changed since it was installed');
  },
);

test.skipIf(!hasGo)('an interrupted installation leaves no files', async () => {
  const interrupt = new AbortController();
  await expect(goInstall(() => interrupt.abort(), interrupt.signal)).rejects.toThrow();
  expect(readdirSync(toxiproxyFolder())).toEqual([]);
  // and no other way is tried
  vi.stubEnv('PATH', temporaryFolder());
  await expect(provisionToxiproxy(silent, interrupt.signal)).rejects.toThrow(/aborted/);
});

test('deletes a download with the wrong checksum', async () => {
  const server = createServer((_, response) => response.end('not what was promised'));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as { port: number };
  await expect(downloadRelease(silent, undefined, `http://127.0.0.1:${port}`)).rejects.toThrow(
    'does not have the pinned SHA-256',
  );
  server.close();
  expect(readdirSync(toxiproxyFolder())).toEqual([]);
});

test('does not wait for a network that never answers, and does not call that a failure if Go can help', async () => {
  const server = createServer(() => undefined);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as { port: number };
  const outcomes: Promise<unknown>[] = [];
  const log = (_: string, work: Promise<unknown>): void => void outcomes.push(work.catch(() => 'failed'));
  await expect(downloadRelease(log, undefined, `http://127.0.0.1:${port}`, 100)).rejects.toThrow(
    'no answer within 0.1 s',
  );
  server.closeAllConnections();
  server.close();
  expect(await Promise.all(outcomes)).toEqual([hasGo ? 'no download, so Go builds it:' : 'failed']);
});

test('reports the URL of a failed download', async () => {
  const server = createServer((_, response) => response.writeHead(404).end());
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as { port: number };
  await expect(downloadRelease(silent, undefined, `http://127.0.0.1:${port}`)).rejects.toThrow(
    /toxiproxy-server-\w+-\w+: HTTP 404/,
  );
  server.close();
});
