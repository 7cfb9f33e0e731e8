import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { hashFiles } from '../base/util/loading/uncompiled-files.ts';
import { createTestFolder } from '../dev/testing/projects.ts';
import { invalidateIfEdited } from './edited-files.ts';

test('a pass becomes invalid once a file of its subject has changed', () => {
  const file = join(createTestFolder(), 'mine.mjs');
  writeFileSync(file, 'export const timeout = 1;');
  const sources = new Map([['a', hashFiles([file])]]);
  const scores = { scenarios: [{ id: 'a', invalid: [], checks: [{ verdict: 'pass' }] }], pooled: [] };
  const judge = () => invalidateIfEdited(scores, sources).scenarios[0].checks[0].verdict;
  expect(judge()).toBe('pass');
  writeFileSync(file, 'export const timeout = 2;');
  expect(judge()).toBe('invalid');
});
