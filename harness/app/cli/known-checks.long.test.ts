/** A known failure accepts one check at one end, so that a new bug in the same scenario still fails. */
import { expect, test } from 'vitest';
import { flatline, readLatestResult } from '../../dev/testing/cli.ts';
import { HEALTHY, neverGivesUp, simulate } from '../../dev/testing/known-checks.ts';
import { createTestFolder, writeTestFiles } from '../../dev/testing/projects.ts';

test('the entry of a check accepts one end, and the other end still fails', async () => {
  const { entries, exitCode } = await simulate(neverGivesUp('socket.server'), ['silent']);
  expect([exitCode, entries]).toEqual([
    1,
    'server:deadline-without-effect:it.mjs:missed-detection=silent/detection',
  ]);
  const args = ['silent', '--known-failures', 'silent/detection/server'];
  expect((await simulate(neverGivesUp('socket.server'), args)).exitCode).toBe(0);

  const both = await simulate(neverGivesUp('true'), args);
  expect([both.exitCode, both.entries]).toEqual([
    1,
    'client:deadline-without-effect:it.mjs:missed-detection=silent/detection',
  ]);
  expect(readLatestResult(both.cwd).scenarios[0].checks).toContainEqual(
    expect.objectContaining({
      verdict: 'fail',
      level: 'fail',
      ends: [expect.objectContaining({ end: 'client' })],
    }),
  );
  expect(
    (await simulate(neverGivesUp('true'), ['silent', '--known-failures', 'silent/detection'])).exitCode,
  ).toBe(0);

  const fixed = await simulate(HEALTHY, args);
  const [{ checks }] = readLatestResult(fixed.cwd).scenarios;
  expect(checks.flatMap(({ staleEntries = [] }) => staleEntries)).toContain('detection/server');
});

test.each([
  ['silent/detecton', 'silent has no check "detecton"'],
  ['silent/detection/broker', 'unknown end "broker"'],
  ['slient/detection', 'unknown scenario "slient"'],
])('%s is refused', async (entry, message) => {
  const { exitCode, stderr } = await simulate(HEALTHY, ['silent', '--known-failures', entry]);
  expect(exitCode).toBe(64);
  expect(stderr).toContain(message);
});

test('an entry may name a check that its scenario has in only one project', async () => {
  const cwd = createTestFolder();
  const project = { cluster: 'simulated', scenarios: ['crash'] };
  const projects = [
    { ...project, name: 'a', thresholds: { missed: '<= 0' } },
    { ...project, name: 'b' },
  ];
  writeTestFiles(cwd, { 'flatline.config.mjs': `export default ${JSON.stringify({ projects })};` });
  expect((await flatline(['run', '--list', '--known-failures', 'crash/missed'], { cwd })).exitCode).toBe(0);
});

test('an accepted check leaves the other checks of its scenario in force', async () => {
  const givesUpForGood = HEALTHY.replace("socket.on('close', scheduleRetry);", '');
  const { entries } = await simulate(givesUpForGood, ['frozen']);
  expect(entries).toBe(
    'client:no-further-attempt:it.mjs:no-recovery=frozen/false_positives@recovery+frozen/recovery',
  );
  const args = ['frozen', '--known-failures', 'frozen/recovery,frozen/false_positives@recovery'];
  expect((await simulate(givesUpForGood, args)).exitCode).toBe(0);
  const other = await simulate(neverGivesUp('socket.server'), args);
  expect([other.exitCode, other.entries]).toEqual([
    1,
    'server:deadline-without-effect:it.mjs:missed-detection=frozen/detection@frozen',
  ]);
});
