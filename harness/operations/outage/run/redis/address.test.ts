import { expect, test } from 'vitest';
import { parseUrlWithCredentials } from '../../../../base/secrets/address.ts';
import { interpretRedisAddress, type RedisAddress } from './address.ts';

const interpret = (text: string): RedisAddress =>
  interpretRedisAddress(parseUrlWithCredentials(text, 'test'));

test.each<[string, Partial<RedisAddress>]>([
  ['redis://db', { nodes: [{ address: 'db', port: 6379 }], database: 0, login: undefined, tls: false }],
  ['redis://db:/', { nodes: [{ address: 'db', port: 6379 }], database: 0 }],
  ['rediss://db/3', { database: 3, tls: true, topology: 'any' }],
  ['valkey://db?db=4&timeout=5', { database: 4, unusedParameters: ['timeout'] }],
  ['redis://secret@db', { login: { user: '', password: 'secret' } }],
  ['redis://app:secret@db', { login: { user: 'app', password: 'secret' } }],
  [
    'redis-cluster://[::1]:7000,[fe80::2],db:7002',
    {
      topology: 'cluster',
      nodes: [
        { address: '::1', port: 7000 },
        { address: 'fe80::2', port: 6379 },
        { address: 'db', port: 7002 },
      ],
    },
  ],
  ['redis-sentinel://s', { nodes: [{ address: 's', port: 26_379 }], masterName: 'mymaster' }],
  [
    'rediss+sentinel://s/shop/2?sentinelUsername=watch&sentinelPassword=a+b%26c=',
    {
      topology: 'sentinel',
      tls: true,
      masterName: 'shop',
      database: 2,
      sentinelLogin: { user: 'watch', password: 'a+b&c=' },
      unusedParameters: [],
    },
  ],
])('understands %s', (text, expected) => {
  expect(interpret(text)).toMatchObject(expected);
});

test.each(['redis://db/shop', 'redis://db/1/2', 'redis://db?db=', 'redis-sentinel://s/shop/x'])(
  'refuses the database of %s',
  (text) => {
    expect(() => interpret(text)).toThrow(expect.objectContaining({ code: 'invalid-value' }));
  },
);
