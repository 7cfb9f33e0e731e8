/** Tests how the scenarios of the suite `connection` are planned for a connection system. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { normalizeRequestedSystems } from '../../judge/candidates/real-systems.ts';
import { planRun } from './select.ts';

const HEARTBEAT = readFileSync(new URL('../../dev/testing/subjects/heartbeat.js', import.meta.url), 'utf8');

function plan(named: readonly string[], settings: string, moreExports = '') {
  const folder = createTestFolder();
  writeFileSync(join(folder, 'heartbeat.mjs'), `${HEARTBEAT}\n${moreExports}`);
  const systems = normalizeRequestedSystems({
    written: `./heartbeat.mjs:${settings}`,
    folder,
    where: 'test',
  });
  return planRun(undefined, { named, systems });
}

test('a scenario is skipped if it checks only an end that does not watch', async () => {
  const watchers = "export const watchers = ['server'];";
  const { scenarios, skipped } = await plan(['sleep', 'silent', 'reconnect'], 'timeout=1s', watchers);
  expect(scenarios.map(({ id }) => id)).toEqual(['silent', 'reconnect']);
  expect(skipped).toMatchObject([{ id: 'sleep', reason: expect.stringContaining('`watchers`') }]);
});
