import { expect, test } from 'vitest';
import { flatline } from '../../../dev/testing/cli.ts';
import { createTestFolder } from '../../../dev/testing/projects.ts';

test.each([
  ['no interval', [], /--interval 1s/],
  ['an interval that the system cannot use', ['--system', 'etcd', '--interval', '1s'], /--interval 100ms/],
  ['an unknown system', ['--system', 'etcdd'], /did you mean/],
])('says before the recording starts that there is %s', async (_, flags, fix) => {
  const { exitCode, stderr } = await flatline(['trace', 'record', '-o', 'a.fltrace', ...flags], {
    cwd: createTestFolder(),
  });
  expect(stderr).toMatch(fix);
  expect(exitCode).toBe(64);
});
