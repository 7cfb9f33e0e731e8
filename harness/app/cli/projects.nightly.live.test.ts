/** Tests a run that has both a live and a simulated project. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Result } from '../../base/result.ts';
import { spawnFlatline } from '../../dev/testing/cli.ts';
import {
  createTestFolder,
  SMALL_TEST_SCENARIO,
  writeTestConfigFile,
  writeTestFiles,
} from '../../dev/testing/projects.ts';

test('a project of each cluster makes one run and one result, in the order of the configuration', async () => {
  const cwd = createTestFolder();
  writeTestFiles(cwd, {
    'a.yaml': { ...SMALL_TEST_SCENARIO, detectors: [{ use: 'fixed', with: { timeout: '900ms' } }] },
  });
  const scenarios = ['a.yaml'];
  writeTestConfigFile(cwd, {
    projects: [
      { name: 'real', scenarios },
      { name: 'virtual', cluster: 'simulated', scenarios },
    ],
  });
  const { stdout, stderr, exitCode } = await spawnFlatline(['run', '--json'], { cwd });
  expect(exitCode, stderr).toBe(0);
  const { scenarios: both } = JSON.parse(stdout) as Result;
  expect(both.map(({ title, cluster, state }) => [title, cluster, state])).toEqual([
    ['real › a', 'live', 'complete'],
    ['virtual › a', 'simulated', 'complete'],
  ]);
  expect(both[0]!.engine.name).toMatch(/^toxiproxy/);
  // The simulated project runs first, because it finishes quickly.
  expect(stderr).toMatch(
    /simulated 6 s of 6 s[\s\S]*network: toxiproxy[\s\S]*✓ real › a: complete[\s\S]*scoring/,
  );
  expect(readdirSync(join(cwd, '.flatline', 'latest', 'traces')).sort()).toEqual([
    'real.a.fltrace',
    'virtual.a.fltrace',
  ]);
});
