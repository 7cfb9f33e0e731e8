import {
  chmodSync,
  chownSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { createNewFiles, ensureFolder, readTextFile, replaceFileContents } from './files.ts';

test('ensureFolder creates all parents, and accepts an existing folder', () => {
  const folder = join(createTestFolder(), 'a', 'b', 'c');
  ensureFolder(folder);
  ensureFolder(folder);
  expect(existsSync(folder)).toBe(true);
});

test.skipIf(!existsSync('/proc/self'))('ensureFolder throws in /proc', () => {
  expect(() => ensureFolder('/proc/nope/runs')).toThrow(/ENOENT|EACCES|EPERM/);
});

test('createNewFiles creates all files or none, and overwrites nothing', () => {
  const folder = createTestFolder();
  writeFileSync(join(folder, 'b'), 'mine');
  expect(() => createNewFiles(folder, { a: 'x', b: 'y' })).toThrow(
    expect.objectContaining({ code: 'file-exists', where: join(folder, 'b') }),
  );
  expect(readFileSync(join(folder, 'b'), 'utf8')).toBe('mine');
  // The path b is a file, so b/e cannot be created.
  expect(() => createNewFiles(folder, { 'c/d': 'x', 'b/e': 'y' })).toThrow(
    expect.objectContaining({ code: 'write-failed', where: join(folder, 'b/e') }),
  );
  expect(existsSync(join(folder, 'a')) || existsSync(join(folder, 'c/d'))).toBe(false);
  mkdirSync(join(folder, 'f'));
  createNewFiles(folder, { 'f/g/h': 'x' });
  expect(readFileSync(join(folder, 'f/g/h'), 'utf8')).toBe('x');
});

describe('replaceFileContents', () => {
  const file = (content: string | Uint8Array): string => {
    const path = join(createTestFolder(), 'application.conf');
    writeFileSync(path, content);
    return path;
  };
  const change = (path: string): void => {
    const { text, encoding } = readTextFile(path, 'settings file');
    replaceFileContents(path, { text: text.replace('8', '9'), encoding });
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

  test('keeps bytes that are not UTF-8', () => {
    const path = file(Buffer.from('# für alle\na = 8', 'latin1'));
    change(path);
    expect(readFileSync(path)).toEqual(Buffer.from('# für alle\na = 9', 'latin1'));
  });

  test('keeps a byte order mark', () => {
    const path = file('\uFEFF# für alle\na = 8');
    change(path);
    expect(readFileSync(path, 'utf8')).toBe('\uFEFF# für alle\na = 9');
  });

  test('keeps UTF-16', () => {
    const path = file(Buffer.from('\uFEFF# für alle\na = 8', 'utf16le'));
    change(path);
    expect(readFileSync(path, 'utf16le')).toBe('\uFEFF# für alle\na = 9');
  });

  test('readTextFile rejects what is no text', () => {
    const path = file(Buffer.from('a = 8', 'utf16le'));
    expect(() => readTextFile(path, 'settings file')).toThrow(
      expect.objectContaining({ code: 'invalid-file', where: path }),
    );
    expect(() => readTextFile(dirname(path), 'settings file')).toThrow(
      expect.objectContaining({ code: 'file-not-found' }),
    );
  });
});
