import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { flatline } from '../../../harness/dev/testing/cli.ts';
import { createTestFolder } from '../../../harness/dev/testing/projects.ts';

test('each warning has a command that explains its own suspicion', async () => {
  const cwd = createTestFolder();
  await flatline('run ci-hiccups -d fixed:1.1s phi --interval 1s --simulate'.split(' '), { cwd });
  const page = readFileSync(join(cwd, '.flatline/latest/report.html'), 'utf8');
  const [section] = /<section class="checks".*?<\/section>/s.exec(page)!;
  const events = [...section.matchAll(/flatline explain .*?--peer (\w+) --at ([\d.]+)s/g)];
  // After a warm-up of 10 s, n1 loses a heartbeat in the first phase of 10 s, and n2 pauses in the second.
  expect(events.map(([, peer, at]) => [peer, Math.floor(Number(at) / 10)])).toEqual([
    ['n1', 1],
    ['n1', 1],
    ['n2', 2],
    ['n2', 2],
  ]);
  expect(section).toMatch(/\(built-in ci-hiccups\.yaml:\d+:\d+\)/);
});
