import {
  chmodSync,
  chownSync,
  lstatSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { appendLineToFile, readTextFile, replaceFileContents } from './text-files.ts';

describe('a user’s text file', () => {
  const file = (content: string | Uint8Array): string => {
    const path = join(createTestFolder(), 'application.conf');
    writeFileSync(path, content);
    return path;
  };
  const change = (path: string): void => {
    const text = readTextFile(path, 'settings file');
    replaceFileContents(path, text.replace('8', '9'));
  };

  test('keeps the mode, the owner and the link', () => {
    const path = file('a = 8');
    const isRoot = process.getuid?.() === 0;
    if (isRoot) chownSync(path, 1234, 1235);
    chmodSync(path, 0o666);
    const link = join(createTestFolder(), 'link.conf');
    symlinkSync(path, link);
    const { mode, uid, gid } = statSync(path);
    change(link);
    expect(readFileSync(path, 'utf8')).toBe('a = 9');
    expect(statSync(path)).toMatchObject({ mode, uid, gid });
    expect(lstatSync(link).isSymbolicLink()).toBe(true);
    expect(readdirSync(dirname(path))).toEqual(['application.conf']);
  });

  test('does not change a read-only file', () => {
    const path = file('a = 8');
    chmodSync(path, 0o444);
    expect(() => change(path)).toThrow(expect.objectContaining({ code: 'write-failed', where: path }));
    expect(readFileSync(path, 'utf8')).toBe('a = 8');
  });

  test.each([
    ['Latin-1', Buffer.from('# für alle\na = 8', 'latin1')],
    ['UTF-16', Buffer.from('\uFEFF# für alle\na = 8', 'utf16le')],
  ])('does not change a file in %s', (_, bytes) => {
    const path = file(bytes);
    expect(() => replaceFileContents(path, 'a = 9')).toThrow(
      expect.objectContaining({ code: 'invalid-file', where: path, fix: expect.stringContaining('UTF-8') }),
    );
    expect(readFileSync(path)).toEqual(bytes);
  });

  test('keeps a byte order mark', () => {
    const path = file('\uFEFF# für alle\na = 8');
    change(path);
    expect(readFileSync(path, 'utf8')).toBe('\uFEFF# für alle\na = 9');
  });

  test.each(['# für alle', '# für alle\n'])('appendLineToFile keeps the Latin-1 bytes of %j', (text) => {
    const path = file(Buffer.from(text, 'latin1'));
    appendLineToFile(path, 'b\n');
    expect(readFileSync(path, 'latin1')).toBe('# für alle\nb\n');
  });

  test.each([
    ['UTF-8', Buffer.from('für')],
    ['UTF-8 with a byte order mark', Buffer.from('\uFEFFfür')],
    ['UTF-16LE', Buffer.from('\uFEFFfür', 'utf16le')],
    ['UTF-16BE', Buffer.from('\uFEFFfür', 'utf16le').swap16()],
  ])('readTextFile reads %s', (_, bytes) => {
    expect(readTextFile(file(bytes), 'settings file')).toBe('für');
  });

  test('readTextFile keeps a replacement character that is part of the text', () => {
    expect(readTextFile(file('f\uFFFDr'), 'recording')).toBe('f\uFFFDr');
  });

  test.each([
    ['Latin-1', Buffer.from('a = 8\n# für alle', 'latin1')],
    ['UTF-16 without a byte order mark', Buffer.from('a = 8', 'utf16le')],
  ])('readTextFile rejects %s', (_, bytes) => {
    const path = file(bytes);
    expect(() => readTextFile(path, 'settings file')).toThrow(
      expect.objectContaining({ code: 'invalid-file', where: path }),
    );
  });

  test('readTextFile rejects a directory', () => {
    const path = file('');
    expect(() => readTextFile(dirname(path), 'settings file')).toThrow(
      expect.objectContaining({ code: 'file-not-found' }),
    );
  });
});

test('a write removes the copy that a killed writer of the same file left, and no other', () => {
  const kept = [`app.conf.${process.ppid}.part`, 'other.conf.99999999.part'];
  const names = ['app.conf', 'app.conf.99999999.part', ...kept];
  const folder = createTestFolder();
  for (const name of names) writeFileSync(join(folder, name), 'old');
  replaceFileContents(join(folder, 'app.conf'), 'new');
  expect(
    readdirSync(folder)
      .filter((name) => name.endsWith('.part'))
      .sort(),
  ).toEqual(kept);
});
