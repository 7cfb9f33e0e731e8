/** Tests the Redis writer of `flatline outage` against real servers. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, onTestFinished, test } from 'vitest';
import { parseUrlWithCredentials } from '../../../../base/secrets/address.ts';
import { createTestFolder } from '../../../../dev/testing/projects.ts';
import {
  findRedisBinary,
  TEST_REDIS_PASSWORD,
  type TestRedisServer,
  waitForStreamOutput,
  withRedisCluster,
  withRedisServer,
} from '../../../../dev/testing/redis.ts';
import { PortPool } from '../../../../run/cluster/live/ports.ts';
import { ClusterUnavailableError, type OutageWriter, RejectedLoginError } from '../writer.ts';
import { interpretRedisAddress } from './address.ts';
import { createRedisWriter } from './writer.ts';

const program = await findRedisBinary();
const never = new AbortController().signal;
const PASSWORD = encodeURIComponent(TEST_REDIS_PASSWORD);
const POLL = { timeout: 60_000 };

const hostOf = ({ address }: TestRedisServer): string => new URL(address).host;
const portOf = ({ address }: TestRedisServer): string => new URL(address).port;

function createWriter(address: string): Promise<OutageWriter> {
  return createRedisWriter(interpretRedisAddress(parseUrlWithCredentials(address, 'test')), 30_000, never);
}

/** Returns "stored", or the error message. */
function tryWrite(writer: OutageWriter, number: number): Promise<string> {
  return writer.write(number, never).then(
    () => 'stored',
    (error: Error) => error.message,
  );
}

/** Starts a Sentinel that monitors a master under the name `shop`, and returns its host and port. */
async function startSentinel(master: TestRedisServer, ...settings: string[]): Promise<string> {
  const port = await (await PortPool.open()).take();
  const file = join(createTestFolder(), 'sentinel.conf');
  const lines = [`port ${port}`, 'bind 127.0.0.1', `sentinel monitor shop 127.0.0.1 ${portOf(master)} 2`];
  writeFileSync(file, `${[...lines, ...settings].join('\n')}\n`);
  const sentinel = execa(program!, [file, '--sentinel'], { reject: false, stdin: 'ignore' });
  onTestFinished(async () => {
    sentinel.kill();
    await sentinel;
  });
  await waitForStreamOutput(sentinel.stdout, '+monitor');
  return `127.0.0.1:${port}`;
}

describe.skipIf(program === undefined)('the Redis writer', () => {
  test('writes to the database of the address, or not at all', async () => {
    await withRedisServer(program!, async (server) => {
      const writer = await createWriter(`redis://${PASSWORD}@${hostOf(server)}/3`);
      await writer.write(17, never);
      expect(await writer.read!(never)).toEqual([17]);
      expect(await server.ask('-n', '3', 'SMEMBERS', 'flatline')).toBe('17');
      const missing = await createWriter(`redis://${PASSWORD}@${hostOf(server)}/99`);
      expect(await tryWrite(missing, 18)).toMatch(/DB index is out of range/);
      expect(await server.ask('DBSIZE')).toBe('0');
    });
  });

  test('reports the name and version of the server', async () => {
    const { stdout } = await execa(program!, ['--version']);
    const [, name, version] = /^(\w+) server v=([\d.]+)/i.exec(stdout)!;
    await withRedisServer(program!, async (server) => {
      const writer = await createWriter(`redis://${PASSWORD}@${hostOf(server)}`);
      expect(await writer.identify!(never)).toBe(`${name} ${version}`);
    });
  });

  test('says why a server cannot be used', async () => {
    await withRedisServer(program!, async (server) => {
      const host = hostOf(server);
      await expect(createWriter(`redis://${host}`)).rejects.toThrow(/^NOAUTH/);
      await expect(createWriter(`redis://:wrong@${host}`)).rejects.toThrow(/^WRONGPASS/);
      const invalid = { code: 'invalid-value' };
      await expect(createWriter(`redis-cluster://:${PASSWORD}@${host}`)).rejects.toMatchObject(invalid);
      await expect(createWriter(`redis://${await startSentinel(server)}`)).rejects.toMatchObject(invalid);
      await server.stop();
      await expect(createWriter(`redis://${host}`)).rejects.toThrow(ClusterUnavailableError);
      await expect(createWriter(`redis://${host}`)).rejects.toThrow(/ECONNREFUSED/);
    });
  });

  test('gives up on a login only if every host rejects it', async () => {
    await withRedisServer(program!, (first) =>
      withRedisServer(program!, async (second) => {
        const hosts = `${hostOf(first)},${hostOf(second)}`;
        await expect(createWriter(`redis://${hosts}`)).rejects.toThrow(RejectedLoginError);
        await expect(createWriter(`redis://:wrong@${hosts}`)).rejects.toThrow(RejectedLoginError);
        const sentinels = [await startSentinel(first), await startSentinel(first, 'requirepass own')];
        for (const sentinel of sentinels) {
          const writer = await createWriter(`redis-sentinel://:wrong@${sentinel}/shop`);
          await expect
            .poll(() => writer.write(1, never).catch((error: unknown) => error), POLL)
            .toBeInstanceOf(RejectedLoginError);
        }
        await second.stop();
        await expect(createWriter(`redis://:wrong@${hosts}`)).rejects.toThrow(ClusterUnavailableError);
        await expect(createWriter(`redis://:wrong@${hosts}`)).rejects.toThrow('WRONGPASS');
      }),
    );
  });

  test('needs no permission beyond its two commands, and passes over a replica', async () => {
    await withRedisServer(program!, (master) =>
      withRedisServer(program!, async (replica) => {
        for (const { ask } of [master, replica])
          await ask('ACL', 'SETUSER', 'app', 'on', '>secret', '~flatline', '+sadd', '+smembers');
        await replica.ask('REPLICAOF', '127.0.0.1', portOf(master));
        const writer = await createWriter(`redis://app:secret@${hostOf(replica)},${hostOf(master)}`);
        await expect.poll(() => tryWrite(writer, 17), POLL).toBe('stored');
        await master.stop();
        await replica.ask('REPLICAOF', 'NO', 'ONE');
        await expect.poll(() => tryWrite(writer, 18), POLL).toBe('stored');
        expect(await replica.ask('SMEMBERS', 'flatline')).toBe('18');
      }),
    );
  });

  test('logs in to Sentinels and to their master separately', async () => {
    await withRedisServer(program!, async (master) => {
      await master.ask('ACL', 'SETUSER', 'app', 'on', '>secret', '~*', '+@all');
      const open = await startSentinel(master);
      const locked = await startSentinel(master, 'requirepass own');
      const same = await startSentinel(master, `requirepass "${TEST_REDIS_PASSWORD}"`);
      const expectOutcome = async (address: string, number: number, outcome: RegExp): Promise<void> => {
        const writer = await createWriter(`redis-sentinel://${address}`);
        await expect.poll(() => tryWrite(writer, number), POLL).toMatch(outcome);
      };
      await expectOutcome(`app:secret@${open}/shop`, 1, /^stored$/);
      await expectOutcome(`app:secret@${locked}/shop?sentinelPassword=own`, 2, /^stored$/);
      await expectOutcome(`:${PASSWORD}@${same}/shop`, 3, /^stored$/);
      await expectOutcome(`app:secret@${locked},${same}/shop`, 4, /WRONGPASS.*sentinelPassword/);
      await expectOutcome(`${locked}/shop`, 5, /NOAUTH.*sentinelPassword/);
      await expectOutcome(`app:secret@${open}`, 6, /no master named mymaster/);
      const reader = await createWriter(`redis-sentinel://app:secret@${open}/shop`);
      expect(await reader.read!(never)).toEqual([1, 2, 3]);
    });
  });

  test('writes to every shard, follows ASK and MOVED, and outlives the named node', async () => {
    await withRedisCluster(program!, 3, async (nodes) => {
      const [large, named, small] = nodes as [TestRedisServer, TestRedisServer, TestRedisServer];
      const address = `redis://:${PASSWORD}@${hostOf(named)}`;
      await expect(createWriter(`${address}/3`)).rejects.toMatchObject({ code: 'invalid-value' });
      const writer = await createWriter(address);
      expect(writer.shards).toEqual([
        expect.stringMatching(/^slots 0-\d+,\d+-16383$/),
        expect.stringMatching(/^slots \d+$/),
      ]);
      await named.stop();
      await expect.poll(() => tryWrite(writer, 10), POLL).toBe('stored');
      await expect.poll(() => tryWrite(writer, 11), POLL).toBe('stored');
      const key = await large.ask('KEYS', '*');
      expect(await large.ask('SMEMBERS', key)).toBe('10');
      expect(await small.ask('SMEMBERS', await small.ask('KEYS', '*'))).toBe('11');

      const slot = await large.ask('CLUSTER', 'KEYSLOT', key);
      const smallId = await small.ask('CLUSTER', 'MYID');
      await small.ask('CLUSTER', 'SETSLOT', slot, 'IMPORTING', await large.ask('CLUSTER', 'MYID'));
      await large.ask('CLUSTER', 'SETSLOT', slot, 'MIGRATING', smallId);
      await large.ask('MIGRATE', '127.0.0.1', portOf(small), key, '0', '30000', 'AUTH', TEST_REDIS_PASSWORD);
      expect(await large.ask('SCARD', key)).toMatch(/^ASK/);
      expect(await tryWrite(writer, 12)).toBe('stored');
      for (const { ask } of [small, large]) await ask('CLUSTER', 'SETSLOT', slot, 'NODE', smallId);
      expect(await large.ask('SCARD', key)).toMatch(/^MOVED/);
      expect(await tryWrite(writer, 14)).toBe('stored');
      expect(await writer.read!(never)).toEqual([10, 12, 14, 11]);
    });
  });
});
