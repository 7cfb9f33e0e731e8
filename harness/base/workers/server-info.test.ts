import { type AddressInfo, createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { parseQueueAddress } from './address.ts';
import { connectToRedis } from './connect.ts';
import { isRedisTooOld, parseRedisInfo } from './server-info.ts';

test.each([
  ['maxmemory:1000\r\nmaxmemory_policy:volatile-lru', 'volatile-lru'],
  ['maxmemory_policy:allkeys-lfu', 'allkeys-lfu'],
  ['maxmemory:1000\r\nmaxmemory_policy:noeviction', undefined],
  ['maxmemory:0\r\nmaxmemory_human:0B\r\nmaxmemory_policy:allkeys-lru', undefined],
  ['', undefined],
])('a server with %j deletes keys by %s', (info, eviction) => {
  expect(parseRedisInfo(info).eviction).toBe(eviction);
});

test.each([
  ['redis_version:4.0.14', true],
  ['redis_version:5.0.0', false],
  ['redis_version:10.0.0', false],
  ['', false],
])('%j is too old: %s', (info, expected) => {
  expect(isRedisTooOld(parseRedisInfo(info))).toBe(expected);
});

test('a server that is too old is refused before anything is written', async () => {
  const info = '# Server\r\nredis_version:4.0.14\r\n';
  const answers: Record<string, string> = { info: `$${info.length}\r\n${info}`, ping: '+PONG' };
  const asked: string[] = [];
  const server = createServer((socket) =>
    socket.on('data', (data) => {
      for (const [, command = ''] of String(data).matchAll(/\*\d+\r\n\$\d+\r\n(\w+)/g)) {
        asked.push(command);
        socket.write(`${answers[command] ?? `-ERR unknown command '${command}'`}\r\n`);
      }
    }),
  );
  onTestFinished(() => void server.close());
  await new Promise<void>((listening) => server.listen(0, '127.0.0.1', listening));
  const address = parseQueueAddress(
    `redis://127.0.0.1:${(server.address() as AddressInfo).port}`,
    {},
    'test',
  );
  await expect(
    connectToRedis(address, 'test', new AbortController().signal, () => undefined),
  ).rejects.toMatchObject({
    code: 'workers-unavailable',
    message: expect.stringContaining('4.0.14'),
  });
  expect(asked.filter((command) => !/^(hello|client|info|ping)$/.test(command))).toEqual([]);
});
