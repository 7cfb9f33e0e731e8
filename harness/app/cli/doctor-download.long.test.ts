/** Tests `flatline doctor` on a machine that has no Toxiproxy and cannot download it. */
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { flatline } from '../../dev/testing/cli.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';

/** Routes every download to a local server that answers 503. Returns the paths that it was asked for. */
async function failDownloads() {
  const paths: string[] = [];
  const server = createServer((request, response) => {
    paths.push(request.url!);
    response.writeHead(503).end();
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const realFetch = fetch;
  vi.stubGlobal('fetch', (url: string, options: RequestInit) =>
    realFetch(`http://127.0.0.1:${port}${new URL(url).pathname}`, options),
  );
  onTestFinished(() => {
    vi.unstubAllGlobals();
    server.closeAllConnections();
    server.close();
  });
  return paths;
}

/** Runs `doctor` with one directory as both the PATH and the cache. */
function doctorIn(folder: string) {
  const env = { PATH: folder, XDG_CACHE_HOME: folder, TOXIPROXY_URL: '', TOXIPROXY_BIN: '' };
  return flatline(['doctor'], { cwd: folder, env });
}

test('exits with 69 without any Toxiproxy, listing every way to get it and why each failed', async () => {
  const downloads = await failDownloads();
  const { exitCode, stderr, stdout } = await doctorIn(createTestFolder());
  expect(exitCode).toBe(69);
  expect(downloads).toEqual([expect.stringMatching(/\/download\/v2\.12\.0\/toxiproxy-server-\w+-\w+$/)]);
  expect(stderr).toMatch(/PATH: [\s\S]*cache: [\s\S]*download: https:\S+: HTTP 503[\s\S]*go install: /);
  expect(stderr).toMatch(/TOXIPROXY_URL=[\s\S]*TOXIPROXY_BIN=[\s\S]*brew[\s\S]*github\.com[\s\S]*install Go/);
  expect(stdout).toMatch(/✗ network +Toxiproxy 2\.12\.0 not found/);
  expect(stdout).toMatch(/✗ sandbox .*real systems.*\n.*/);
  expect(stdout).toMatch(/Detection times are accurate to about ±/);
});

test('skips a toxiproxy-server on the PATH that does not run, and tries the download', async () => {
  const downloads = await failDownloads();
  const folder = createTestFolder();
  const broken = join(folder, 'toxiproxy-server');
  writeFileSync(broken, '#!/bin/sh\nexit 1\n', { mode: 0o755 });
  const { exitCode, stderr } = await doctorIn(folder);
  expect(stderr).toContain(`PATH: cannot run ${broken}`);
  expect(downloads).toHaveLength(1);
  expect(exitCode).toBe(69);
});
