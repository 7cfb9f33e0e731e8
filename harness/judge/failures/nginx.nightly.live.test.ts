/** The diagnosis of an idle timeout, behind a real nginx on loopback. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import type { Ms } from '../../base/model/cluster.ts';
import type { Result } from '../../base/result.ts';
import { packageRoot } from '../../base/util/host.ts';
import { JSON_REPORTER_ONLY_FLAGS, readLatestResult, spawnFlatline } from '../../dev/testing/cli.ts';
import { createTestFolder, writeTestFiles } from '../../dev/testing/projects.ts';

const lacksNginx = spawnSync('nginx', ['-v']).status !== 0;

function readSubject(name: string): string {
  return readFileSync(new URL(`../../dev/testing/subjects/${name}`, import.meta.url), 'utf8');
}

async function runIdle(readTimeout: Ms): Promise<{ exitCode: number; result: Result }> {
  const cwd = createTestFolder();
  writeTestFiles(cwd, {
    'package.json': { type: 'module' },
    'behind-nginx.js': readSubject('behind-nginx.js'),
    'behind-nginx-server.js': readSubject('behind-nginx-server.js'),
  });
  mkdirSync(join(cwd, 'node_modules'), { recursive: true });
  symlinkSync(join(packageRoot(), 'node_modules', 'ws'), join(cwd, 'node_modules', 'ws'));
  const system = `./behind-nginx.js:readTimeout=${readTimeout}`;
  const args = ['run', 'idle', '--system', system, '--out', 'out', ...JSON_REPORTER_ONLY_FLAGS];
  const { exitCode } = await spawnFlatline(args, { cwd });
  return { exitCode, result: readLatestResult(cwd) };
}

describe.skipIf(lacksNginx)('heartbeats every 5 s behind nginx', () => {
  test('fail with a cause if proxy_read_timeout is shorter', async () => {
    const { exitCode, result } = await runIdle(3000);
    expect(exitCode).toBe(1);
    expect(result.failures).toMatchObject([{ end: 'server', diagnosis: { rule: 'idle-close' } }]);
    const [{ headline, location, diagnosis }] = result.failures;
    expect(headline).not.toContain('client');
    expect(location).toBeUndefined();
    expect(diagnosis.cause).toMatch(/after [\d.]+ s of silence; heartbeats come every 5 s/);
  });

  test('pass if it is longer', async () => {
    expect((await runIdle(10_000)).exitCode).toBe(0);
  });
});
