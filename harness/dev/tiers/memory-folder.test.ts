import { readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, test } from 'vitest';
import { createTestFolder } from '../testing/projects.ts';
import { createScratchFolder } from './memory-folder.ts';

test('creates an empty directory where there is room', () => {
  const parent = createTestFolder();
  const folder = createScratchFolder(parent, 1);
  expect([readdirSync(parent), readdirSync(folder)]).toEqual([[basename(folder)], []]);
});

test('creates nothing in a parent that is too small or missing', () => {
  const parent = createTestFolder();
  expect(createScratchFolder(parent, Infinity)).toBeUndefined();
  expect(createScratchFolder(join(parent, 'missing'), 1)).toBeUndefined();
  expect(readdirSync(parent)).toEqual([]);
});
