import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { flatline } from '../../../dev/testing/cli.ts';
import { createTestFolder, writeTestFiles } from '../../../dev/testing/projects.ts';
import type { SettingsAnalysisResult } from '../../../judge/tuning/result.ts';

const DEPLOYMENT = `kind: Deployment
spec:
  template:
    spec:
      containers:
        - name: manager
          args: [--leader-elect-lease-duration=15s, --leader-elect-renew-deadline=10s, --leader-elect-retry-period=2s]
`;

test('a manifest alone: what it means, what it costs, and how to record', async () => {
  const cwd = createTestFolder();
  writeTestFiles(cwd, { 'deployment.yaml': DEPLOYMENT });
  const args = ['tune', '--system', 'kubernetes', '--settings', 'deployment.yaml'];
  const { exitCode, stdout } = await flatline(args, { cwd });
  expect(exitCode).toBe(0);
  expect(stdout.replaceAll(/\s+/g, ' ')).toMatch(
    /^Kubernetes leader election: failover takes about 17 s \(worst case 24 s\)\..* tolerated downtime of the store 8 s /,
  );
  expect(stdout).toMatch(/^> 15s \(current\) +10s +13 s +4.8 s +8 s +24 s$/m);
  expect(stdout.replaceAll('\n', ' ')).toContain(
    'tune week.fltrace --system kubernetes --settings deployment.yaml',
  );
});

test('shows published measurements only with --verbose', async () => {
  const cwd = createTestFolder();
  const brief = await flatline(['tune', '--system', 'kafka'], { cwd });
  expect(brief.stdout).not.toContain('one phone on 4G');
  const verbose = await flatline(['tune', '--system', 'kafka', '--verbose'], { cwd });
  expect(verbose.stdout).toMatch(/one phone on 4G +24 hours +none \(max 4\.7 s\)/);
  expect(verbose.stderr).not.toContain('has no effect');
});

test('JSON keeps the released name of a place that the report words differently', async () => {
  const cwd = createTestFolder();
  const text = await flatline(['tune', '--system', 'kafka', '--verbose'], { cwd });
  expect(text.stdout).toContain('Azure host maintenance');
  const json = await flatline(['tune', '--system', 'kafka', '--json'], { cwd });
  expect(JSON.parse(json.stdout).yardsticks.places).toContainEqual(
    expect.objectContaining({ where: 'Azure host maintenance' }),
  );
});

test('without any input, shows an example of each kind', async () => {
  const { exitCode, stderr } = await flatline(['tune'], { cwd: createTestFolder() });
  expect(exitCode).toBe(64);
  expect(stderr).toMatch(/^error: nothing to tune \[missing-value\]/);
  expect(stderr).toMatch(/--settings deployment\.yaml\n.*sentinel\.log\n.*week\.fltrace/);
});

test('a leader that gives up long before others take over', async () => {
  const system = 'kubernetes:lease-duration=60s,renew-deadline=10s';
  const { stdout } = await flatline(['tune', '--system', system], { cwd: createTestFolder() });
  expect(stdout.replaceAll(/\s+/g, ' ')).toContain('A longer renew-deadline avoids this');
});

test('neither a recording nor settings: the defaults, also as JSON', async () => {
  const cwd = createTestFolder();
  const { exitCode, stdout } = await flatline(
    ['tune', '--system', 'kafka:session.timeout.ms=10000', '--json'],
    {
      cwd,
    },
  );
  expect(exitCode).toBe(0);
  const result = JSON.parse(stdout) as SettingsAnalysisResult;
  expect(result).toMatchObject({
    schema: 'flatline-answer/1',
    today: { 'session.timeout.ms': 10_000, 'heartbeat.interval.ms': 3000 },
    interval: 1000,
  });
  expect(result.survives).toEqual({ pause: 7000, outage: 3396 });
  expect(result.options.find(({ changes }) => changes['session.timeout.ms'] === 45_000)).toMatchObject({
    survives: { pause: 42_000, outage: 20_896 },
    // Programs that were written for earlier versions of flatline read this key.
    falsePositives: { datacenter: 0, outages: expect.closeTo(47, 0) },
  });
  expect(result.yardsticks).toMatchObject({
    silence: 7000,
    places: [{ atMost: 0 }, { atLeast: 26, atMost: 26 }, { longest: 30_000 }, { where: 'data centers' }],
  });
  expect(JSON.parse(readFileSync(join(cwd, '.flatline/tune/tune.json'), 'utf8'))).toEqual(result);
});

test.each([
  ['', '1 h'],
  [':visibility_timeout=43200s', '12 h'],
])(
  'a time that nothing renews (celery:redis%s) is about the length of tasks, not about networks',
  async (given, time) => {
    const cwd = createTestFolder();
    const { exitCode, stdout } = await flatline(['tune', '--system', `celery:redis${given}`], { cwd });
    expect(exitCode).toBe(0);
    expect(stdout.replaceAll(/\s+/g, ' ')).toMatch(
      new RegExp(
        `^A task that takes longer than ${time} runs twice\\. After a crash, .* within about ${time}\\.`,
      ),
    );
    expect(stdout).not.toMatch(/network|trace record/i);
  },
);

test('no recording is advised that could change nothing', async () => {
  const { stdout } = await flatline(['tune', '--system', 'sidekiq'], { cwd: createTestFolder() });
  expect(stdout).not.toMatch(/trace record/);
});

test('names what matters besides, and the defaults of earlier versions', async () => {
  const cwd = createTestFolder();
  const answer = async (system: string): Promise<string> =>
    (await flatline(['tune', '--system', system], { cwd })).stdout.replaceAll(/\s+/g, ' ');
  const usual = await answer('kafka');
  expect(usual).toContain('max.poll.interval.ms (5 min)');
  expect(usual).toContain('session.timeout.ms 10000. For those versions, use --system kafka:2.8.');
  expect(await answer('kafka:session.timeout.ms=30s')).not.toContain('kafka:2.8');
});

test('advises no patience that the system would ignore', async () => {
  const answer = async (ttl: string): Promise<string> =>
    (await flatline(['tune', '--system', `patroni:ttl=${ttl},retry_timeout=5s`], { cwd: createTestFolder() }))
      .stdout;
  expect(await answer('60s')).toContain('A longer retry_timeout');
  expect(await answer('20s')).not.toContain('A longer retry_timeout');
});

test.each([
  'redis:repl-timeout=5s',
  'cockroachdb:raft:COCKROACH_RAFT_ELECTION_TIMEOUT_TICKS=3',
  'bullmq:bull:lockRenewTime=30s',
  'tikv:store-disconnected:raftstore.pd-store-heartbeat-tick-interval=60s',
])('fails a timeout that is over before the next heartbeat (%s)', async (system) => {
  const { exitCode, stdout } = await flatline(['tune', '--system', system], { cwd: createTestFolder() });
  expect(stdout).toMatch(/^.*: live peers are suspected without a/);
  expect(stdout).not.toMatch(/ -\d/);
  expect(exitCode).toBe(1);
});

test.each([
  [['--target', 'false_positive_rate < 1/d'], /--target needs a trace/, 2],
  [['--settings', 'no.yaml'], /no\.yaml/, 64],
])('does not pass with %j', async (args, says, expected) => {
  const { exitCode, stderr } = await flatline(['tune', '--system', 'akka', ...args], {
    cwd: createTestFolder(),
  });
  expect(stderr).toMatch(says);
  expect(exitCode).toBe(expected);
});

test('the name of a system in place of a recording: says which flag it needs', async () => {
  const { exitCode, stderr } = await flatline(['tune', 'kafka'], { cwd: createTestFolder() });
  expect([exitCode, stderr]).toEqual([64, expect.stringContaining('did you mean --system kafka?')]);
});

test('a value that an earlier version had as its default is named, and the row of today’s default', async () => {
  const cwd = createTestFolder();
  const answerTo = async (system: string) =>
    (await flatline(['tune', '--system', system], { cwd })).stdout.replaceAll(/\s+/g, ' ');
  const old = await answerTo('kafka:session.timeout.ms=10s');
  expect(old).toMatch(
    /10000 is the default for Kafka consumers up to 2\.8\. Later versions default to 45000\./,
  );
  expect(old).toMatch(/ 45000 \(default\) 42 s 20 s 48 s /);
  const node = await answerTo('kubernetes:node:node-monitor-grace-period=40s');
  expect(node).toMatch(
    /40s is the default for Kubernetes nodes up to 1\.31\. Later versions default to 50s\./,
  );
  expect(await answerTo('kafka:session.timeout.ms=20s')).not.toContain('Later versions');
});

test('the first sentence and the table name the same longest time', async () => {
  const system = 'redis-sentinel:down-after-milliseconds=1000';
  const { stdout } = await flatline(['tune', '--system', system], { cwd: createTestFolder() });
  const [, longest] = /\(worst case (.*?)\)\.\s/.exec(stdout)!;
  expect(/^> 1000 \(current\) .* (\S+ \S+)$/m.exec(stdout)![1]).toBe(longest);
});
