/** A known check hides no other check at a later step. */
import { expect, test } from 'vitest';
import { flatline, readLatestResult } from '../../dev/testing/cli.ts';
import { HEALTHY, simulate } from '../../dev/testing/known-checks.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';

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
  const { cwd, stdout } = await simulate(twoBugs, [
    'close-steps',
    '--trials',
    '3',
    '--known-failures',
    'clean-shutdown',
  ]);
  const [{ checks }] = readLatestResult(cwd).scenarios;
  expect(checks.find(({ name }) => name === 'no-crash')).toMatchObject({
    verdict: 'fail',
    level: 'fail',
    rule: { exercised: 3, held: 1 },
  });
  expect(stdout).not.toContain('remove it from the known failures');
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
