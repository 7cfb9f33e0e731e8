import { expect, test } from 'vitest';
import { flatline } from '../../dev/testing/cli.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';

test.each([
  [['--break', 'x'], 'missing-value'],
  [['--break', 'x', '--write', './write.sh {n}'], 'invalid-value'],
  [['--break', 'x', '--write', 'redis://db', '--log', 'tail -f x'], 'missing-value'],
  [['--break', 'x', '--write', 'redis://db', '--threshold', 'soon'], 'invalid-value'],
  [['--break', 'x', '--write', 'POST http://127.0.0.1:1/{n}', '--max-lost', '0'], 'missing-value'],
  [['--break', 'x', '--client', 'cat', '--max-lost', '0'], 'missing-value'],
])('refuses %j before anything runs', async (args, code) => {
  const { exitCode, stderr } = await flatline(['outage', ...args], { cwd: createTestFolder() });
  expect(stderr).toContain(`[${code}]`);
  expect(exitCode).toBe(64);
});
