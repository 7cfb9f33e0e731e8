import { mkdtempSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { detectSystemsInFile, loadSystemWithCurrentValues } from './current.ts';

const folder = mkdtempSync(join(tmpdir(), 'flatline-settings-'));
afterAll(() => rmSync(folder, { recursive: true }));

function file(name: string, text: string): string {
  const path = join(folder, name);
  writeFileSync(path, text);
  return path;
}

const TOO_LARGE = { details: expect.objectContaining({ code: 'too-large' }) };

// This test is skipped on Windows, which has no /dev/zero and does not create sparse files by default.
test.skipIf(process.platform === 'win32')('a large file is refused without being read', async () => {
  // The file is larger than Node.js can read at once, so an attempt to read it would give a different error.
  const huge = file('huge.conf', '');
  truncateSync(huge, 3e9);
  await expect(loadSystemWithCurrentValues('redis', huge)).rejects.toMatchObject(TOO_LARGE);
  expect(() => detectSystemsInFile(huge)).toThrow('larger than 10 MB');
  await expect(
    loadSystemWithCurrentValues('redis', file('main.conf', 'include huge.conf\n')),
  ).rejects.toMatchObject(TOO_LARGE);
  // Like a pipe, /dev/zero reports no size and never ends.
  await expect(loadSystemWithCurrentValues('redis', '/dev/zero')).rejects.toMatchObject(TOO_LARGE);
});

test('included files count together', async () => {
  file('part.conf', `# ${'a'.repeat(1e6)}`);
  const main = file('many.conf', 'include part.conf\n'.repeat(11));
  await expect(loadSystemWithCurrentValues('redis', main)).rejects.toMatchObject(TOO_LARGE);
});

test('a setting after more than 100,000 values is read', async () => {
  const text = `a: &a [${'1,'.repeat(1000)}]\nb: [${'*a,'.repeat(101)}]\nsession.timeout.ms: 20000\n`;
  const { today } = await loadSystemWithCurrentValues('kafka', file('long.yaml', text));
  expect(today['session.timeout.ms']).toBe(20_000);
});

test.each([
  ['expand to too many empty lists', `a: &a [${'[],'.repeat(1000)}]\nb: [${'*a,'.repeat(400)}]`],
  ['contain themselves', 'a: &a { b: *a }'],
  ['are merged into themselves', 'a: &a { <<: [*a, *a] }'],
])('aliases that %s are refused', async (_, text) => {
  const path = file('aliases.yaml', `${text}\nsession.timeout.ms: 20000\n`);
  await expect(loadSystemWithCurrentValues('kafka', path)).rejects.toMatchObject(TOO_LARGE);
});

/**
 * The CPU time limit for reading one file. A linear-time parser needs about a tenth of this, and a quadratic
 * one several times as much. CPU time is used because other processes do not affect it.
 */
const MAX_CPU_SECONDS = 5;

test.each([
  ['empty lines', `session.timeout.ms=20000\n${'\n'.repeat(150_000)}a=1\n`],
  ['unclosed references', `session.timeout.ms=20000\na=${'${A:-'.repeat(40_000)}\n`],
])('many %s are read in linear time', async (_, text) => {
  const before = process.threadCpuUsage();
  const { today } = await loadSystemWithCurrentValues('kafka', file('long.properties', text));
  expect(process.threadCpuUsage(before).user / 1e6).toBeLessThan(MAX_CPU_SECONDS);
  expect(today['session.timeout.ms']).toBe(20_000);
});
