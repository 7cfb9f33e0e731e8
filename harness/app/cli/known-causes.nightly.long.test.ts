/** Known causes in further diagnoses, in searches and in merged shards. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { flatline } from '../../dev/testing/cli.ts';
import {
  HEALTHY,
  NEW_CRASH,
  neverGivesUp,
  OLD_CRASH,
  SCHEDULE_RETRY,
  simulate,
  simulateTwoCrashes,
} from '../../dev/testing/known-causes.ts';
import { createTestFolder, writeTestFiles } from '../../dev/testing/projects.ts';

test('an accepted cause hides no other one when shards are merged', async () => {
  const mergeShards = async (entries) => {
    const cwd = createTestFolder();
    for (const shard of ['1/2', '2/2']) await simulateTwoCrashes(entries, ['--shard', shard], cwd);
    const shards = readdirSync(join(cwd, 'out/runs')).map((id) => join('out/runs', id));
    return (await flatline(['merge', ...shards, '--out', 'out'], { cwd })).exitCode;
  };
  expect(await mergeShards(OLD_CRASH)).toBe(1);
  // Every trial crashes, which leaves the other checks untested.
  expect(await mergeShards(`${OLD_CRASH},${NEW_CRASH}`)).toBe(2);
});

test('each end has its own entry, and the flag can be repeated', async () => {
  const server = 'server:deadline-without-effect:it.mjs:missed-detection';
  const client = 'client:deadline-without-effect:it.mjs:missed-detection';
  const source = neverGivesUp('true');
  const { causes } = await simulate(source, ['silent', 'silent-sending']);
  expect(causes.split(',').sort()).toEqual([client, server]);
  const args = ['silent', 'silent-sending', '--known-failures', server];
  expect(await simulate(source, args)).toMatchObject({ exitCode: 1, causes: client });
  expect((await simulate(source, [...args, '--known-failures', client])).exitCode).toBe(0);
});

test('another diagnosis in an accepted check fails', async () => {
  const args = ['silent', '--known-failures', 'server:deadline-without-effect:it.mjs'];
  expect((await simulate(neverGivesUp('socket.server'), args)).exitCode).toBe(0);
  const waitsTooLong = HEALTHY.replace(
    '}, interval + timeout);',
    '}, socket.server ? 1e6 : interval + timeout);',
  );
  expect(await simulate(waitsTooLong, args)).toMatchObject({
    exitCode: 1,
    entries: 'server:timer-too-long:it.mjs:missed-detection=silent/detection',
  });
});

test('a client that never comes back needs one entry for its expectations and thresholds', async () => {
  const givesUpForGood = HEALTHY.replace("socket.on('close', scheduleRetry);", '');
  const scenarios = ['frozen', 'server-restart', 'reset-mid-ping'];
  const { entries, causes } = await simulate(givesUpForGood, scenarios);
  expect(causes).toBe('client:no-further-attempt:it.mjs:no-recovery');
  expect((await simulate(givesUpForGood, [...scenarios, '--known-failures', entries])).exitCode).toBe(0);
});

test('an interval that close() forgets is diagnosed, and one that keeps no process alive is not blamed', async () => {
  const withTimers = (code) => HEALTHY.replace('let retry;', `let retry; ${code}`);
  const harmless = 'setInterval(() => {}, 1000).unref();';
  const forgotten = await simulate(withTimers(`${harmless}\nsetInterval(() => {}, 2000);`), ['client-close']);
  expect(forgotten).toMatchObject({
    exitCode: 1,
    entries: 'client:timer-after-close:it.mjs:alive-after-close=client-close/clean-shutdown',
  });
  expect(forgotten.result.failures[0].diagnosis.evidence).toMatch(/repeats every 2 s\. It had no socket/);
  expect((await simulate(withTimers(harmless), ['client-close'])).exitCode).toBe(0);
  const waiting = await simulate(withTimers(`${harmless}\nsetTimeout(() => {}, 1e9);`), ['client-close']);
  expect(waiting.result.failures.map(({ diagnosis }) => diagnosis.evidence)).toEqual([
    expect.stringContaining('waits for 11.6 days'),
  ]);
});

test('an accepted cause at the first and the last step hides no other one in between', async () => {
  const crashesInClose = (whileConnecting) =>
    HEALTHY.replace(
      'clearTimeout(retry);',
      `clearTimeout(retry);
      const message = retry && socket.connecting && !socket.destroyed ? '${whileConnecting}' : 'the old crash';
      process.nextTick(() => { throw new Error(message); });`,
    );
  const args = ['close-steps', '--trials', '3', '--known-failures', OLD_CRASH];
  const accepted = await simulate(crashesInClose('the old crash'), args);
  expect(accepted.exitCode).toBe(0);
  expect(accepted.stdout).toContain('Not tested because of an accepted crash: close-steps');
  expect(await simulate(crashesInClose('a new crash'), args)).toMatchObject({
    exitCode: 1,
    causes: NEW_CRASH,
  });
});

test('a failure of idle does not absorb one that has another diagnosis', async () => {
  const source = HEALTHY.replace(
    "socket.on('close', scheduleRetry);",
    `const age = setTimeout(() => socket.destroy(), 12_000);
    socket.on('close', () => clearTimeout(age));
    socket.on('close', () => socket.errored?.code === 'ECONNREFUSED' || scheduleRetry());`,
  );
  const { result } = await simulate(source, ['idle', 'server-restart']);
  expect(result.failures.map(({ scenario, diagnosis }) => [scenario, diagnosis.rule])).toEqual([
    ['server-restart', 'no-further-attempt'],
    ['idle', 'input-ignored'],
  ]);
});

test('an accepted leak hides no other one in another file', async () => {
  const cwd = createTestFolder();
  writeTestFiles(cwd, { 'other.mjs': 'export const leak = () => setInterval(() => {}, 60_000);' });
  const source = `import { leak } from './other.mjs';\n${HEALTHY}`.replace(
    SCHEDULE_RETRY,
    `${SCHEDULE_RETRY} leak();\nsetInterval(() => {}, 60_000); setInterval(() => {}, 60_000);`,
  );
  const args = ['fifty-reconnects', '--known-failures', 'client:leaked-timer:it.mjs'];
  const { exitCode, entries, causes } = await simulate(source, args, cwd);
  expect([exitCode, causes]).toEqual([
    1,
    'client:leaked-timer:it.mjs:growing-timers,client:leaked-timer:other.mjs:growing-timers',
  ]);
  expect((await simulate(source, [...args, '--known-failures', entries], cwd)).exitCode).toBe(0);
});
