import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { DiskBackedRecordList, ScratchFile } from './scratch.ts';

test('a list returns its records in order, also those that went to disk', async () => {
  using scratch = new ScratchFile(join(createTestFolder(), 'scratch'));
  const list = new DiskBackedRecordList(scratch);
  const records = Array.from({ length: 25 }, (_, i) => `${'ü'.repeat(100_001)}${i}`);
  for (const record of records) list.push(record);
  const read = [];
  await list.forEach((record) => read.push(record));
  expect(read).toEqual(records);
});

test('the file is never visible in its folder', () => {
  const folder = createTestFolder();
  using scratch = new ScratchFile(join(folder, 'scratch'));
  const first = scratch.append(Uint8Array.of(1, 2));
  expect([...new Uint8Array(scratch.read(first))]).toEqual([1, 2]);
  const second = scratch.append(Uint8Array.of(3, 4));
  expect(readdirSync(folder)).toEqual([]);
  expect([...new Uint8Array(scratch.read(second))]).toEqual([3, 4]);
  expect(() => scratch.read({ ...second, length: 3 })).toThrow(RangeError);
});

test('the file is created on the first write', () => {
  const folder = join(createTestFolder(), 'nowhere');
  new ScratchFile(join(folder, 'scratch'))[Symbol.dispose]();
  expect(existsSync(folder)).toBe(false);
});
