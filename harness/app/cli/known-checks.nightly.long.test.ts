/** A known check hides no other check at a later step. */
import { expect, test } from 'vitest';
import { readLatestResult } from '../../dev/testing/cli.ts';
import { HEALTHY, simulate } from '../../dev/testing/known-checks.ts';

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
