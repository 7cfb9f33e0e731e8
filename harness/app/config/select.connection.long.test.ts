/** Tests how the scenarios of the suite `connection` are planned for a connection system. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { normalizeRequestedSystems } from '../../candidates/programs/real-systems.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { findUndecidableChecks } from '../../judge/scoring/checks/sample-size.ts';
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

test('an hourly heartbeat skips only the scenarios that it makes too long', async () => {
  const { scenarios, skipped } = await plan(
    ['idle', 'client-stall', 'handshake-steps', 'jitter'],
    'interval=1h,timeout=1h',
  );
  expect(scenarios.map(({ id }) => id)).toEqual(['idle']);
  expect(skipped.map(({ reason }) => /24h|TCP/.exec(reason)[0])).toEqual(['24h', '24h', 'TCP']);
});

test('each configuration of a sweep gets faults and deadlines that follow its own settings', async () => {
  const { scenarios } = await plan(['jitter', 'silent'], 'interval=1s,timeout=1s|4s');
  const [jitter, silent] = scenarios;
  expect([0, 1].map(jitter!.planOf)).toMatchObject([
    { end: 6100, faultEvents: [{ effect: { impairment: { delay: 125 } } }] },
    { end: 15_100, faultEvents: [{ effect: { impairment: { delay: 500 } } }] },
  ]);
  expect(scenarios.flatMap(findUndecidableChecks)).toEqual([]);
  expect(jitter!.checks.thresholds).toHaveLength(1);
  expect(silent!.checks.expectations.filter(({ level, rule }) => level === 'warn' && !rule)).toMatchObject([
    { configuration: expect.stringContaining('timeout=1s'), from: 4250, until: 11_250 },
    { configuration: expect.stringContaining('timeout=4s'), from: 8750, until: 26_250 },
  ]);
});
