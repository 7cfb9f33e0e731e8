import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createTestFolder } from '../../../dev/testing/projects.ts';
import { cleanDropReason, roleExitedError, roleThrewError } from './role-errors.ts';

const role = { file: '/project/heartbeat.js', role: 'client', logPath: '' };

test('an error of a role does not repeat a password', () => {
  const message = '"probe --password hunter2secret mqtt://me:s3cr3tword@broker" ended with exit code 1';
  expect(roleThrewError(role, { message, stack: '' }).message).toBe(
    'the client failed: "probe --password ••• mqtt://me:•••@broker" ended with exit code 1',
  );
});

test('the quoted end of a log has no password, even where the quote begins inside one', () => {
  const logPath = join(createTestFolder(), 'client.log');
  writeFileSync(logPath, `cannot reach mqtt://me:s3cr3tword@broker ${'.'.repeat(486)}`);
  const { message } = roleExitedError({ ...role, logPath }, 'exit code 1');
  expect(message).toContain('•••@broker');
  expect(message).not.toContain('word');
});

test('an error of several lines is quoted below the headline, without colour codes', () => {
  const message = 'Invalid options {\r\n  "timeout" \u001b[31m[1]\u001b[0m: 15\n}\n';
  expect(roleThrewError(role, { message, stack: '' }).message.split('\n')).toEqual([
    'the client failed',
    '    Invalid options {',
    '      "timeout" [1]: 15',
    '    }',
  ]);
});

test('the quoted end of a log has no colour codes', () => {
  const logPath = join(createTestFolder(), 'client.log');
  writeFileSync(logPath, '\u001b[31mfatal\u001b[0m: no route\n');
  expect(roleExitedError({ ...role, logPath }, 'exit code 1').message).toBe(
    'the client exited unexpectedly (exit code 1): fatal: no route',
  );
});

test.each([
  ['heartbeat timeout', 'heartbeat timeout'],
  ['\u001b[31mlost\u001b[0m\r\n  <b>again</b>\u0007', 'lost <b>again</b>'],
  ['cannot reach redis://me:hunter22@db', 'cannot reach redis://me:•••@db'],
  ['x'.repeat(120), 'x'.repeat(120)],
  ['x'.repeat(121), `${'x'.repeat(119)}…`],
  [`${'x'.repeat(100)} redis://me:hunter22hunter22@db`, `${'x'.repeat(100)} redis://me:•••@db`],
])('the reason %j for a drop is stored as %j', (reason, stored) => {
  expect(cleanDropReason(reason)).toBe(stored);
});
