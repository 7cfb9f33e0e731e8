/** Tests how the job queue handles failures of workers and of the server, with a real Redis. */
import { describe, expect, onTestFinished, test } from 'vitest';
import { spawnFlatline } from '../../dev/testing/cli.ts';
import {
  findRedisBinary,
  registerFakeWorker,
  TEST_REDIS_PASSWORD,
  type TestRedisServer,
  waitForStreamOutput,
  withRedisServer,
} from '../../dev/testing/redis.ts';
import { parseQueueAddress } from './address.ts';
import { WorkQueue } from './queue.ts';
import { getCurrentBuild } from './registry.ts';
import { redisKeys } from './work.ts';

const program = await findRedisBinary();

const env = { FLATLINE_REDIS_PASSWORD: TEST_REDIS_PASSWORD };

/**
 * Starts a worker, and resolves once it is waiting for jobs. The caller gets a way to stop the worker and
 * read its output.
 */
async function startWorker({ address }: TestRedisServer) {
  const worker = spawnFlatline(['worker', address, '-j', '1'], { env });
  onTestFinished(async () => {
    worker.kill('SIGKILL');
    await worker;
  });
  await waitForStreamOutput(worker.stderr, 'is waiting for jobs');
  return async () => {
    worker.kill('SIGINT');
    return (await worker).stderr;
  };
}

/** Opens a queue as a run would. The only registered worker is a fake that never takes a job. */
async function openQueue(server: TestRedisServer, stop: AbortSignal) {
  await registerFakeWorker(server, { name: 'nobody:1', ...getCurrentBuild(), threads: 1, trusts: false });
  const where = 'test';
  const queue = await WorkQueue.open({
    address: parseQueueAddress(server.address, env, where),
    where,
    stop,
    say: () => undefined,
  });
  onTestFinished(() => queue.close());
  return queue;
}

describe.skipIf(program === undefined)('the queue', () => {
  test('gives a piece up that has ended several workers', async () => {
    await withRedisServer(program!, async (server) => {
      const queue = await openQueue(server, new AbortController().signal);
      const work = await queue.begin('simulate', undefined);
      const result = work.run({ plans: [] });
      const findPiece = () =>
        server.ask('--scan', '--pattern', `${redisKeys.prefix}:${getCurrentBuild().build}:*-0-0`);
      await expect.poll(findPiece).not.toBe('');
      // Pretend that five workers have died on this job. BullMQ keeps that count in the field `stc`.
      await server.ask('HSET', await findPiece(), 'stc', '5');
      await startWorker(server);
      await expect(result).rejects.toMatchObject({
        code: 'workers-unavailable',
        message: /^5 workers died/,
      });
    });
  });

  test('can be left while the server is away, and keeps nothing for ever', async () => {
    await withRedisServer(program!, async (server) => {
      const stopIdle = await startWorker(server);
      await stopIdle();
      const controller = new AbortController();
      const queue = await openQueue(server, controller.signal);
      for (const name of (await server.ask('KEYS', '*')).split('\n'))
        expect(Number(await server.ask('TTL', name)), name).toBeGreaterThan(0);

      const stopWorker = await startWorker(server);
      await server.stop();
      const begun = queue.begin('simulate', undefined);
      controller.abort();
      await expect(begun).rejects.toMatchObject({ name: 'AbortError' });
      expect(await stopWorker()).toContain('processed 0 jobs');
    });
  });
});
