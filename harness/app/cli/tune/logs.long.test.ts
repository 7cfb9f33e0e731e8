import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { flatline } from '../../../dev/testing/cli.ts';
import { createTestFolder, writeTestFiles } from '../../../dev/testing/projects.ts';

const line = (time: string, state: string, peer: string): string =>
  `2026-12-${time} INFO  akka.cluster.Cluster - Cluster Node [akka://a@a:1] - Marking node as ${state} [Member(akka://a@${peer}:1, Up)].\n`;
const FIRST = line('01 08:00:00,000', 'UNREACHABLE', 'b') + line('01 08:00:00,700', 'REACHABLE', 'b');
const SECOND =
  line('04 08:00:00,000', 'UNREACHABLE', 'b') +
  line('04 08:00:03,500', 'REACHABLE', 'b') +
  line('05 08:00:00,000', 'UNREACHABLE', 'c');

test('counts what longer timeouts would have avoided, and gives no advice', async () => {
  const cwd = createTestFolder();
  writeFileSync(join(cwd, 'akka.log.1.gz'), gzipSync(FIRST));
  writeFileSync(join(cwd, 'akka.log'), SECOND);
  writeFileSync(
    join(cwd, 'application.conf'),
    'akka.cluster.failure-detector.acceptable-heartbeat-pause = 8s\n',
  );
  const { exitCode, stdout } = await flatline(
    ['tune', 'akka.log.1.gz', 'akka.log', '--system', 'akka', '--settings', 'application.conf', '--quiet'],
    { cwd },
  );
  expect(exitCode).toBe(2);
  expect(stdout).toMatch(
    /^Akka Cluster suspected peers 3 times in 4 days\. 2 alarms cleared within\s3\.5\ss\.$/m,
  );
  expect(stdout).toMatch(/^> 8s \(current\)/m);
  expect(stdout).toMatch(/^ {2}12s .* 2 of 2$/m);
  expect(stdout).toContain('alarms avoided: the value would have prevented at least this many alarms');
  expect(stdout).toContain('A log is not enough for a recommendation (exit code 2).');
  expect(stdout).toMatch(/trace record --host 0\.0\.0\.0 --interval 1s/);
  expect(stdout).toMatch(/trusted network\..*--peers/s);
  const wide = stdout
    .split('\n')
    .filter((text) => text.length > 80 && !text.includes('npm run') && !text.includes('npx flatline'));
  expect(wide).toEqual([]);
  const { options } = JSON.parse(readFileSync(join(cwd, '.flatline/tune/tune.json'), 'utf8'));
  expect(options).toHaveLength(3);
});

test('the settings that a log states win over those of the file', async () => {
  const cwd = createTestFolder();
  writeFileSync(join(cwd, 'etcd.yaml'), 'election-timeout: 1000\n');
  writeFileSync(
    join(cwd, 'etcd.log'),
    `08:00:00.1 I | etcdserver: election = 5000ms
08:00:10.1 I | raft: raft.node: 8211f1d0f64f3269 lost leader 91bc3c398fb3c146 at term 8
08:00:14.1 I | raft: raft.node: 8211f1d0f64f3269 elected leader 91bc3c398fb3c146 at term 9
`,
  );
  const { stdout } = await flatline(
    ['tune', 'etcd.log', '--system', 'etcd', '--settings', 'etcd.yaml', '--json'],
    { cwd },
  );
  expect(JSON.parse(stdout)).toMatchObject({
    today: { 'election-timeout': 5000 },
    stated: ['election-timeout'],
    undated: true,
    settingsFile: { set: [], notes: [expect.stringContaining('5000')] },
  });
});

test('what the node did itself comes first, and what helps against it', async () => {
  const cwd = createTestFolder();
  const answerTo = async (system: string, log: string): Promise<string> => {
    writeFileSync(join(cwd, 'a.log'), log);
    return (await flatline(['tune', 'a.log', '--system', system], { cwd })).stdout.replaceAll(/\s+/g, ' ');
  };
  const slow = await answerTo(
    'kafka',
    '2026-12-18 14:02:11.345 WARN [Consumer clientId=a, groupId=b] consumer poll timeout has expired. This means\n',
  );
  expect(slow).toMatch(/^Likely cause: this node exceeded .* Raise max\.poll\.interval\.ms/);
  expect(slow).not.toMatch(/trace record/);
  const tilted = await answerTo(
    'redis-sentinel',
    `1:X 03 Dec 2026 09:00:00.100 # +sdown master m 10.0.0.1 6379
1:X 03 Dec 2026 09:00:02.100 # +switch-master m 10.0.0.1 6379 10.0.0.2 6379
1:X 03 Dec 2026 09:00:09.100 # -sdown slave 10.0.0.1:6379 10.0.0.1 6379 @ m 10.0.0.2 6379
1:X 05 Dec 2026 09:00:00.100 # +tilt #tilt mode entered
`,
  );
  expect(tilted).toMatch(
    /^The node that wrote this log stalled.* suspected a peer once .* The log shows 1 failover\./,
  );
});

test('a consumer that came back has another id, and its client id says who it is', async () => {
  const cwd = createTestFolder();
  const [before, after] = ['1c5f9d2e', '2d6f9d2e'].map((id) => `shop-1-${id}-0b1a-4c43-9b6e-3f1f2d8f6a10`);
  writeTestFiles(cwd, {
    'consumer.properties': 'session.timeout.ms=10000\n',
    'server.log': `[2026-12-01 08:00:10,100] INFO [GroupCoordinator 3]: Member ${before} in group orders has failed, removing it from the group (kafka.coordinator.group.GroupCoordinator)
[2026-12-01 08:00:10,101] INFO [GroupCoordinator 3]: Preparing to rebalance group orders in state PreparingRebalance with old generation 7 (__consumer_offsets-11) (reason: removing member ${before} on heartbeat expiration) (kafka.coordinator.group.GroupCoordinator)
[2026-12-01 08:00:13,100] INFO [GroupCoordinator 3]: Dynamic member with unknown member id joins group orders in PreparingRebalance state. Created a new member id ${after} and request the member to rejoin with this id. (kafka.coordinator.group.GroupCoordinator)
`,
  });
  const args = ['tune', 'server.log', '--system', 'kafka', '--settings', 'consumer.properties'];
  const { stdout } = await flatline(args, { cwd });
  expect(stdout).toMatch(/^> 10000 \(current\) +13 s$/m);
  expect(stdout).toMatch(/^ {2}15000 +18 s +1 of 1$/m);
  expect(stdout).toMatch(/^ {2}45000 \(default\) /m);
  const { suspicions, failovers } = JSON.parse(readFileSync(join(cwd, '.flatline/tune/tune.json'), 'utf8'));
  expect([suspicions[0].lasted, failovers]).toEqual([3000, undefined]);
});

const SENTINEL = `1:X 03 Dec 2026 09:00:00.100 # +sdown master m 10.0.0.1 6379
1:X 03 Dec 2026 09:00:02.100 # -sdown master m 10.0.0.1 6379
`;

test('recognizes the system from the log, or from its settings', async () => {
  const cwd = createTestFolder();
  writeTestFiles(cwd, {
    'a.log': SENTINEL,
    'a.conf': 'sentinel monitor m 10.0.0.1 6379 2\nsentinel down-after-milliseconds m 2000\n',
    'akka.log': FIRST,
    'b.yaml': 'args: [--leader-elect-lease-duration=30s]\nlivenessProbe:\n  periodSeconds: 5\n',
    'b.log': `I1201 08:00:10.100000       1 leaderelection.go:280] failed to renew lease app/operator: timed out\n`,
  });
  const systemOf = async (...args: string[]): Promise<string> =>
    JSON.parse((await flatline(['tune', ...args, '--json'], { cwd })).stdout).system;
  expect(await systemOf('a.log')).toBe('redis-sentinel');
  expect(await systemOf('a.log', '--settings', 'a.conf')).toBe('redis-sentinel');
  expect(await systemOf('b.log', '--settings', 'b.yaml')).toBe('kubernetes');
  const { exitCode, stderr } = await flatline(['tune', 'akka.log'], { cwd });
  expect(stderr).toMatch(/--system akka or --system pekko/);
  expect(exitCode).toBe(64);
});

test('alarms without a failover, where a log would name it', async () => {
  const cwd = createTestFolder();
  writeTestFiles(cwd, { 'a.log': SENTINEL });
  const { stdout } = await flatline(['tune', 'a.log', '--system', 'redis-sentinel', '--json'], { cwd });
  expect(JSON.parse(stdout)).toMatchObject({ failovers: 0, suspicions: [{ lasted: 2000 }] });
});

test.each([
  [['--target', 'detection_time < 1s'], /--target has no effect with a log/],
  [['--settings', 'missing.conf'], /cannot read the settings file/],
])('rejects %j', async (flags, says) => {
  const cwd = createTestFolder();
  writeFileSync(join(cwd, 'akka.log'), FIRST);
  const { exitCode, stderr } = await flatline(['tune', 'akka.log', '--system', 'akka', ...flags], { cwd });
  expect(stderr).toMatch(says);
  expect(exitCode).toBe(64);
});
