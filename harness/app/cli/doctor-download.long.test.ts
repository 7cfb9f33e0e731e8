/** Tests `flatline doctor` on a machine that has no Toxiproxy and cannot download it. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { flatline } from '../../dev/testing/cli.ts';
import { startEnvironmentProxy } from '../../dev/testing/http-proxy.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';

/** Routes every download to a local proxy that answers 503. Returns the hosts that it was asked for. */
async function failDownloads(): Promise<string[]> {
  const hosts: string[] = [];
  const { server } = await startEnvironmentProxy((_, response) => response.writeHead(503).end());
  server.on('connect', (request, socket) => {
    hosts.push(request.url!);
    socket.end('HTTP/1.1 503 Service Unavailable\r\n\r\n');
  });
  return hosts;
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
  expect(downloads).toEqual(['github.com:443']);
  expect(stderr).toMatch(/\/download\/v2\.12\.0\/toxiproxy-server-\w+-\w+: /);
  expect(stderr).toMatch(/PATH: .*cache: .*download: https:\S+: .*Proxy response \(503\).*go install: /s);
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
