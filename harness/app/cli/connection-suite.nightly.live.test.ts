/** Runs the suite `connection` against a healthy heartbeat, and single scenarios against planted bugs. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import {
  countPlannedScenarios,
  JSON_REPORTER_ONLY_FLAGS,
  readLatestResult,
  spawnFlatline,
} from '../../dev/testing/cli.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';

/** A long timeout, so that the trials stay valid while other tests run. */
const SETTINGS = 'interval=500ms,timeout=2s';

const SCENARIO_BY_BUG = {
  neverChecks: 'silent',
  sendingPostpones: 'silent-sending',
  onlyPongsCount: 'slow-upload',
  usesWallClock: 'clock-back',
  neverReconnects: 'reconnect',
  checksOnce: 'reconnect',
  sharesLastHeard: 'frozen',
};

test('a healthy heartbeat passes every scenario, and each bug fails its own', async () => {
  const cwd = createTestFolder();
  const source = readFileSync(new URL('../../dev/testing/subjects/heartbeat.js', import.meta.url), 'utf8');
  writeFileSync(join(cwd, 'heartbeat.mjs'), source);
  writeFileSync(join(cwd, 'two-clients.mjs'), `${source}\nexport const clients = 2;`);
  const projects = [
    { name: 'healthy', system: `./heartbeat.mjs:${SETTINGS}`, suite: 'connection' },
    { name: 'healthy-pair', system: `./two-clients.mjs:${SETTINGS}`, scenarios: ['frozen'] },
    ...Object.entries(SCENARIO_BY_BUG).map(([bug, scenario]) => ({
      name: bug.toLowerCase(),
      system: `./${bug === 'sharesLastHeard' ? 'two-clients' : 'heartbeat'}.mjs:${SETTINGS},${bug}=true`,
      scenarios: [scenario],
    })),
  ];
  writeFileSync(join(cwd, 'suite.config.mjs'), `export default ${JSON.stringify({ projects })};`);

  const flags = ['--config', 'suite.config.mjs', '--out', 'out', ...JSON_REPORTER_ONLY_FLAGS];
  // `live-aims.nightly.live.test.ts` has the scenarios that aim their faults.
  const args = ['run', '--grep-invert', 'steps$', ...flags];
  const { exitCode, stderr } = await spawnFlatline(args, { cwd });

  expect(exitCode, stderr).toBe(1);
  const { scenarios } = readLatestResult(cwd);
  const healthy = scenarios.filter(({ project }) => project === 'healthy');
  const planned = await countPlannedScenarios([...args, '--project', 'healthy'], cwd);
  expect(healthy.map(({ state }) => state)).toEqual(Array(planned).fill('complete'));
  const failed = scenarios.filter(({ checks }) =>
    checks.some(({ level, verdict }) => level === 'fail' && verdict === 'fail'),
  );
  expect(failed.map(({ project, name }) => [project, name])).toEqual(
    Object.entries(SCENARIO_BY_BUG).map(([bug, scenario]) => [bug.toLowerCase(), scenario]),
  );
});
