import { expect, test } from 'vitest';
import { flatline, readLatestResult } from '../../dev/testing/cli.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';

test('the answer of virtual time stands if real processes cannot run', async () => {
  const cwd = createTestFolder();
  const { exitCode, stderr } = await flatline(
    ['run', '--suite', 'first-minute', '--trials', '2', '--no-config', '-o', 'out'],
    { cwd, env: { TOXIPROXY_BIN: '/nowhere/toxiproxy-server' } },
  );
  expect(exitCode).toBe(0);
  expect(stderr.match(/^could not repeat the scenarios live: .*$/gm)).toHaveLength(1);
  const { state, scenarios } = readLatestResult(cwd);
  expect(state).toBe('complete');
  expect(new Set(scenarios.map(({ cluster }) => cluster))).toEqual(new Set(['simulated']));
});
