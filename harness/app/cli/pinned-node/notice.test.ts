import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createTestFolder, writeTestFiles } from '../../../dev/testing/projects.ts';
import { claimNodeNotice } from './notice.ts';

test('the notice is due once in each project, whatever its subdirectory', async () => {
  const cache = createTestFolder();
  writeTestFiles(cache, { 'a/package.json': '{}', 'b/package.json': '{}' });
  const due: boolean[] = [];
  for (const folder of ['a', 'a', 'a/src', 'b']) due.push(await claimNodeNotice(cache, join(cache, folder)));
  expect(due).toEqual([true, false, false, true]);
});

test('the notice stays due if it cannot be recorded', async () => {
  const missing = join(createTestFolder(), 'missing');
  expect([await claimNodeNotice(missing, missing), await claimNodeNotice(missing, missing)]).toEqual([
    true,
    true,
  ]);
});
