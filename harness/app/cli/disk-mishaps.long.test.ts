/** Checks that a full or read-only disk, or a file in place of a directory, never looks like a bug in flatline. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { flatline } from '../../dev/testing/cli.ts';
import { defineDiskMishapTests, RUN } from '../../dev/testing/disk-mishaps.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';

describe.each([`${RUN} -o disk/out --name last`, 'trace generate --count 2000 -o disk/out.fltrace'])(
  '%s',
  defineDiskMishapTests,
);

test.each(['letter', 'merge', 'report', 'explain', 'tune', 'trace info'])(
  '%s rejects a file that it cannot use, and a path below a file',
  async (command) => {
    const cwd = createTestFolder();
    writeFileSync(join(cwd, 'file'), '');
    for (const path of ['file', 'file/below']) {
      const { exitCode, stderr } = await flatline([...command.split(' '), path], { cwd });
      expect(exitCode, stderr).toBe(64);
    }
  },
);
