import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createTestFolder } from '../../../dev/testing/projects.ts';
import { createUniqueDirectory, reserveOutageDirectory } from './directory.ts';

test('measurements of the same second get directories of their own', () => {
  const path = join(createTestFolder(), 'outage', '080000');
  expect([1, 2, 3].map(() => createUniqueDirectory(path))).toEqual([path, `${path}-2`, `${path}-3`]);
});

test('a directory is reserved until it is released', () => {
  const folder = createTestFolder();
  const release = reserveOutageDirectory(folder);
  expect(() => reserveOutageDirectory(folder)).toThrow(expect.objectContaining({ code: 'file-exists' }));
  release();
  reserveOutageDirectory(folder)();
  expect(readdirSync(folder)).toEqual(['outage.running']);
});

test.each(['', 'below'])('a file in place of the directory is an error: %j', (below) => {
  const file = join(createTestFolder(), 'file');
  writeFileSync(file, '');
  expect(() => reserveOutageDirectory(join(file, below))).toThrow(
    expect.objectContaining({ code: 'write-failed' }),
  );
});
