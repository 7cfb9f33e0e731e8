import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { flatline } from '../../harness/dev/testing/cli.ts';
import { createTestFolder } from '../../harness/dev/testing/projects.ts';

async function run(timeout, ...thresholds) {
  const flags = `run -d fixed:${timeout} --interval 10s --fault loss:2% --simulate --jobs 1 --reporter terminal,html`;
  const limits = ['false_positive_rate < 1/day', ...thresholds].flatMap((text) => ['--threshold', text]);
  const cwd = createTestFolder();
  const outcome = await flatline([...flags.split(' '), ...limits], { cwd });
  return { ...outcome, page: readFileSync(join(cwd, '.flatline/latest/report.html'), 'utf8') };
}

test('a failed rate names a timeout that passes, and its page shows a false positive', async () => {
  const failed = await run('25s');
  expect(failed.exitCode).toBe(1);
  const [, timeout] = /try +timeout=(\S+): 0.068/.exec(failed.stdout);
  expect(failed.page).toContain(`<code class="copy">timeout=${timeout}</code>`);
  // The run also has crashes, which say nothing about a rate.
  expect(failed.page).toMatch(/<p class="event".*? suspected n\d at .* for 5 s, although it was alive/);
  expect((await run(timeout)).exitCode).toBe(0);
});

test('it names none if a longer timeout could break another check', async () => {
  const { exitCode, stdout } = await run('25s', 'detection_time p(99) < 26s');
  expect(exitCode).toBe(1);
  expect(stdout).not.toContain('timeout=31');
});
