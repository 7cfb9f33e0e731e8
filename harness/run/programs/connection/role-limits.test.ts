import { expect, test } from 'vitest';
import { RoleLimits, type RoleResources, readRoleResources } from './role-limits.ts';

const GIBIBYTE = 2 ** 30;

/** Checks once a second for 20 s, and returns the kind of the first limit that is exceeded. */
function watch(at: (second: number) => Partial<RoleResources> & { silence?: number }, hasStarted = true) {
  let second = 0;
  const limits = new RoleLimits(() => ({ cpuTime: 0, residentBytes: 0, ...at(second) }));
  if (hasStarted) limits.endStart();
  for (second = 1; second <= 20; second++) {
    const exceeded = limits.check(at(second).silence ?? 0);
    if (exceeded) return exceeded.kind;
  }
  return undefined;
}

test('a role that computes and does not answer is in an endless loop, unless it is starting', () => {
  const loop = (second: number) => ({ cpuTime: 1000 * second, silence: 1000 * second });
  expect(watch(loop)).toBe('cpu-time');
  expect(watch(loop, false)).toBeUndefined();
});

test('a role that waits for a core, or computes and answers, exceeds no limit', () => {
  expect(watch((second) => ({ cpuTime: 10 * second, silence: 1000 * second }))).toBeUndefined();
  expect(watch((second) => ({ cpuTime: 1000 * second, silence: 1000 * (second % 4) }))).toBeUndefined();
});

test('only the memory that a role adds after its start counts', () => {
  expect(watch((second) => ({ residentBytes: (second * GIBIBYTE) / 8 }))).toBe('memory');
  expect(watch(() => ({ residentBytes: 2.5 * GIBIBYTE }))).toBeUndefined();
  expect(watch((second) => ({ residentBytes: second * GIBIBYTE }), false)).toBe('memory');
});

test.skipIf(process.platform !== 'linux')('the usage of a process is read in bytes and milliseconds', () => {
  const { cpuTime, residentBytes } = readRoleResources(process.pid);
  const { user, system } = process.cpuUsage();
  expect(Math.abs(Math.log2(residentBytes / process.memoryUsage.rss()))).toBeLessThan(1);
  expect(Math.abs(Math.log2(cpuTime / ((user + system) / 1000)))).toBeLessThan(1);
});
