import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createTestFolder, writeTestFiles } from '../../../dev/testing/projects.ts';
import { resolveMapSource } from './map-sources.ts';

test.each([
  ['%5Bid%5D/page.ts', '[id]/page.ts'],
  ['[id]/page.ts', '[id]/page.ts'],
  ['a%20b.ts', 'a%20b.ts'],
  ['100%.ts', '100%.ts'],
])('the source %s is the file %s', (source, file) => {
  const folder = createTestFolder();
  writeTestFiles(folder, { '[id]/page.ts': '', 'a%20b.ts': '' });
  expect(resolveMapSource(folder, source)).toBe(join(folder, file));
});
