import { once } from 'node:events';
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { pretendOperatingSystem } from '../../dev/testing/operating-system.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { fillDisk, makeDiskReadOnly, mountSmallDisk } from '../../dev/testing/small-disk.ts';
import { checkLiveness } from './liveness.ts';
import { acquireProcessLock, releaseProcessLock } from './process-lock.ts';

const UNUSED_PID = 2 ** 30;
const OWNER_SOURCE = `
  const { acquireProcessLock } = await import('${new URL('./process-lock.ts', import.meta.url)}');
  console.log(acquireProcessLock(process.argv[1]));
  process.stdin.resume();`;
const CONTAINER = ['unshare', '-Urpnuf', 'sh', '-c', 'hostname container && exec "$@"', 'sh'];

test.for([
  { place: 'on the host', prefix: ['env'] },
  { place: 'in a container', prefix: CONTAINER },
])('an owner $place is alive while paused, and dead once killed', async ({ prefix }, { skip }) => {
  const [command, ...args] = prefix;
  skip((await execa(command!, [...args, 'true'], { reject: false })).failed, 'needs user namespaces');
  const folder = join(createTestFolder(), 'long ü?#%'.repeat(20));
  mkdirSync(folder);
  const lock = join(folder, 'running');
  const owner = execa(command!, [...args, process.execPath, '-e', OWNER_SOURCE, lock], {
    detached: true,
    reject: false,
  });
  const copy = createTestFolder();
  try {
    await Promise.race([once(owner.stdout, 'data'), owner]);
    process.kill(-owner.pid!, 'SIGSTOP');
    cpSync(folder, copy, { recursive: true });
    expect(checkLiveness(lock, { pid: UNUSED_PID })).toBe('alive');
    expect(checkLiveness(join(copy, 'running'), { pid: 1 })).toBe('dead');
  } finally {
    process.kill(-owner.pid!, 'SIGKILL');
  }
  expect(await owner).toMatchObject({ stdout: 'acquired', stderr: '' });
  await expect.poll(() => checkLiveness(lock, { pid: 1 })).toBe('dead');
});

test('a lock has one holder, and can be taken again after its release', () => {
  const lock = join(createTestFolder(), 'running');
  onTestFinished(() => releaseProcessLock(lock));
  expect([acquireProcessLock(lock), acquireProcessLock(lock)]).toEqual(['acquired', 'busy']);
  releaseProcessLock(lock);
  expect(acquireProcessLock(lock)).toBe('acquired');
});

test('a free lock of another machine proves nothing, and neither does a damaged one', () => {
  const lock = join(createTestFolder(), 'running');
  acquireProcessLock(lock);
  releaseProcessLock(lock);
  pretendOperatingSystem('freebsd');
  expect(checkLiveness(lock, { pid: UNUSED_PID })).toBe('unknown');
  writeFileSync(lock, 'damaged');
  expect(checkLiveness(lock, { pid: UNUSED_PID })).toBe('unknown');
});

test.each([
  [{ pid: 1 }, 'unknown'],
  [{ pid: UNUSED_PID }, 'dead'],
])('with the empty marker of a released version, %j is %s', (owner, liveness) => {
  const marker = join(createTestFolder(), 'running');
  writeFileSync(marker, '');
  expect(checkLiveness(marker, owner)).toBe(liveness);
});

test('an owner on a full disk is unknown without a lock, and a read-only disk shows a dead one', async ({
  skip,
}) => {
  const disk = join(createTestFolder(), 'disk');
  await mountSmallDisk(disk, '64k', skip);
  acquireProcessLock(join(disk, 'first'));
  releaseProcessLock(join(disk, 'first'));
  fillDisk(disk);
  expect(acquireProcessLock(join(disk, 'second'))).toBe('unavailable');
  await makeDiskReadOnly(disk);
  expect(checkLiveness(join(disk, 'first'), { pid: process.pid })).toBe('dead');
  expect(checkLiveness(join(disk, 'second'), { pid: process.pid })).toBe('unknown');
});
