import { readdirSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createTestFolder } from '../../../dev/testing/projects.ts';
import { createUniqueDirectory, reserveOutageDirectory } from './directory.ts';

test('measurements of the same second get directories of their own', () => {
  const path = join(createTestFolder(), 'outage', '080000');
  expect([1, 2, 3].map(() => createUniqueDirectory(path))).toEqual([path, `${path}-2`, `${path}-3`]);
});

test('a directory is reserved until it is released', async () => {
  const folder = createTestFolder();
  const release = await reserveOutageDirectory(folder, Date.now());
  await expect(reserveOutageDirectory(folder, Date.now())).rejects.toMatchObject({ code: 'file-exists' });
  release();
  (await reserveOutageDirectory(folder, Date.now()))();
  expect(readdirSync(folder)).toEqual([]);
});

test.each([
  ['', 'this path is a file, not a directory'],
  ['below', 'part of this path is a file, not a directory'],
])('a file in place of the directory is named as such: %j', async (below, message) => {
  const file = join(createTestFolder(), 'file');
  writeFileSync(file, '');
  const reserved = reserveOutageDirectory(join(file, below), Date.now());
  await expect(reserved).rejects.toMatchObject({ code: 'write-failed', message });
});

function lockedBy(owner: object | undefined): string {
  const folder = createTestFolder();
  writeFileSync(join(folder, 'outage-0.lock'), JSON.stringify(owner) ?? '');
  return folder;
}

test('the lock of another host holds while the directory changes', async () => {
  const folder = lockedBy({ pid: 1, host: 'elsewhere' });
  await expect(reserveOutageDirectory(folder, Date.now())).rejects.toMatchObject({ code: 'file-exists' });
  (await reserveOutageDirectory(folder, Date.now() + 60_000))();
  expect(readdirSync(folder)).toEqual([]);
});

test.each([
  ['whose pid another process has now', { pid: process.pid, host: hostname(), startTime: '-1' }],
  ['that is empty', undefined],
])('a lock %s does not block', async (_, owner) => {
  const folder = lockedBy(owner);
  (await reserveOutageDirectory(folder, Date.now()))();
  expect(readdirSync(folder)).toEqual([]);
});
