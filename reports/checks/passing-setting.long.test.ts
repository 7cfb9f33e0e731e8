import { expect, test } from 'vitest';
import { flatline } from '../../harness/dev/testing/cli.ts';
import { createTestFolder } from '../../harness/dev/testing/projects.ts';

async function run(timeout, ...thresholds) {
  const flags = `run -d fixed:${timeout} --interval 10s --fault loss:2% --simulate --jobs 1 --reporter terminal`;
  const limits = ['false_positive_rate < 1/day', ...thresholds].flatMap((text) => ['--threshold', text]);
  return flatline([...flags.split(' '), ...limits], { cwd: createTestFolder() });
}

test('a failed rate names a timeout that passes', async () => {
  const failed = await run('25s');
  expect(failed.exitCode).toBe(1);
  const [, timeout] = /try +timeout=(\S+): 0.068/.exec(failed.stdout);
  expect((await run(timeout)).exitCode).toBe(0);
});

test('it names none if a longer timeout could break another check', async () => {
  const { exitCode, stdout } = await run('25s', 'detection_time p(99) < 26s');
  expect(exitCode).toBe(1);
  expect(stdout).not.toContain('timeout=31');
});
