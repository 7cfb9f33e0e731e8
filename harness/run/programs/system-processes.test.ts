import { expect, test } from 'vitest';
import { createStartTimeoutError, createUnexpectedExitError, OutputTail } from './system-processes.ts';

test.each([
  ['C | etcdserver: create wal error: no space left on device', 'disk-full'],
  ['C | etcdserver: create wal error: permission denied', 'invalid-run'],
])('a node that logs "%s" and exits after a long stack trace gives the error %s', (line, code) => {
  const tail = new OutputTail();
  for (const text of [line, ...Array(20).fill('main.main()')]) tail.add(text);
  const exit = { reason: 'exit code 2', tail, log: 'n1.log' };
  expect(createUnexpectedExitError({ name: 'n1' }, { command: ['etcd'] }, exit).code).toBe(code);
});

test('the quoted output of a node has no secrets, not even those that it was started with', () => {
  const tail = new OutputTail();
  tail.add('got Zq7one and Zq7two, password: Zq7three');
  const spec = {
    command: ['db', '--token', 'Zq7one'],
    environment: { DB_PASSWORD: 'Zq7two' },
    ready: /ready/,
  };
  expect(tail.quoteLines(spec)).toEqual(['got ••• and •••, password: •••']);
});

test('the error for a node that never gets ready quotes what it printed, without secrets', () => {
  const tail = new OutputTail();
  const spec = { command: ['db', '--token', 'Zq7one'], ready: /Ready/ };
  const getMessage = (): string =>
    createStartTimeoutError('invalid-run', { name: 'n1' }, spec, { tail, log: 'n1.log' }).message;
  expect(getMessage()).toContain('no log line matched /Ready/; it has printed nothing');
  tail.add('listening with Zq7one');
  expect(getMessage()).toContain('no log line matched /Ready/; it last printed "listening with •••"');
});
