import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { flatline, JSON_REPORTER_ONLY_FLAGS, readLatestResult } from '../../dev/testing/cli.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';

/** The hashes of `phases` that flatline 0.4.0 stores for an interval and a timeout of 500 ms. */
const RELEASED_HASHES = {
  silent: '93df1b0df6b3',
  'silent-sending': '93df1b0df6b3',
  'silent-receiving': '93df1b0df6b3',
  sleep: '278df01b4785',
  reconnect: 'c50c27372f3d',
  'clock-back': 'ffe34afa9eab',
};

test('a changed built-in scenario keeps its hash, and a user’s copy of it has its own', async () => {
  const cwd = createTestFolder();
  copyFileSync(new URL('../../dev/testing/subjects/heartbeat.js', import.meta.url), join(cwd, 'it.mjs'));
  copyFileSync(new URL('../../../scenarios/silent.yaml', import.meta.url), join(cwd, 'silent.yaml'));
  const readHashes = async (scenarios) => {
    const flags = [
      '--system',
      './it.mjs',
      '--simulate',
      '--trials',
      '1',
      '--out',
      'out',
      ...JSON_REPORTER_ONLY_FLAGS,
    ];
    await flatline(['run', ...scenarios, ...flags], { cwd });
    return Object.fromEntries(
      readLatestResult(cwd).scenarios.map(({ name, content }) => [name, content.phases]),
    );
  };
  expect(await readHashes(Object.keys(RELEASED_HASHES))).toEqual(RELEASED_HASHES);
  const own = await readHashes(['./silent.yaml']);
  expect(own.silent).toMatch(/^[0-9a-f]{12}$/);
  expect(own.silent).not.toBe(RELEASED_HASHES.silent);
});
