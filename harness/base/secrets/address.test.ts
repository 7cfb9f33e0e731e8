import { test as property } from '@fast-check/vitest';
import { expect, test } from 'vitest';
import { passwordArbitrary } from '../../dev/testing/passwords.ts';
import { formatBasicAuthHeader, parseUrlWithCredentials } from './address.ts';

const where = 'flag --write';

test.each([
  ['redis://db', undefined, 'redis://db'],
  ['redis://:p%40ss@db:6379/2', { user: '', password: 'p@ss' }, 'redis://db:6379/2'],
  ['redis://:50%off@db', { user: '', password: '50%off' }, 'redis://db'],
  ['redis://:%ff€@db', { user: '', password: '%ff€' }, 'redis://db'],
  ['redis://:a#b?c@db', { user: '', password: 'a#b?c' }, 'redis://db'],
  ['redis://me:12/a@b/c@db', { user: 'me', password: '12/a@b/c' }, 'redis://db'],
  ['http://me:Pw1@Winter@shop/{n}', { user: 'me', password: 'Pw1@Winter' }, 'http://shop/{n}'],
  ['http://me:Zx9/Kq7w@shop/o', { user: 'me', password: 'Zx9/Kq7w' }, 'http://shop/o'],
  ['http://me@corp:a:b@[::1]:80', { user: 'me@corp', password: 'a:b' }, 'http://[::1]:80'],
  ['http://shop:8080/users/a@b.c', undefined, 'http://shop:8080/users/a@b.c'],
  ['postgres://me@a:1,b:2/shop', { user: 'me', password: undefined }, 'postgres://a:1,b:2/shop'],
  ['postgres://db:5432/shop?user=me@server', undefined, 'postgres://db:5432/shop?user=me@server'],
  ['postgres://me:pw@db/sh@op', { user: 'me', password: 'pw' }, 'postgres://db/sh@op'],
  ['postgres://me:12#a@db/shop', { user: 'me', password: '12#a' }, 'postgres://db/shop'],
  ['postgres://me:p@ss/w0rd@db/shop', { user: 'me', password: 'p@ss/w0rd' }, 'postgres://db/shop'],
  ['postgres://me:p@ss/w0rd@a:1,b:2', { user: 'me', password: 'p@ss/w0rd' }, 'postgres://a:1,b:2'],
  ['redis-sentinel://a,b/my@master', undefined, 'redis-sentinel://a,b/my@master'],
  ['redis://:pa@ss?x=1@db', { user: '', password: 'pa@ss?x=1' }, 'redis://db'],
  [' redis://db:6379\r', undefined, 'redis://db:6379'],
  ['postgres:///shop?host=/run', undefined, 'postgres:///shop?host=/run'],
  ['postgres://:5433/shop?host=/run', undefined, 'postgres://:5433/shop?host=/run'],
  ['postgres://:12/a@db/shop', { user: '', password: '12/a' }, 'postgres://db/shop'],
])('%s', (text, login, withoutLogin) => {
  expect(parseUrlWithCredentials(text, where)).toMatchObject({ login, withoutLogin });
});

test('separates the hosts from the rest', () => {
  expect(parseUrlWithCredentials('redis-sentinel://:pw@s1,s2:26380/shop?x=1', where)).toMatchObject({
    scheme: 'redis-sentinel',
    hosts: ['s1', 's2:26380'],
    rest: '/shop?x=1',
  });
});

test.each([
  'me:secret@shop',
  'http://me:secret@shop:65536',
  'http://me:secret@',
  'http://me:secret',
  'http://me:secret/a@shop/users/b@c',
])('refuses %s without repeating it', (text) => {
  const parse = () => parseUrlWithCredentials(text, where);
  expect(parse).toThrow(expect.objectContaining({ code: 'invalid-value', where }));
  expect(parse).not.toThrow('secret');
});

property.prop([passwordArbitrary], { seed: 1, numRuns: 300 })(
  'reads any percent-encoded password',
  (password) => {
    const { login, withoutLogin } = parseUrlWithCredentials(
      `http://me:${encodeURIComponent(password)}@shop/a@b`,
      where,
    );
    expect([login, withoutLogin]).toEqual([{ user: 'me', password }, 'http://shop/a@b']);
  },
);

property.prop([passwordArbitrary], { seed: 1, numRuns: 300 })(
  'reads a pasted password of Redis',
  (password) => {
    const { login, hosts } = parseUrlWithCredentials(`redis://:${password}@db`, where);
    expect([login?.password, hosts]).toEqual([password.replaceAll('%40', '@'), ['db']]);
  },
);

test('Basic authentication is UTF-8, as in the example of RFC 7617', () => {
  expect(formatBasicAuthHeader({ user: 'test', password: '123£' })).toBe('Basic dGVzdDoxMjPCow==');
});
