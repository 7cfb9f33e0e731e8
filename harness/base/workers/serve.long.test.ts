/** Tests how a worker sends a result when Redis aborts the transaction, with a real Redis. */
import { Redis } from 'ioredis';
import { describe, expect, onTestFinished, test } from 'vitest';
import {
  findRedisBinary,
  TEST_REDIS_PASSWORD,
  type TestRedisServer,
  withRedisCluster,
  withRedisServer,
} from '../../dev/testing/redis.ts';
import { type RedisServerOptions, withRedisClusterConnector } from './redis-cluster.ts';
import { sendJobResult } from './serve.ts';
import { redisKeys } from './work.ts';

const program = await findRedisBinary();
const JOB = { run: 'r', number: 7 };
const OUTCOME = Buffer.from('outcome');

function optionsFor({ address }: TestRedisServer): RedisServerOptions {
  return { host: '127.0.0.1', port: Number(new URL(address).port), password: TEST_REDIS_PASSWORD };
}

async function connect(options: RedisServerOptions): Promise<Redis> {
  const redis = new Redis(options);
  redis.on('error', () => undefined);
  onTestFinished(() => redis.disconnect());
  await redis.ping();
  return redis;
}

describe.skipIf(program === undefined)('a worker', () => {
  test('reports a server that is out of memory', async () => {
    await withRedisServer(program!, async (server) => {
      const redis = await connect(optionsFor(server));
      await server.ask('CONFIG', 'SET', 'maxmemory', '1');
      let reports = 0;
      await sendJobResult(redis, JOB, OUTCOME, () => reports++);
      expect(reports).toBe(1);
    });
  });

  test('does not take a moved slot for a lack of memory', async () => {
    await withRedisCluster(program!, 2, async (nodes) => {
      const [next, owner] = nodes as [TestRedisServer, TestRedisServer];
      const redis = await connect(withRedisClusterConnector(optionsFor(owner)));
      const slot = await owner.ask('CLUSTER', 'KEYSLOT', redisKeys.prefix);
      const nextId = await next.ask('CLUSTER', 'MYID');
      await next.ask('CLUSTER', 'SETSLOT', slot, 'IMPORTING', await owner.ask('CLUSTER', 'MYID'));
      for (const { ask } of [next, owner]) await ask('CLUSTER', 'SETSLOT', slot, 'NODE', nextId);
      await next.ask('SET', redisKeys.run(JOB.run), '1');
      let reports = 0;
      await sendJobResult(redis, JOB, OUTCOME, () => reports++);
      expect(reports).toBe(0);
      const results = await redis.lrangeBuffer(redisKeys.results(JOB.run), 0, -1);
      expect(new Set(results.map(String))).toEqual(new Set(['\x07\0\0\0outcome']));
    });
  });
});
