import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { createNewFiles, ensureFolder } from './files.ts';

test('ensureFolder creates all parents, and accepts an existing folder', () => {
  const folder = join(createTestFolder(), 'a', 'b', 'c');
  ensureFolder(folder);
  ensureFolder(folder);
  expect(existsSync(folder)).toBe(true);
});

test.skipIf(!existsSync('/proc/self'))('ensureFolder throws in /proc', () => {
  expect(() => ensureFolder('/proc/nope/runs')).toThrow(/ENOENT|EACCES|EPERM/);
});

test('createNewFiles creates all files or none, and overwrites nothing', () => {
  const folder = createTestFolder();
  writeFileSync(join(folder, 'b'), 'mine');
  expect(() => createNewFiles(folder, { a: 'x', b: 'y' })).toThrow(
    expect.objectContaining({ code: 'file-exists', where: join(folder, 'b') }),
  );
  expect(readFileSync(join(folder, 'b'), 'utf8')).toBe('mine');
  // The path b is a file, so b/e cannot be created.
  expect(() => createNewFiles(folder, { 'c/d': 'x', 'b/e': 'y' })).toThrow(
    expect.objectContaining({ code: 'write-failed', where: join(folder, 'b/e') }),
  );
  expect(existsSync(join(folder, 'a')) || existsSync(join(folder, 'c/d'))).toBe(false);
  mkdirSync(join(folder, 'f'));
  createNewFiles(folder, { 'f/g/h': 'x' });
  expect(readFileSync(join(folder, 'f/g/h'), 'utf8')).toBe('x');
});
