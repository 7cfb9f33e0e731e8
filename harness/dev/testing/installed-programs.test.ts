import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { installProgramsForTest } from './installed-programs.ts';
import { createTestFolder } from './projects.ts';

test('a missing package manager skips a test, and a failed installation fails it', async () => {
  const folder = createTestFolder();
  vi.stubEnv('PATH', folder);
  vi.stubEnv('XDG_CACHE_HOME', folder);
  onTestFinished(() => void vi.unstubAllEnvs());
  const required = [
    { title: 'Store', needed: { program: 'store', version: '1', conda: 'store', megabytes: 1 } },
  ];
  expect(await installProgramsForTest(required)).toEqual({ skipReason: expect.stringContaining('missing') });
  writeFileSync(join(folder, 'micromamba'), '#!/bin/sh\nexit 1\n', { mode: 0o755 });
  await expect(installProgramsForTest(required)).rejects.toMatchObject({ code: 'program-unavailable' });
});
