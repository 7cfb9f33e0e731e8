/**
 * Tests `tune` on excerpts of the logs that `run --keep-logs` kept of etcd 3.4.16 and Redis 8.8.0, with the
 * scenario of `node-logs.nightly.live.test.ts`: the leader is paused for 7 s, then partitioned for 7 s, and
 * finally crashes for good.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { systems } from '../../catalogue/systems/index.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';
import type { LogAnalysisResult } from '../../judge/tuning/result.ts';
import { buildSystemLogReport } from '../../operations/logs/report.ts';
import { analyzeSystemLogs } from '../../operations/logs/system-log.ts';

function readLines(name: string): string[] {
  const path = join(import.meta.dirname, '../../dev/testdata/node-logs', `${name}.log`);
  return readFileSync(path, 'utf8').trimEnd().split('\n');
}

async function analyze(system: string, lines: readonly string[]): Promise<LogAnalysisResult> {
  const path = join(createTestFolder(), 'node.log');
  writeFileSync(path, `${lines.join('\n')}\n`);
  const { signal } = new AbortController();
  return (await analyzeSystemLogs({ logs: [path], system, signal, out: `${path}.fltrace` })).history;
}

describe('etcd, where the faults struck n1, n2 and n3 in turn', () => {
  const [n1, n2, n3] = ['3ebc01aec68d6d70', 'ee274cacce804b21', 'fe9c64eaf3991d47'];

  test.each([
    ['n1', 1, [`${n2} 5746`, `${n3} null`]],
    ['n2', 1, [`${n1} 5698`, `${n3} null`]],
    ['n3', undefined, [`${n1} 5687`, `${n2} 6170`]],
  ])('%s counts its own step-down once, and suspects only the others', async (node, stepDowns, alarms) => {
    const result = await analyze('etcd', readLines(`etcd-${node}`));
    expect(result.stepDowns).toBe(stepDowns);
    expect(result.suspicions.map(({ peer, lasted }) => `${peer} ${lasted}`)).toEqual(alarms);
  });

  test('the report neither rules out a longer timeout nor infers a crash', async () => {
    const { title, sections } = buildSystemLogReport(
      await analyze('etcd', readLines('etcd-n1')),
      systems['etcd']!,
    );
    expect(title).toMatch(/stalled .* This node lost its leadership once\.$/);
    expect(title).not.toContain('timeout');
    expect(JSON.stringify(sections)).toContain(
      'For 1 alarm, the log does not show whether the peer came back.',
    );
  });

  test('a step-down alone is a result', async () => {
    const lines = readLines('etcd-n2').filter((line) => line.includes('07:40:56'));
    const result = await analyze('etcd', lines);
    expect(result).toMatchObject({ stepDowns: 1, suspicions: [] });
    expect(result).not.toHaveProperty('unread');
  });

  test('an election whose suspicion was filtered out is not called unparsed', async () => {
    const lines = readLines('etcd-n3').filter((line) => !line.includes('lost leader'));
    await expect(analyze('etcd', lines)).rejects.toThrow('but no “lost leader” near them');
  });
});

test('what an etcd leader logs about a crashed follower is known, and an unknown failure is not', async () => {
  const lines = readLines('etcd-follower-crash');
  expect(await analyze('etcd', lines)).toMatchObject({ suspicions: [], unread: expect.any(String) });
  await expect(analyze('etcd', [...lines, 'peer fe9c is unreachable'])).rejects.toMatchObject({
    code: 'unread-input',
    where: `node.log:${lines.length + 1}`,
  });
});

describe('Redis Sentinel, where the faults struck n1, n3 and n3', () => {
  const system = 'redis-sentinel:down-after-milliseconds=2000';

  test.each([
    ['n1', 2, ['10.0.0.3:6379 null']],
    ['n2', 2, ['10.0.0.1:6379 4483', '10.0.0.3:6379 4188', '10.0.0.3:6379 null']],
    ['n3', 1, ['10.0.0.1:6379 4392', '10.0.0.1:6379 4709', '10.0.0.2:6379 6232']],
  ])('%s counts one alarm for a master that stays down after a failover', async (node, failovers, alarms) => {
    const result = await analyze(system, readLines(`redis-sentinel-${node}`));
    const ofDataServers = result.suspicions.filter(({ peer }) => peer.endsWith(':6379'));
    expect(ofDataServers.map(({ peer, lasted }) => `${peer} ${lasted}`)).toEqual(alarms);
    expect(result.failovers).toBe(failovers);
    // No timeout below the 7 s of the faults would have avoided an alarm.
    expect(result.options.find(({ value }) => value === 5000)!.avoided).toBe(0);
  });

  test.each([
    ['as TILT mode ends', '40.329', 0],
    ['well after TILT mode', '30.329', 1],
  ])('a brief alarm %s', async (_, tiltEnd, avoided) => {
    const { options } = await analyze(system, [
      '36:X 03 Jan 2027 00:43:00.284 # +tilt #tilt mode entered',
      `36:X 03 Jan 2027 00:43:${tiltEnd} # -tilt #tilt mode exited`,
      '36:X 03 Jan 2027 00:43:40.329 # +sdown master mymaster 10.0.0.2 6379',
      '36:X 03 Jan 2027 00:43:40.531 # -sdown master mymaster 10.0.0.2 6379',
    ]);

    // A silence that began in TILT mode can be much longer than the timeout plus the alarm.
    expect(options.find(({ value }) => value === 3000)!.avoided).toBe(avoided);
  });

  test('a suspicion long after the failover is a new alarm', async () => {
    const lines = readLines('redis-sentinel-n1').map((line) => line.replace('07:42:49.553', '07:52:49.553'));
    expect((await analyze(system, lines)).suspicions).toMatchObject([
      { cameBack: true },
      {},
      { lasted: null },
    ]);
  });

  test('the lines of a data server do not stop a log without suspicions, but are no result alone', async () => {
    const lines = readLines('redis-sentinel-n1').filter((line) => !/[so]down/.test(line));
    expect(await analyze(system, lines)).toMatchObject({ suspicions: [], failovers: 2 });
    const ofDataServer = lines.filter((line) => !line.includes(':X '));
    await expect(analyze(system, ofDataServer)).rejects.toMatchObject({ code: 'not-enough-data' });
  });
});
