import {
  appendFileSync,
  copyFileSync,
  mkdirSync,
  renameSync,
  rmdirSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { GrowingFile } from './follow.ts';

/** Creates a log file with one line, and a `GrowingFile` that follows it. */
function growing() {
  const path = join(createTestFolder(), 'ping.log');
  writeFileSync(path, 'old\n');
  const file = new GrowingFile(path);
  const read = (): string[] => file.read().map((line) => line.toString('latin1'));
  return { path, file, read, append: (text: string, to = path) => appendFileSync(to, text, 'latin1') };
}

test('only new lines are news, each as soon as it has ended', () => {
  const { file, read, append } = growing();
  expect(file.head()).toEqual(['old']);
  expect(read()).toEqual([]);
  append('one\ntw');
  expect(read()).toEqual(['one']);
  append('o\n\xff\xfe\n');
  expect(read()).toEqual(['two', '\xff\xfe']);
  file.close();
});

test('a file that was renamed is read to its end, and then the new one', () => {
  const { path, file, read, append } = growing();
  append('one\n');
  renameSync(path, `${path}.1`);
  append('two\n', `${path}.1`);
  expect(file.isMissing).toBe(true);
  expect(read()).toEqual(['one', 'two']);
  writeFileSync(path, '');
  expect(read()).toEqual([]);
  // The writer has not detected the rotation yet, and appends to the old file.
  append('three\n', `${path}.1`);
  expect(read()).toEqual(['three']);
  append('four\n');
  expect(read()).toEqual(['four']);
  expect(read()).toEqual([]);
  append('five\n');
  expect(read()).toEqual(['five']);
  file.close();
});

test('a file that was copied and emptied goes on from its start', () => {
  const { path, file, read, append } = growing();
  append('a long first line\nhalf');
  expect(read()).toEqual(['a long first line']);
  copyFileSync(path, `${path}.1`);
  truncateSync(path);
  append('two\n');
  expect(read()).toEqual(['two']);
  file.close();
});

test('a file may appear later, and again', () => {
  const path = join(createTestFolder(), 'later.log');
  const file = new GrowingFile(path);
  const read = (): string[] => file.read().map(String);
  expect([file.isMissing, file.head(), read()]).toEqual([true, [], []]);
  writeFileSync(path, 'one\n');
  expect([file.isMissing, read()]).toEqual([false, ['one']]);
  rmSync(path);
  expect([file.isMissing, read()]).toEqual([true, []]);
  mkdirSync(path);
  expect([file.isMissing, read()]).toEqual([true, []]);
  rmdirSync(path);
  writeFileSync(path, 'two\n');
  expect(read()).toEqual(['two']);
  file.close();
});
