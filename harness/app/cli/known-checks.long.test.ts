/** A known failure accepts one check at one end, so that a new bug in the same scenario still fails. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { flatline, readLatestResult, SINGLE_JOB_FLAGS } from '../../dev/testing/cli.ts';
import { createTestFolder, writeTestFiles } from '../../dev/testing/projects.ts';

const HEALTHY = readFileSync(new URL('templates/heartbeat.mjs', import.meta.url), 'utf8');
const FLAGS = ['--simulate', '--out', 'out', '--reporter', 'terminal,json', ...SINGLE_JOB_FLAGS];
const neverGivesUp = (condition) =>
  HEALTHY.replace('if (isOverdue) socket', `if (isOverdue && !(${condition})) socket`);

async function simulate(source, args, cwd = createTestFolder()) {
  writeTestFiles(cwd, { 'it.mjs': source });
  const printed = await flatline(['run', ...args, '--system', './it.mjs', ...FLAGS], { cwd });
  return { ...printed, cwd, entries: /to accept +--known-failures "?([^\s"]+)/.exec(printed.stdout)?.[1] };
}

test('the entry of a check accepts one end, and the other end still fails', async () => {
  const { entries, exitCode } = await simulate(neverGivesUp('socket.server'), ['silent']);
  expect([exitCode, entries]).toEqual([1, 'server:deadline-without-effect:it.mjs']);
  const args = ['silent', '--known-failures', 'silent/detection/server'];
  expect((await simulate(neverGivesUp('socket.server'), args)).exitCode).toBe(0);

  const both = await simulate(neverGivesUp('true'), args);
  expect([both.exitCode, both.entries]).toEqual([1, 'client:deadline-without-effect:it.mjs']);
  expect(both.stdout).toContain('FAIL  silent: the client did not detect');
  expect(
    (await simulate(neverGivesUp('true'), ['silent', '--known-failures', 'silent/detection'])).exitCode,
  ).toBe(0);

  const fixed = await simulate(HEALTHY, args);
  expect(fixed.stdout).toContain('silent/detection/server passed: remove it from the known failures');
});

test('an accepted check leaves the other checks of its scenario in force', async () => {
  const givesUpForGood = HEALTHY.replace("socket.on('close', scheduleRetry);", '');
  const { entries } = await simulate(givesUpForGood, ['frozen']);
  expect(entries).toBe('client:no-further-attempt:it.mjs');
  const args = ['frozen', '--known-failures', 'frozen/recovery,frozen/false_positives@recovery'];
  expect((await simulate(givesUpForGood, args)).exitCode).toBe(0);
  const other = await simulate(neverGivesUp('socket.server'), args);
  expect([other.exitCode, other.entries]).toEqual([1, 'server:deadline-without-effect:it.mjs']);
});

test('a leak that is known at one end hides none at the other, also after a merge', async () => {
  const cwd = createTestFolder();
  const leaky = HEALTHY.replace('clearInterval(heartbeats);', '').replace('interval: 500', 'interval: 2000');
  const args = ['fifty-reconnects', '--known-failures', 'fifty-reconnects/no-leak/server'];
  await simulate(leaky, [...args, '--shard', '1/1'], cwd);
  const { exitCode } = await flatline(['merge', 'out/latest', '--out', 'out'], { cwd });
  expect(exitCode).toBe(1);
  expect(readLatestResult(cwd).scenarios[0].checks.find(({ name }) => name === 'no-leak')).toMatchObject({
    level: 'fail',
    knownEnd: 'server',
    ends: [{ end: 'client' }],
  });
});

test('a known failure at an early step hides no new one at a later step', async () => {
  const twoBugs = HEALTHY.replace('clearTimeout(retry);', 'retry?.unref();').replace(
    "socket.off('close', scheduleRetry).destroy();",
    `socket.off('close', scheduleRetry);
    if (socket.destroyed) setTimeout(() => {}, 5000);
    if (retry && socket.connecting) process.nextTick(() => { throw new Error('closed while connecting'); });
    clearTimeout(retry);
    socket.destroy();`,
  );
  // Of these trials, only the third takes a reconnect from its start.
  const { stdout } = await simulate(twoBugs, [
    'close-steps',
    '--trials',
    '3',
    '--known-failures',
    'clean-shutdown',
  ]);
  expect(stdout).toContain('no-crash: no end throws or exits (violated in 2 of 3');
  expect(stdout).not.toContain('remove it from the known failures');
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
