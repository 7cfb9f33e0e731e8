import { expect, test } from 'vitest';
import { createProgramTextRedactor } from './program-text.ts';

test.each([
  ["{ user: 'bob', password: 'two words' }", "{ user: 'bob', password: '•••' }"],
  ['{"password":"a\\"b","apiKey":"k1","n":1}', '{"password":"•••","apiKey":"•••","n":1}'],
  ['{"msg":"{\\"token\\":\\"abc\\"}"}', '{"msg":"{\\"token\\":\\"•••\\"}"}'],
  ["DB_PASS: 'cut off in the mid", "DB_PASS: '•••"],
  ['x-auth-token: abc123, next', 'x-auth-token: •••, next'],
  ['login with password hunter22', 'login with password •••'],
  ['AUTH default hunter22', 'AUTH •••'],
  ['*3\r\n$4\r\nAUTH\r\n$3\r\nbob\r\n$2\r\npw\r\n', '*3\r\n$4\r\nAUTH •••'],
  ['passed: 12, tokens: 3, hasToken: true', 'passed: 12, tokens: 3, hasToken: true'],
])('output: %j', (text, expected) => {
  expect(createProgramTextRedactor({}, 'output')(text)).toBe(expected);
});

test.each([
  ["const password = 'hunter22';", "const password = '•••';"],
  ['const DB_PASS: string = `hunter22`;', 'const DB_PASS: string = `•••`;'],
  [
    "connect({ pwd: process.env.PWD_DB, token: env.TOKEN ?? 'dev' });",
    "connect({ pwd: process.env.PWD_DB, token: env.TOKEN ?? '•••' });",
  ],
  ['const token = await fetchToken();', 'const token = await fetchToken();'],
])('source: %s', (text, expected) => {
  expect(createProgramTextRedactor({}, 'source')(text)).toBe(expected);
});
