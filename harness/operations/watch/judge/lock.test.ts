import { readFileSync, utimesSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createTestFolder } from '../../../dev/testing/projects.ts';
import { LOCK_RENEWAL_INTERVAL_MS, WatchFolderLock } from './lock.ts';

const NOW = Date.UTC(2026, 11, 1);

/** Creates a directory whose lock file was last renewed at `at` by the given process. */
function owned(id: number, host: string, at: number): string {
  return ownedAs(JSON.stringify({ process: id, host }), at);
}

function ownedAs(text: string, at: number): string {
  const folder = createTestFolder();
  const path = join(folder, 'watch.lock');
  writeFileSync(path, text);
  utimesSync(path, at / 1000, at / 1000);
  return folder;
}

test('a folder has one watch, here and on other machines', () => {
  for (const folder of [
    owned(process.ppid, hostname(), NOW),
    owned(1, 'elsewhere', NOW - 2 * LOCK_RENEWAL_INTERVAL_MS),
  ])
    expect(() => new WatchFolderLock(folder, NOW)).toThrow(expect.objectContaining({ code: 'file-exists' }));
});

test.each([
  ['was killed', () => owned(2 ** 30, hostname(), NOW)],
  [
    'was killed in a container, where the next one has the same number',
    () => owned(process.pid, hostname(), NOW),
  ],
  ['was killed elsewhere', () => owned(1, 'elsewhere', NOW - 4 * LOCK_RENEWAL_INTERVAL_MS)],
  [
    'was killed, and its number is in use again',
    () => owned(process.ppid, hostname(), NOW - 4 * LOCK_RENEWAL_INTERVAL_MS),
  ],
  ['was ended by a power failure', () => ownedAs('\0\0\0\0', NOW)],
])('one that %s leaves the folder to others', (_, folderOf) => {
  const folder = folderOf();
  const lock = new WatchFolderLock(folder, NOW);
  expect(JSON.parse(readFileSync(join(folder, 'watch.lock'), 'utf8'))).toMatchObject({
    process: process.pid,
  });
  lock.release();
  expect(() => new WatchFolderLock(folder, NOW)).not.toThrow();
});

test('a lock that a full disk has left empty gets its owner when it is renewed', () => {
  const folder = createTestFolder();
  const lock = new WatchFolderLock(folder, NOW);
  writeFileSync(join(folder, 'watch.lock'), '');
  lock.renew(NOW);
  expect(JSON.parse(readFileSync(join(folder, 'watch.lock'), 'utf8')).process).toBe(process.pid);
});

test('a folder that cannot be written to is an error before anything starts', () => {
  const file = join(createTestFolder(), 'file');
  writeFileSync(file, '');
  expect(() => new WatchFolderLock(join(file, 'watch'), NOW)).toThrow(
    expect.objectContaining({ code: 'write-failed' }),
  );
});

test('a watch keeps its folder however long it has not renewed the lock', () => {
  const folder = createTestFolder();
  const lock = new WatchFolderLock(folder, NOW);
  expect(() => new WatchFolderLock(folder, NOW + 1000 * LOCK_RENEWAL_INTERVAL_MS)).toThrow(
    expect.objectContaining({ code: 'file-exists' }),
  );
  lock.release();
});
