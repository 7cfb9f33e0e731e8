import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import {
  EXPANDED_ARGUMENTS,
  PORTABLE_ARGUMENTS,
  WINDOWS_ARGUMENTS,
} from '../../dev/testing/quoting-cases.ts';
import { quoteForPlatform, quoteShellArgument } from './quoting.ts';

test.each(PORTABLE_ARGUMENTS)('%s has the same spelling on every platform', (text) => {
  expect([text, `"${text}"`]).toContain(quoteForPlatform(text, 'linux'));
  expect(quoteForPlatform(text, 'win32')).toBe(quoteForPlatform(text, 'linux'));
});

test.each([
  ['crash', 'crash', 'crash'],
  ['', '""', '""'],
  ['a,b', '"a,b"', '"a,b"'],
  ['@a', '"@a"', '"@a"'],
  ['C:\\my project\\', "'C:\\my project\\'", '"C:\\my project\\\\"'],
  ['a!b', "'a!b'", '"a!b"'],
  ['a "b"', `'a "b"'`, '"a ""b"""'],
  ["$a's", "'$a'\\''s'", "'$a''s'"],
  ['%PATH%', '%PATH%', "'%PATH%'"],
  ['a\nb', "$'a\\u000ab'", '"a$([char]10)b"'],
])('%j is %s on Linux and %s on Windows', (text, linux, windows) => {
  expect(quoteForPlatform(text, 'linux')).toBe(linux);
  expect(quoteForPlatform(text, 'win32')).toBe(windows);
});

test.runIf(process.platform === 'linux')('bash reads every argument back', () => {
  const texts = [...PORTABLE_ARGUMENTS, ...WINDOWS_ARGUMENTS, ...EXPANDED_ARGUMENTS, '', 'a\\', 'a\\$'];
  const words = texts.map(quoteShellArgument).join(' ');
  // History expansion is on, as in an interactive shell.
  const input = `set -o history -H\nprintf '%s\\0' ${words}\n`;
  const printed = execFileSync('bash', { input, encoding: 'utf8', env: { ...process.env, HISTFILE: '' } });
  expect(printed.split('\0').slice(0, -1)).toEqual(texts);
});
