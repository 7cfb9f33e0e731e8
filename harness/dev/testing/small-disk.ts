/** Mounts a small disk for tests of a full or read-only file system. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished, type TestContext } from 'vitest';

/**
 * Creates a directory and mounts a tmpfs on it until the test ends. Skips the test if this user may not mount.
 * @param size such as `64k`
 */
export async function mountSmallDisk(path: string, size: string, skip: TestContext['skip']): Promise<void> {
  mkdirSync(path);
  const mounted = await execa('mount', ['-t', 'tmpfs', '-o', `size=${size}`, 'tmpfs', path], {
    reject: false,
  });
  if (mounted.failed) skip('needs the right to mount a small disk');
  onTestFinished(async () => void (await execa('umount', ['-l', path], { reject: false })));
}

const MAX_DISK_BYTES = 16_000_000;

/** Takes all free space of a small disk. Returns the file to delete to free the space again. */
export function fillDisk(path: string): string {
  const ballast = join(path, 'ballast');
  expect(() => writeFileSync(ballast, Buffer.alloc(MAX_DISK_BYTES))).toThrow(/ENOSPC/);
  return ballast;
}

export async function makeDiskReadOnly(path: string): Promise<void> {
  await execa('mount', ['-o', 'remount,ro', path]);
}
