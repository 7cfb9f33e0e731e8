import { linkSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { acquireProcessLock, releaseProcessLock } from '../../../base/platform/process-lock.ts';
import { createTestFolder } from '../../../dev/testing/projects.ts';
import { LOCK_RENEWAL_INTERVAL_MS, WatchFolderLock } from './lock.ts';

const NOW = Date.UTC(2026, 11, 1);

test('a folder that cannot be written to is an error before anything starts', () => {
  const file = join(createTestFolder(), 'file');
  writeFileSync(file, '');
  expect(() => new WatchFolderLock(join(file, 'watch'), NOW)).toThrow(
    expect.objectContaining({ code: 'write-failed' }),
  );
});

test('a watch refuses to start where it can take no lock', () => {
  const folder = createTestFolder();
  mkdirSync(join(folder, 'watch.running'));
  expect(() => new WatchFolderLock(folder, NOW)).toThrow('cannot lock this directory');
});

test('a watch keeps its folder however long it has not renewed the lock', () => {
  const folder = createTestFolder();
  const lock = new WatchFolderLock(folder, NOW);
  expect(() => new WatchFolderLock(folder, NOW + 1000 * LOCK_RENEWAL_INTERVAL_MS)).toThrow(
    expect.objectContaining({ code: 'file-exists' }),
  );
  lock.release();
});

test('a watch that waited for the lock keeps out a third one', () => {
  const folder = createTestFolder();
  const first = new WatchFolderLock(folder, NOW);
  // The waiting watch has the first one's file open, which a second name for that file stands for.
  const opened = join(folder, 'opened');
  linkSync(join(folder, 'watch.running'), opened);
  first.release();
  expect(acquireProcessLock(opened)).toBe('acquired');
  expect(() => new WatchFolderLock(folder, NOW)).toThrow(expect.objectContaining({ code: 'file-exists' }));
  releaseProcessLock(opened);
  new WatchFolderLock(folder, NOW).release();
});
