import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { createTestFolder } from './projects.ts';
import { getSharedBuild } from './shared-builds.ts';

beforeEach(() => void vi.stubEnv('FLATLINE_TEST_BUILDS', createTestFolder()));
afterEach(() => void vi.unstubAllEnvs());

test('two callers get one build', async () => {
  let builds = 0;
  const build = async (folder) => writeFileSync(join(folder, 'number'), String(++builds));
  const folders = await Promise.all([getSharedBuild('site', build), getSharedBuild('site', build)]);
  expect(folders.map((folder) => readFileSync(join(folder, 'number'), 'utf8'))).toEqual(['1', '1']);
  expect(builds).toBe(1);
});

test('a failed build fails its later callers too', async () => {
  await expect(getSharedBuild('site', () => Promise.reject(new Error('no font')))).rejects.toThrow('no font');
  await expect(getSharedBuild('site', async () => undefined)).rejects.toThrow('no font');
});
