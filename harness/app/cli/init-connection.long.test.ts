/** Runs the simulated projects that `flatline init --connection` creates. */

import { expect, test } from 'vitest';
import { checkExampleProjects } from '../../dev/testing/across-tiers/init-connection.ts';

/** `connection-suite.long` runs the example in further scenarios, and the nightly tier in all. */
const SCENARIOS_PATTERN = '(idle|silent|late-heartbeats|reconnect-time|chaos)$';
/** The nightly tier runs the example with its own, fast heartbeat. */
const SLOW_HEARTBEAT = ['interval: 500,', 'interval: 5000,'];

test('the simulated projects pass, and miss a silent peer without the heartbeat', async () => {
  const flags = ['--project', 'heartbeat,own,search', '--grep', SCENARIOS_PATTERN];
  const { scenarios } = await checkExampleProjects(flags, [SLOW_HEARTBEAT]);
  expect([...new Set(scenarios.map(({ project }) => project))]).toEqual(['heartbeat', 'own', 'search']);
});
