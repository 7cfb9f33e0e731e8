/** Tests the CLI as a process: which modules it loads, what it caches, and how it handles closed pipes. */
import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { LOG_MODULES_NODE_OPTION, parseLoadedPackages, spawnFlatline } from '../../dev/testing/cli.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { SAMPLE_RUN_RESULT } from '../../dev/testing/results.ts';

test('--help loads no package except Commander, so that it is fast', async () => {
  const { exitCode, stderr } = await spawnFlatline(['--help'], {
    env: { NODE_OPTIONS: LOG_MODULES_NODE_OPTION },
  });
  expect(exitCode).toBe(0);
  expect(parseLoadedPackages(stderr)).toEqual(['@commander-js/extra-typings', 'commander']);
});

test.each([
  ['run', ['fastest-levenshtein', 'zod']],
  ['report', ['fastest-levenshtein', 'zod']],
  ['compare', ['fastest-levenshtein', 'zod']],
  ['doctor', []],
])('%s --help does not load what only a run needs', async (name, others) => {
  const { exitCode, stderr } = await spawnFlatline([name, '--help'], {
    env: { NODE_OPTIONS: LOG_MODULES_NODE_OPTION },
  });
  expect(exitCode).toBe(0);
  expect(parseLoadedPackages(stderr)).toEqual(['@commander-js/extra-typings', 'commander', ...others]);
});

test('a run on one machine loads no client of Redis', async () => {
  const args = ['run', 'crash', '-d', 'phi', '--simulate', '1m'];
  const { exitCode, stderr } = await spawnFlatline(args, {
    cwd: createTestFolder(),
    env: { NODE_OPTIONS: LOG_MODULES_NODE_OPTION },
  });
  expect(exitCode).toBe(0);
  const packages = parseLoadedPackages(stderr);
  expect(packages).toContain('zod');
  for (const client of ['bullmq', 'ioredis']) expect(packages).not.toContain(client);
});

test('keeps compiled code in the cache folder of the user, and leaves nothing in the working directory', async () => {
  const cwd = createTestFolder();
  const home = createTestFolder();
  for (const env of [{ XDG_CACHE_HOME: '', NODE_COMPILE_CACHE: '' }, { XDG_CACHE_HOME: join(home, 'xdg') }])
    await spawnFlatline(['--help'], { cwd, env: { HOME: home, NODE_COMPILE_CACHE: '', ...env } });
  expect(readdirSync(cwd)).toEqual([]);
  expect(existsSync(join(home, 'xdg', 'flatline-compiled'))).toBe(true);
});

test.each([['list'], ['validate', '--schema'], ['report', 'result.json', '--json']])(
  '%s succeeds if its reader leaves early',
  async (...args) => {
    const cwd = createTestFolder();
    writeFileSync(join(cwd, 'result.json'), JSON.stringify(SAMPLE_RUN_RESULT));
    const running = spawnFlatline(args, { cwd });
    running.stdout!.destroy();
    const { exitCode, stderr } = await running;
    expect(stderr).toBe('');
    expect(exitCode).toBe(0);
  },
);
