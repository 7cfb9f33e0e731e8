import { chmodSync, existsSync, readFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { expect, test } from 'vitest';
import { flatline } from '../../dev/testing/cli.ts';
import { createTestFolder, writeTestFiles } from '../../dev/testing/projects.ts';

const RUN = ['run', 'crash', '--simulate', '1m', '-d', 'fixed', '--reporter', 'terminal'];

/** Creates a directory with a fake browser command, which writes its argument to the file `opened`. */
function folderWithBrowser(): { cwd: string; PATH: string; opened: string } {
  const cwd = createTestFolder();
  const opened = join(cwd, 'opened');
  for (const name of ['xdg-open', 'open']) {
    writeTestFiles(cwd, { [name]: `#!/bin/sh\necho "$1" > "${opened}"\n` });
    chmodSync(join(cwd, name), 0o755);
  }
  return { cwd, PATH: `${cwd}${delimiter}${process.env['PATH']}`, opened };
}

test.skipIf(process.platform === 'win32')('--open shows the HTML report, but not in CI', async () => {
  const { cwd, PATH, opened } = folderWithBrowser();
  const inCi = await flatline([...RUN, '--open'], { cwd, env: { PATH, CI: 'true' } });
  expect(inCi.exitCode).toBe(0);
  const { exitCode, stderr } = await flatline([...RUN, '--open'], { cwd, env: { PATH } });
  expect(exitCode).toBe(0);
  const [, report] = /^report: (.*)$/.exec(stderr.split('\n').at(-1)!)!;
  await expect.poll(() => existsSync(opened) && readFileSync(opened, 'utf8')).toBe(`${join(cwd, report!)}\n`);
});

test('a machine without a browser is no error', async () => {
  const cwd = createTestFolder();
  const { exitCode, stderr } = await flatline([...RUN, '--open'], { cwd, env: { PATH: cwd } });
  expect(exitCode).toBe(0);
  expect(stderr).toMatch(/^report: .*report\.html$/m);
});
