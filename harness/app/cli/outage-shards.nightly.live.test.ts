/** Measures a real Redis Cluster in which one shard stops accepting writes and loses its data. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { flatline } from '../../dev/testing/cli.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { findRedisBinary, TEST_REDIS_PASSWORD, withRedisCluster } from '../../dev/testing/redis.ts';
import { readOutageMeasurement } from '../../operations/outage/judge/read.ts';
import { WRITES_JOURNAL_FILE } from '../../operations/outage/trace/format.ts';
import { SHARDED_JOURNAL_VERSION } from '../../trace/journal.ts';

const program = await findRedisBinary();

test.skipIf(program === undefined)('outage fails for a shard that the address does not name', async () => {
  await withRedisCluster(program!, 2, async ([named, struck]) => {
    const folder = join(createTestFolder(), 'out');
    const address = named!.address.replace('//', `//:${encodeURIComponent(TEST_REDIS_PASSWORD)}@`);
    const cli = `${join(program!, '..', 'redis-cli')} -p ${new URL(struck!.address).port} -a '${TEST_REDIS_PASSWORD}'`;
    const fault = `${cli} flushall && ${cli} config set min-replicas-to-write 1 && sleep 3 && ${cli} config set min-replicas-to-write 0`;
    const flags = ['--times', '1', '--calm', '1s', '--max', '1s', '-o', folder];
    const { stdout, exitCode } = await flatline(['outage', '--write', address, '--break', fault, ...flags]);
    expect(exitCode).toBe(1);
    const [trial] = readOutageMeasurement(folder)!.result.settings[0]!.tries;
    expect(trial!.failed).toBeGreaterThan(2900);
    expect(trial!.shard).toMatch(/^slots \d+$/);
    expect(trial!.shards!.map(({ lost }) => lost!.total > 0)).toEqual([false, true]);
    expect(stdout.replace(/\s+/g, ' ')).toContain(`The longest downtime was that of ${trial!.shard}`);
    expect(readFileSync(join(folder, WRITES_JOURNAL_FILE)).readUInt32LE(4)).toBe(SHARDED_JOURNAL_VERSION);
  });
});
