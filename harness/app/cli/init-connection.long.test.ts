/** Runs the simulated projects that `flatline init --connection` creates. */

import { expect, test } from 'vitest';
import { checkExampleProjects } from '../../dev/testing/across-tiers/init-connection.ts';
import { SINGLE_JOB_FLAGS } from '../../dev/testing/cli.ts';
import { findSuite } from '../../run/scenario/find.ts';

test('the simulated projects pass every scenario, and miss a silent peer without the heartbeat', async () => {
  const flags = ['heartbeat', 'own', 'search'].flatMap((name) => ['--project', name]);
  const { scenarios, skipped = [] } = await checkExampleProjects([...flags, ...SINGLE_JOB_FLAGS]);
  const suite = await findSuite('connection');
  const projects = Map.groupBy(scenarios, ({ project }) => project);
  expect([...projects].map(([name, { length }]) => [name, length])).toEqual([
    ['heartbeat', suite.scenarios.length - skipped.length],
    ['own', 1],
    ['search', 1],
  ]);
});
