/** Tests runs whose trials are simulated by `flatline worker` processes, through a real Redis. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { flatline, readLatestResult, spawnFlatline } from '../../dev/testing/cli.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';
import {
  findRedisBinary,
  registerFakeWorker,
  TEST_REDIS_PASSWORD,
  type TestRedisServer,
  waitForStreamOutput,
  withRedisCluster,
  withRedisServer,
} from '../../dev/testing/redis.ts';

const program = await findRedisBinary();

const env = { FLATLINE_REDIS_PASSWORD: TEST_REDIS_PASSWORD };
/** The timeout of each process, in ms. Even on a busy machine, only a process that hangs takes this long. */
const timeout = 280_000;
const runFor = (time: string): string[] => [
  'run',
  'crash',
  '-d',
  'fixed:timeout=1s',
  '--simulate',
  time,
  '--reporter',
  'json',
  '--out',
  'out',
];
/** The shortest run in which workers also sum up the scores of their trials. Its trials form five groups. */
const RUN = runFor('12h');
const GROUPS = 5;

/** Starts worker processes, which are stopped when the test ends. Resolves once they are waiting for jobs. */
async function startWorkers({ address }: TestRedisServer, count: number, flags: readonly string[] = []) {
  const workers = Array.from({ length: count }, () =>
    spawnFlatline(['worker', address, '-j', '1', ...flags], { cwd: createTestFolder(), env, timeout }),
  );
  onTestFinished(async () => {
    for (const worker of workers) worker.kill('SIGKILL');
    await Promise.allSettled(workers);
  });
  await Promise.all(workers.map((worker) => waitForStreamOutput(worker.stderr, 'is waiting for jobs')));
  return workers;
}

/** Returns the parts of the latest run that must be identical whether or not workers computed it. */
function contentOf(folder: string) {
  const { id, startedAt, tookMs, report, harnessMemory, machine, ...result } = readLatestResult(folder);
  const trace = readFileSync(join(folder, 'out', 'latest', 'traces', 'crash.fltrace'));
  return { result, trace: trace.toString('base64') };
}

describe.skipIf(program === undefined)('workers', { timeout }, () => {
  const withServer = (use: (server: TestRedisServer) => Promise<void>): Promise<void> =>
    withRedisServer(program!, use);
  let known: ReturnType<typeof contentOf> | undefined;
  const alone = async () => {
    const cwd = createTestFolder();
    if (!known) {
      expect((await flatline(RUN, { cwd })).exitCode).toBe(0);
      known = contentOf(cwd);
    }
    return known;
  };

  test('compute the same bytes as one machine, also if two of four are killed', async () => {
    await withServer(async (server) => {
      const workers = await startWorkers(server, 4);
      const cwd = createTestFolder();
      const run = spawnFlatline([...RUN, '--workers', server.address], { cwd, env, timeout });
      await waitForStreamOutput(run.stderr, 'recording to');
      for (const worker of workers.slice(0, 2)) worker.kill('SIGKILL');
      expect((await run).exitCode).toBe(0);
      expect(contentOf(cwd)).toEqual(await alone());
      for (const worker of workers.slice(2)) worker.kill('SIGINT');
      for (const worker of workers.slice(2)) {
        const computed = Number(/processed (\d+) job/.exec((await worker).stderr)![1]);
        expect(computed).toBeGreaterThan(0);
        expect(computed).toBeLessThanOrEqual(GROUPS);
      }
      // Every key that remains in Redis has an expiry time.
      const names = (await server.ask('KEYS', '*')).split('\n').filter(Boolean);
      const NEVER = '-1';
      for (const name of names) expect(await server.ask('TTL', name), name).not.toBe(NEVER);
    });
  });

  test('go on when the server is back', async () => {
    await withServer(async (server) => {
      // Start only one worker, so that the run is still unfinished when the server stops.
      void (await startWorkers(server, 1));
      const cwd = createTestFolder();
      const run = spawnFlatline([...RUN, '--workers', server.address], { cwd, env, timeout });
      await waitForStreamOutput(run.stderr, 'recording to');
      await server.stop();
      await server.start();
      const { exitCode, stderr } = await run;
      expect(stderr.match(/is not responding; waiting to reconnect/g)).toHaveLength(1);
      expect(exitCode).toBe(0);
      expect(contentOf(cwd)).toEqual(await alone());
    });
  });

  test('compute the same bytes on a cluster of one node, which may restart', async () => {
    await withRedisCluster(program!, 1, async ([node]) => {
      void (await startWorkers(node!, 1));
      const cwd = createTestFolder();
      const run = spawnFlatline([...RUN, '--workers', node!.address], { cwd, env, timeout });
      await waitForStreamOutput(run.stderr, 'recording to');
      await node!.stop();
      await node!.start();
      expect((await run).exitCode).toBe(0);
      expect(contentOf(cwd)).toEqual(await alone());
    });
  });

  test('find their node in a cluster of three, and the one that takes over from it', async () => {
    await withRedisCluster(program!, 3, async (nodes) => {
      const [first, replica, owner] = nodes as [TestRedisServer, TestRedisServer, TestRedisServer];
      const id = await owner.ask('CLUSTER', 'MYID');
      await expect.poll(() => replica.ask('CLUSTER', 'REPLICATE', id), { timeout }).toBe('OK');
      void (await startWorkers(first, 1));
      const cwd = createTestFolder();
      const run = spawnFlatline([...RUN, '--workers', owner.address], { cwd, env, timeout });
      await waitForStreamOutput(run.stderr, 'recording to');
      await owner.stop();
      await replica.ask('CLUSTER', 'FAILOVER', 'TAKEOVER');
      const { exitCode, stderr } = await run;
      expect(stderr).toContain('reconnected to');
      expect(exitCode).toBe(0);
      expect(contentOf(cwd)).toEqual(await alone());
    });
  });

  test('name a server that deletes keys, and work all the same, also where CONFIG is forbidden', async () => {
    const managed = ['--maxmemory', '500mb', '--maxmemory-policy', 'volatile-lru'];
    await withRedisServer(
      program!,
      async (server) => {
        await server.ask('ACL', 'SETUSER', 'default', '-config', 'resetkeys', '~flatline:*');
        const [worker] = await startWorkers(server, 1);
        const run = await flatline([...runFor('10m'), '--workers', server.address], {
          cwd: createTestFolder(),
          env,
        });
        expect(run.exitCode).toBe(0);
        worker!.kill('SIGINT');
        for (const { stderr } of [run, await worker!])
          expect(stderr.match(/volatile-lru.*noeviction/g)).toHaveLength(1);
      },
      managed,
    );
  });

  test('run files of users only if they were told to trust them', async () => {
    const cwd = createTestFolder();
    writeFileSync(join(cwd, 'limit.ts'), 'export const limit = 1000;');
    writeFileSync(
      join(cwd, 'mine.ts'),
      `import { defineDetector } from 'flatline';
       import { limit } from './limit.ts';
       export default defineDetector({ create: () => ({ heartbeat: (at) => at + limit }) });`,
    );
    const run = ['run', 'crash', '-d', './mine.ts', '--simulate', '1h', '--reporter', 'json', '--out', 'out'];
    const rows = (folder: string) => readLatestResult(folder).scenarios[0]!.rows;
    await withServer(async (server) => {
      for (const flags of [[], ['--trust']]) {
        const workers = await startWorkers(server, 1, flags);
        const { exitCode, stderr } = await spawnFlatline([...run, '--workers', server.address], { cwd, env });
        expect(stderr).toContain('1 worker with 1 thread');
        expect(exitCode).toBe(0);
        expect(rows(cwd)[0]).toMatchObject({ metrics: { false_positives: { value: 0 } } });
        workers[0]!.kill('SIGINT');
        expect((await workers[0]!).stderr).toMatch(/processed [1-9]\d* job/);
      }
    });
  });

  test('of another version take no part, and their queue needs its password', async () => {
    await withServer(async (server) => {
      const other = { name: 'old:1', version: '0.1.0', build: 'x', threads: 8, trusts: false };
      await registerFakeWorker(server, other);
      await registerFakeWorker(server, { ...other, name: 'new:1', version: '9.0.0' });
      const [worker] = await startWorkers(server, 1);
      const short = runFor('10m');
      const { stderr } = await flatline([...short, '--workers', server.address], {
        cwd: createTestFolder(),
        env,
      });
      expect(stderr).toMatch(/skipping worker old:1: it runs flatline 0\.1\.0, but this run uses /);
      expect(stderr).toMatch(/skipping worker new:1: it runs flatline 9\.0\.0/);
      worker!.kill('SIGINT');

      const wrong = { FLATLINE_REDIS_PASSWORD: 'secret-guess' };
      const refused = await flatline([...short, '--workers', server.address], { env: wrong });
      expect(refused.exitCode).toBe(69);
      expect(refused.stderr).toContain('rejected the username or password');
      expect(refused.stderr).not.toContain('secret-guess');
    });
  });
});
