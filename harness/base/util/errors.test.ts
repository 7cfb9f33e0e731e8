import { expect, test } from 'vitest';
import { asFlatlineError } from './errors.ts';

test.each([
  ['EACCES', 'scandir', 'file-not-found'],
  ['ENOTDIR', 'stat', 'file-not-found'],
  ['EACCES', 'mkdir', 'write-failed'],
  ['EPERM', 'rename', 'write-failed'],
  ['EROFS', 'open', 'write-failed'],
  ['ENOSPC', 'open', 'disk-full'],
  ['EDQUOT', 'mkdir', 'disk-full'],
])('%s in %s is reported as %s, with its path', (code, syscall, expected) => {
  const error = Object.assign(new Error(code), { code, syscall, path: '/data/run' });
  expect(asFlatlineError(error, 'elsewhere')).toMatchObject({ code: expected, where: '/data/run' });
});

test.each([
  Object.assign(new Error('denied'), { code: 'EACCES', syscall: 'listen' }),
  Object.assign(new Error('closed twice'), { code: 'EBADF', syscall: 'close' }),
  new TypeError('not a function'),
  null,
])('%s is not blamed on a file', (thrown) => {
  expect(asFlatlineError(thrown).code).toBe('internal');
});
