/** What a program declares as its policy is no failure, and what remains is still judged. */
import { describe, expect, test } from 'vitest';
import {
  LAZY_WITH_MAX_AGE,
  listPolicyFailures,
  ON_DEMAND,
  POLICIES_SOURCE,
} from '../../dev/testing/across-tiers/policies.ts';
import { flatline } from '../../dev/testing/cli.ts';
import { createTestFolder, writeTestFiles } from '../../dev/testing/projects.ts';

const simulate = (scenarios, ...rest) => listPolicyFailures([...scenarios, '--simulate'], ...rest);

describe('a maximum age', () => {
  test('fails with the offer to declare it', async () => {
    expect(await simulate(['./long-calm.yaml'], 'maxAge=100000,isPlanned=false')).toEqual([
      'fail long-calm age-limit',
    ]);
  });

  test('passes thresholds, expectations and a search if it is planned', async () => {
    // The client is away nearly half of the time.
    const scenarios = ['./long-calm.yaml', 'server-restart', 'many-clients', 'chaos'];
    expect(await simulate(scenarios, 'maxAge=7000,retryDelay=5000')).toEqual([]);
  });

  test.each([
    ['./long-calm.yaml', 'fail long-calm no-further-attempt'],
    ['./prompt.yaml', 'fail prompt undefined'],
    ['./short-calm.yaml', 'unjudged short-calm'],
  ])('is no excuse in %s if the client stays away', async (scenario, expected) => {
    expect(await simulate([scenario], 'maxAge=7000,ignoresGoodbye=true')).toContain(expected);
  });

  test('is not judged in the time that the recovery limit adds', async () => {
    expect(await simulate(['reconnect', 'chaos'], 'maxAge=200000,isPlanned=false')).toEqual([]);
  });
});

test('a planned close and a connection on demand pass', async () => {
  expect(await simulate(['./calm.yaml', './reset.yaml'], LAZY_WITH_MAX_AGE, ON_DEMAND)).toEqual([]);
});

test('a client that connects on demand needs its declaration, and is left alone after close()', async () => {
  expect(await simulate(['./reset.yaml'], 'isLazy=true')).toEqual(['fail reset no-further-attempt']);
  expect(await simulate(['server-restart', 'client-close'], 'isLazy=true', ON_DEMAND)).toEqual([]);
});

test.each([
  ['reconnect', 60_000, undefined, ['warn reconnect backoff-too-long']],
  ['reconnect', 60_000, '90s', []],
  ['server-restart', 400_000, undefined, ['fail server-restart backoff-too-long']],
  ['long-outage', 400_000, '7m', []],
  ['server-restart', 12_000, '3s', ['fail server-restart backoff-too-long']],
  ['./reset.yaml', 60_000, '90s', ['fail reset backoff-too-long']],
])(
  '%s with a retry after %i ms and the recovery limit %s gives %j',
  async (scenario, delay, limit, expected) => {
    const exports = limit ? `export const recoveryLimit = '${limit}';` : '';
    expect(await simulate([scenario], `retryDelay=${delay}`, exports)).toEqual(expected);
  },
);

test('compare gives the traffic no verdict if the recovery limit has changed', async () => {
  const cwd = createTestFolder();
  for (const limit of ['15s', '5m']) {
    writeTestFiles(cwd, { 'it.mjs': `${POLICIES_SOURCE}export const recoveryLimit = '${limit}';` });
    await flatline(['run', 'server-restart', '--system', './it.mjs', '--simulate', '--name', limit], { cwd });
  }
  const { exitCode, stdout } = await flatline(['compare', '.flatline/runs/15s', '.flatline/runs/5m'], {
    cwd,
  });
  expect(stdout.replace(/\s+/g, ' ')).toContain('the sides differ in their recovery limit');
  expect([exitCode, stdout]).toEqual([1, expect.stringContaining('0 worse')]);
});
