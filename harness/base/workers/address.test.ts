import { expect, test } from 'vitest';
import { parseQueueAddress } from './address.ts';

const where = 'flag --workers';

test.each([
  ['redis://queue', { host: 'queue', port: 6379, db: 0, tls: false, password: undefined }],
  ['rediss://queue:7000/3', { host: 'queue', port: 7000, db: 3, tls: true }],
  ['redis://ann:p%40ss%3A@[::1]:6380', { host: '::1', port: 6380, username: 'ann', password: 'p@ss:' }],
  ['redis://:secret%@queue', { host: 'queue', password: 'secret%' }],
  ['redis://u:12?secret@queue', { host: 'queue', username: 'u', password: '12?secret' }],
])('%s', (text, expected) => {
  expect(parseQueueAddress(text, {}, where)).toMatchObject(expected);
});

test('user and password come from the environment too, and are never shown', () => {
  const env = { FLATLINE_REDIS_PASSWORD: 'hidden', FLATLINE_REDIS_USERNAME: 'bob' };
  expect(parseQueueAddress('redis://queue', env, where)).toMatchObject({
    username: 'bob',
    password: 'hidden',
  });
  const own = parseQueueAddress('redis://ann:secret@queue', env, where);
  expect(own).toMatchObject({ username: 'ann', password: 'secret', shown: 'redis://queue:6379' });
});

test.each([
  'queue:6379',
  'http://queue',
  'redis://',
  'redis://u:secret@',
  'redis://queue/name',
  '',
  'redis://queue/3#secret',
])('refuses %j without repeating it', (text) => {
  const read = () => parseQueueAddress(text, {}, where);
  expect(read).toThrow(expect.objectContaining({ code: 'invalid-value', where }));
  expect(read).not.toThrow('secret');
});
