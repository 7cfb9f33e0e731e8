/** Runs the simulated projects that `flatline init --connection` creates. */

import { expect, test } from 'vitest';
import { checkExampleProjects } from '../../dev/testing/across-tiers/init-connection.ts';

/** The healthy subjects of `rules.long`, `connection-suite.long` and `stale-timers.long` pass these. */
const SLOW_SCENARIOS_PATTERN = '(day|-steps|-outage|fifty-reconnects|many-clients|after-recovery)$';
/** The nightly tier runs the example with its own, fast heartbeat. */
const SLOW_HEARTBEAT = ['interval: 500,', 'interval: 5000,'];

test('the simulated projects pass, and miss a silent peer without the heartbeat', async () => {
  const flags = ['--project', 'heartbeat,own,search', '--grep-invert', SLOW_SCENARIOS_PATTERN];
  const { scenarios } = await checkExampleProjects(flags, [SLOW_HEARTBEAT]);
  expect([...new Set(scenarios.map(({ project }) => project))]).toEqual(['heartbeat', 'own', 'search']);
});
