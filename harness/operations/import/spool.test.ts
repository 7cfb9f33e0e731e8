import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { ScratchFile } from './scratch.ts';
import { DiskBackedRecordList } from './spool.ts';

test('returns records in order, also those that went to disk', async () => {
  const scratch = new ScratchFile(join(createTestFolder(), 'scratch'));
  const spool = new DiskBackedRecordList<string>(scratch);
  const records = Array.from({ length: 25 }, (_, i) => `${'ü'.repeat(100_001)}${i}`);
  for (const record of records) spool.push(record);
  const blocks = await Array.fromAsync(spool.blocks());
  scratch.close();
  expect(blocks.map(({ length }) => length)).toEqual([11, 11, 3]);
  expect(blocks.flat()).toEqual(records);
});
