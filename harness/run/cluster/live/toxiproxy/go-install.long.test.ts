/** Builds Toxiproxy with Go, which takes minutes without its build cache. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { execa } from 'execa';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { createTestFolder } from '../../../../dev/testing/projects.ts';
import { which } from '../../executables.ts';
import {
  buildToxiproxyWithGo,
  findCachedToxiproxy,
  provisionToxiproxy,
  readToxiproxyVersion,
  TOXIPROXY_VERSION,
  toxiproxyCacheFolder,
} from './install.ts';

const silent = (): void => undefined;
const hasGo = (await which('go')) !== undefined;

const goCache = hasGo ? (await execa('go', ['env', 'GOCACHE'])).stdout : '';

beforeEach(() => {
  vi.stubEnv('XDG_CACHE_HOME', createTestFolder());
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
      buildToxiproxyWithGo((line) => lines.push(line)),
      buildToxiproxyWithGo((line) => lines.push(line)),
    ]);
    expect(new Set(both.map(({ path }) => path)).size).toBe(1);
    expect(await readToxiproxyVersion(both[0]!.path)).toBe(TOXIPROXY_VERSION);
    expect(lines).toEqual([expect.stringContaining('go install'), expect.stringContaining('go install')]);
    expect(readdirSync(toxiproxyCacheFolder()).filter((name) => name.startsWith('making-'))).toEqual([]);

    // The next run finds the binary in the cache.
    vi.stubEnv('PATH', createTestFolder());
    expect((await provisionToxiproxy(silent)).origin).toMatch(/^cache: .*\(go install .*@v2\.12\.0\)$/);
    for (const path of new Set(both.map((installed) => installed.path))) {
      writeFileSync(path, Buffer.concat([readFileSync(path), Buffer.from('x')]));
    }
    await expect(findCachedToxiproxy()).rejects.toThrow('has changed since it was installed');
  },
);

test.skipIf(!hasGo)('an interrupted installation leaves no files', async () => {
  const interrupt = new AbortController();
  await expect(buildToxiproxyWithGo(() => interrupt.abort(), interrupt.signal)).rejects.toThrow();
  expect(readdirSync(toxiproxyCacheFolder())).toEqual([]);
  // No other installation method is tried.
  vi.stubEnv('PATH', createTestFolder());
  await expect(provisionToxiproxy(silent, interrupt.signal)).rejects.toThrow(/aborted/);
});
