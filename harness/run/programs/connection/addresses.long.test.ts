/** Tests programs with hard-coded addresses in virtual time. */

import { expect, test } from 'vitest';
import {
  createAddressProject,
  defineAddressTest,
  PATIENT_SETTINGS_SOURCE,
} from '../../../dev/testing/across-tiers/addresses.ts';
import { flatline, JSON_REPORTER_ONLY_FLAGS, readLatestResult } from '../../../dev/testing/cli.ts';
import { createTestFolder, writeTestFiles } from '../../../dev/testing/projects.ts';

defineAddressTest('simulated');

test('a connection for each request passes on a slow link, and a broken end fails', async () => {
  const system = './http.mjs:interval=3s,timeout=7s';
  const cwd = createAddressProject([
    {
      name: 'healthy',
      system: `${system},expiry=10000,patience=7000`,
      scenarios: ['reconnect'],
    },
    { name: 'hasty-worker', system: `${system},expiry=10000,patience=2000`, scenarios: ['reconnect'] },
    { name: 'lax-registry', system: `${system},expiry=900000,patience=7000`, scenarios: ['silent'] },
  ]);
  const flags = ['--simulate', '--out', 'out', ...JSON_REPORTER_ONLY_FLAGS];
  const { exitCode, stderr } = await flatline(['run', ...flags], { cwd });
  expect(exitCode, stderr).toBe(1);
  const failed = readLatestResult(cwd).scenarios.filter(({ checks }) =>
    checks.some(({ verdict }) => verdict !== 'pass'),
  );
  expect(failed.map(({ project }) => project)).toEqual(['hasty-worker', 'lax-registry']);
});

test('a client that connects while it is imported gets an error', async () => {
  const cwd = createTestFolder();
  writeTestFiles(cwd, {
    'eager.mjs': `import { createServer } from 'node:net';
      const stub = createServer().listen(0);
      new WebSocket('ws://localhost:' + stub.address().port);
      ${PATIENT_SETTINGS_SOURCE}
      export const server = () => {};
      export function client() {}`,
  });
  const { exitCode, stderr } = await flatline(['run', 'silent', '--system', './eager.mjs', '--simulate'], {
    cwd,
  });
  expect(stderr).toContain('its client connects while it is imported');
  expect(exitCode).toBe(64);
});
