/** Tests the rules for connection systems on whole programs in virtual time. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import {
  definePlantedDefectTests,
  listSimulatedDefects,
} from '../../../../dev/testing/across-tiers/connection-rules.ts';
import { flatline, readLatestResult } from '../../../../dev/testing/cli.ts';
import { BEATS, HEALTHY_SOURCE, ON_CLOSE } from '../../../../dev/testing/planted-defects.ts';
import { createTestFolder } from '../../../../dev/testing/projects.ts';

const SIMULATE = ['--simulate', '--out', 'out', '--reporter', 'terminal,json'];

definePlantedDefectTests('simulated', listSimulatedDefects('long'));

/** Returns the level and the scenario of each failure of the latest run. */
function listFailures(cwd) {
  return [...new Set(readLatestResult(cwd).failures.map(({ level, scenario }) => `${level} ${scenario}`))];
}

function listVerdicts(cwd, scenario) {
  const { checks } = readLatestResult(cwd).scenarios.find(({ name }) => name === scenario);
  return [...new Set(checks.map(({ verdict }) => verdict))];
}

test('a crash shows its stack, lets the other scenarios run, and can be accepted by its rule', async () => {
  const cwd = createTestFolder();
  const thrower = "socket.on('error', () => { throw new Error('password=hunter22 is wrong'); });";
  writeFileSync(join(cwd, 'thrower.mjs'), HEALTHY_SOURCE.replace(ON_CLOSE, `${ON_CLOSE}\n${thrower}`));
  const args = ['run', 'reset-mid-ping', 'idle', '--system', './thrower.mjs', ...SIMULATE];

  const { exitCode, stdout } = await flatline([...args, '--verbose'], { cwd });
  expect(exitCode).toBe(1);
  expect(listFailures(cwd)).toEqual(['fail reset-mid-ping']);
  expect(listVerdicts(cwd, 'idle')).toEqual(['pass']);
  expect(stdout).toMatch(/stack +at .*\(thrower\.mjs:\d+:\d+\)/);
  expect(stdout).toContain('--known-failures client:crash:thrower.mjs:password-is-wrong');
  expect(stdout).not.toContain('hunter22');

  const accepted = await flatline([...args, '--known-failures', 'no-crash'], { cwd });
  // The crash leaves the other checks of its trial untested.
  expect(accepted.exitCode).toBe(2);
  expect(
    readLatestResult(cwd)
      .scenarios.flatMap(({ checks }) => checks)
      .some(({ known }) => known),
  ).toBe(true);
  expect((await flatline([...args, '--known-failures', 'no-leak'], { cwd })).exitCode).toBe(1);
});

test('an Express app that server() returns is not taken for its close()', async () => {
  const cwd = createTestFolder();
  const app =
    'return Object.assign((request) => request.url, { listen() {} });\n  return () => {\n    listener';
  writeFileSync(join(cwd, 'app.mjs'), HEALTHY_SOURCE.replace('return () => {\n    listener', app));
  const { exitCode } = await flatline(
    ['run', 'server-close', 'client-close', '--system', './app.mjs', ...SIMULATE],
    { cwd },
  );
  expect(exitCode).toBe(0);
  expect(readLatestResult(cwd).skipped).toMatchObject([
    { name: 'server-close', reason: expect.stringContaining('returns no function') },
  ]);
});

test('a healthy sender passes the day', async () => {
  const cwd = createTestFolder();
  writeFileSync(join(cwd, 'healthy.mjs'), HEALTHY_SOURCE);
  const args = ['run', 'day', '--system', './healthy.mjs:interval=60s', ...SIMULATE];
  expect((await flatline(args, { cwd })).exitCode).toBe(0);
  expect(listVerdicts(cwd, 'day')).toEqual(['pass']);
});

test('a sender that stops after an hour fails the day', async () => {
  const cwd = createTestFolder();
  writeFileSync(
    join(cwd, 'tired.mjs'),
    HEALTHY_SOURCE.replace(BEATS, `${BEATS}\nsetTimeout(clearInterval, 3_600_000, heartbeats);`),
  );
  const args = ['run', 'day', '--system', './tired.mjs:interval=60s', ...SIMULATE];
  const { exitCode } = await flatline(args, { cwd });
  expect(exitCode).toBe(1);
  expect(readLatestResult(cwd).failures[0].headline).toMatch(
    /the \w+ dropped a healthy connection at 3\d{3}\./,
  );
});

test('a warning in idle leaves the passes of the other scenarios standing', async () => {
  const cwd = createTestFolder();
  writeFileSync(
    join(cwd, 'chatty.mjs'),
    HEALTHY_SOURCE.replace(BEATS, BEATS.replace('interval)', 'interval / 25)')),
  );
  const { exitCode } = await flatline(['run', 'idle', 'silent', '--system', './chatty.mjs', ...SIMULATE], {
    cwd,
  });
  expect(exitCode).toBe(0);
  expect(listFailures(cwd)).toEqual(['warn idle']);
  expect(listVerdicts(cwd, 'silent')).toEqual(['pass']);
});
