/**
 * Tests with synthetic logs in the format of each system. `system-log.long.test.ts` reads logs of real
 * installations.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { readTrace } from '../../trace/read.ts';
import { analyzeSystemLogs } from './system-log.ts';

const DAY = 86_400_000;
/**
 * A timestamp in whole seconds may hide up to this many ms. flatline adds them, because it assumes the
 * longest duration that a suspicion can have had.
 */
const REST_OF_SECOND = 999;

function read(system: string, text: string) {
  const folder = createTestFolder();
  const path = join(folder, 'node.log');
  writeFileSync(path, text);
  return analyzeSystemLogs({
    logs: [path],
    system,
    signal: new AbortController().signal,
    out: join(folder, 'node.fltrace'),
  });
}

/** Returns what flatline extracts from a log, and omits the fields that are empty. */
async function findingsIn(system: string, text: string) {
  const { history, recording } = await read(system, text);
  const { suspicions, stated, today, slow, late, undated } = history;
  return {
    suspicions: suspicions.map(({ peer, lasted }) => [peer, lasted]),
    inForce: stated && Object.fromEntries(stated.map((name) => [name, today[name]])),
    slow: slow?.map(({ what, count, longest }) => [what, count, longest]),
    late: late.count > 0 ? late : undefined,
    heartbeats: recording?.heard,
    undated,
  };
}

const AKKA_PEER = 'akka://shop@b:2552';
const akkaMarks = (state: string) =>
  `Cluster Node [akka://shop@a:2552] - Marking node as ${state} [Member(${AKKA_PEER}, Up)].`;

// In each timestamp format, the suspicion lasts from 13 March 2026 at 11:59:58 to 15 March at 13:00:01.
test.each([
  ['ISO 8601', '2026-03-13T11:59:58.250Z', '2026-03-15T13:00:01.750Z', 500],
  ['ISO with a space', '2026-03-13 11:59:58.250', '2026-03-15 13:00:01.750', 500],
  ['ISO in whole seconds', '2026-03-13 11:59:58', '2026-03-15 13:00:01', REST_OF_SECOND],
  ['a short year and spaces', '26 03 13 11:59:58', '26 03 15 13:00:01', REST_OF_SECOND],
  ['no separators', '20260313 11:59:58.250', '20260315 13:00:01.750', 500],
  ['seconds since 1970', '1773403198.250', '1773579601.750', 500],
  ['German', '13.03.2026 11:59:58.250', '15.03.2026 13:00:01.750', 500],
  ['Tomcat', '13-Mar-2026 11:59:58.250', '15-Mar-2026 13:00:01.750', 500],
  ['Common Log Format', '13/Mar/2026:11:59:58 +0000', '15/Mar/2026:13:00:01 +0000', REST_OF_SECOND],
  [
    'Akka.NET in German',
    '[WARNING][13.03.2026 11:59:58][Thread 0004]',
    '[INFO][15.03.2026 13:00:01][Thread 0004]',
    REST_OF_SECOND,
  ],
  [
    'Akka.NET in the US',
    '[WARNING][3/13/2026 11:59:58 AM][Thread 0004]',
    '[INFO][3/15/2026 1:00:01 PM][Thread 0004]',
    REST_OF_SECOND,
  ],
])('measures a suspicion of two days with the date format: %s', async (_, from, until, fraction) => {
  const log = `${from} WARN ${akkaMarks('UNREACHABLE')}\n${until} INFO ${akkaMarks('REACHABLE')}\n`;
  expect(await findingsIn('akka', log)).toEqual({
    suspicions: [[AKKA_PEER, 2 * DAY + 3_603_000 + fraction]],
  });
});

const REDIS_NODE = '7c'.repeat(20);
const hazelcastRemoves = `Mar 13, 2026 2:10:00 PM com.hazelcast.internal.cluster.impl.ClusterHeartbeatManager
WARNING: [10.1.0.1]:5701 [shop] [3.8] Removing Member [10.1.0.2]:5701 - 2b2b because it has not sent any heartbeats for 120000 ms. Now: 2026-03-13 14:10:00.400, last heartbeat time was 2026-03-13 14:07:59.900
`;

test.each([
  [
    'Akka that sends its heartbeats late',
    'akka',
    `2026-03-13 09:00:00,000 WARN Scheduled sending of heartbeat was delayed. Previous heartbeat was sent [9500] ms ago, expected interval is [3000] ms.
2026-03-13 09:05:00,000 WARN Scheduled sending of heartbeat was delayed. Previous heartbeat was sent [7000] ms ago, expected interval is [3000] ms.
`,
    {
      suspicions: [],
      slow: [['sent its heartbeats late', 2, 9500 - 3000]],
      inForce: { 'heartbeat-interval': 3000 },
    },
  ],
  [
    'Akka.NET with two suspicions of one peer',
    'akka',
    [
      ['13.03.2026 09:00:00', 'UNREACHABLE'],
      ['13.03.2026 09:00:02', 'REACHABLE'],
      ['16.03.2026 18:30:00', 'UNREACHABLE'],
      ['16.03.2026 18:30:05', 'REACHABLE'],
    ]
      .map(
        ([time, state]) =>
          `[WARNING][${time}][Thread 0004] Marking node(s) as ${state} [Member(address = akka.tcp://shop@b:4053, Uid=7 status = Up, role=[web,api], upNumber=2)]. Node roles [web]\n`,
      )
      .join(''),
    {
      suspicions: [
        ['akka.tcp://shop@b:4053', 2000 + REST_OF_SECOND],
        ['akka.tcp://shop@b:4053', 5000 + REST_OF_SECOND],
      ],
    },
  ],
  [
    'Consul in syslog',
    'consul',
    `Mar 13 09:00:01 db-1 consul[42]:     2026/03/13 09:00:01 [INFO] memberlist: Suspect db-3 has failed, no acks received
Mar 13 09:00:05 db-1 consul[42]:     2026/03/13 09:00:05 [INFO] memberlist: Marking db-2 as failed, suspect timeout reached (1 peer confirmations)
Mar 13 09:00:05 db-1 consul[42]:     2026/03/13 09:00:05 [INFO] serf: EventMemberFailed: db-2 10.1.0.2
Mar 13 09:00:07 db-1 consul[42]:     2026/03/13 09:00:07 [INFO] serf: EventMemberLeave (forced): db-2 10.1.0.2
Mar 13 09:00:25 db-1 consul[42]:     2026/03/13 09:00:25 [INFO] serf: EventMemberJoin: db-2 10.1.0.2
`,
    { suspicions: [['db-2', 20_000 + REST_OF_SECOND]] },
  ],
  [
    'Consul in Docker Compose',
    'consul',
    `agent_1  |     2026/03/13 09:00:05 [INFO] serf: EventMemberFailed: db-2 10.1.0.2
agent_1  |     2026/03/13 09:02:05 [INFO] serf: EventMemberJoin: db-2 10.1.0.2
agent_3  |     2026/03/13 09:02:06 [INFO] serf: EventMemberJoin: db-2 10.1.0.2
`,
    { suspicions: [['db-2', 120_000 + REST_OF_SECOND]] },
  ],
  [
    'etcd as JSON, with its settings',
    'etcd',
    `{"level":"info","ts":"2026-03-13T09:00:00.000Z","msg":"starting an etcd server","heartbeat-interval":"250ms","election-timeout":"3s"}
{"level":"info","ts":"2026-03-13T09:10:00.200Z","msg":"raft.node: a1 lost leader b2 at term 4"}
{"level":"info","ts":"2026-03-13T09:10:01.100Z","msg":"raft.node: a1 elected leader b2 at term 5"}
`,
    { suspicions: [['b2', 900]], inForce: { 'heartbeat-interval': 250, 'election-timeout': 3000 } },
  ],
  [
    'etcd as text, with its settings',
    'etcd',
    `2026-03-13 09:00:00.000100 I | etcdserver: heartbeat = 200ms
2026-03-13 09:00:00.000200 I | etcdserver: election = 4000ms
2026-03-13 09:10:00.200000 I | raft: raft.node: a1 lost leader b2 at term 4
2026-03-13 09:10:00.900000 I | raft: raft.node: a1 elected leader b2 at term 5
`,
    { suspicions: [['b2', 700]], inForce: { 'heartbeat-interval': 200, 'election-timeout': 4000 } },
  ],
  [
    'etcd with a slow request and a failover',
    'etcd',
    `{"level":"info","ts":"2026-03-13T09:10:00.200Z","msg":"raft.node: a1 lost leader b2 at term 4"}
{"level":"warn","ts":"2026-03-13T09:10:01.000Z","msg":"apply request took too long","took":"1.5s","expected-duration":"100ms"}
{"level":"info","ts":"2026-03-13T09:10:02.200Z","msg":"raft.node: a1 elected leader c3 at term 5"}
`,
    { suspicions: [['b2', null]], slow: [['served requests slowly', 1, 1500]] },
  ],
  [
    'etcd that sends its heartbeats late',
    'etcd',
    `{"level":"warn","ts":"2026-03-13T09:00:00.000Z","msg":"leader failed to send out heartbeat on time","heartbeat-interval":"150ms","exceeded-duration":"310.5ms"}
{"level":"warn","ts":"2026-03-13T09:20:00.000Z","msg":"leader failed to send out heartbeat on time","heartbeat-interval":"150ms","exceeded-duration":"640.5ms"}
`,
    {
      suspicions: [],
      slow: [['sent its heartbeats late', 2, 640.5]],
      inForce: { 'heartbeat-interval': 150 },
    },
  ],
  [
    'etcd 0.4 under runit, with late heartbeats',
    'etcd',
    `2026-03-13_09:00:00.10000 [etcd] Mar 13 09:00:00.100 INFO      | a: warning: heartbeat near election timeout: 190.5ms
2026-03-13_09:30:00.10000 [etcd] Mar 13 09:30:00.100 INFO      | a: warning: heartbeat near election timeout: 170.5ms
`,
    { suspicions: [], late: { count: 2, longest: 190.5 } },
  ],
  [
    'Hazelcast 3 that removes a member',
    'hazelcast',
    hazelcastRemoves,
    { suspicions: [['[10.1.0.2]:5701', null]], inForce: { 'hazelcast.max.no.heartbeat.seconds': 120_000 } },
  ],
  [
    'Hazelcast 3 that lists the member again',
    'hazelcast',
    `${hazelcastRemoves}Mar 13, 2026 2:10:30 PM com.hazelcast.internal.cluster.ClusterService
INFO: [10.1.0.1]:5701 [shop] [3.8]

Members [2] {
\tMember [10.1.0.1]:5701 - 1a1a this
\tMember [10.1.0.2]:5701 - 2b2b
}
`,
    {
      suspicions: [['[10.1.0.2]:5701', 30_000 + REST_OF_SECOND]],
      inForce: { 'hazelcast.max.no.heartbeat.seconds': 120_000 },
    },
  ],
  [
    'a Kubernetes controller that mixes two date formats',
    'kubernetes',
    `I0313 09:00:00.500000       1 leaderelection.go:1] failed to renew lease shop/billing: context deadline exceeded
2026-03-13T09:00:01Z    ERROR   setup   the manager has stopped
`,
    { suspicions: [['shop/billing', null]] },
  ],
  [
    'Kafka, where a rebalance is no suspicion',
    'kafka',
    `2026-03-13 09:00:00,500 INFO [GroupCoordinator 1]: Preparing to rebalance group mail (reason: Adding new member mailer-1 with group instance id None)
2026-03-13 09:01:00,500 INFO [GroupCoordinator 1]: Member mailer-1 in group mail has failed, removing it from the group
2026-03-13 09:01:00,501 INFO [GroupCoordinator 1]: Preparing to rebalance group mail (reason: removing member mailer-1 on heartbeat expiration)
`,
    { suspicions: [['mailer-1', null]] },
  ],
  [
    'Patroni, where two lines are one suspicion',
    'patroni',
    `2026-03-13 09:00:00,500 INFO: Lock owner: db-1; I am db-1
2026-03-13 09:00:10,500 INFO: Demoting self (immediate-nolock)
2026-03-13 09:00:12,000 INFO: demoted self because failed to update leader lock in DCS
2026-03-13 09:05:00,500 INFO: Lock owner: db-1; I am db-1
`,
    { suspicions: [['db-1', null]] },
  ],
  [
    'RabbitMQ 3.6, with the time on a line of its own',
    'rabbitmq',
    `=ERROR REPORT==== 3-Mar-2026::09:00:00 ===
closing AMQP connection <0.11.0> (10.1.0.7:40001 -> 10.1.0.1:5672):
missed heartbeats from client, timeout: 30s
=INFO REPORT==== 3-Mar-2026::09:00:04 ===
accepting AMQP connection <0.12.0> (10.1.0.7:40002 -> 10.1.0.1:5672)
`,
    { suspicions: [['10.1.0.7', 4000 + REST_OF_SECOND]], inForce: { heartbeat: 30_000 } },
  ],
  [
    'Redis Cluster without years',
    'redis:cluster',
    `9:S 13 Mar 09:00:50.250 * FAIL message received from ${'5e'.repeat(20)} about ${REDIS_NODE}
9:S 13 Mar 09:01:02.750 * Clear FAIL state for node ${REDIS_NODE}: replica is reachable again.
`,
    { suspicions: [[REDIS_NODE, 12_500]] },
  ],
])('reads the log of %s', async (_, system, log, expected) => {
  expect(await findingsIn(system, log)).toEqual(expected);
});

describe('a log with a line for each heartbeat is a recording', () => {
  const leases = `I0313 09:00:00.000000       1 leaderelection.go:1] successfully renewed lease disks/attacher
I0313 09:00:05.000000       1 leaderelection.go:1] successfully renewed lease disks/attacher
I0313 09:00:10.000000       1 leaderelection.go:1] successfully renewed lease disks/attacher
I0313 09:00:15.200000       1 leaderelection.go:1] successfully renewed lease disks/attacher
I0313 09:00:30.200000       1 leaderelection.go:2] failed to renew lease disks/attacher: context deadline exceeded
`;
  const hazelcast = ['00.000', '05.000', '10.000', '15.300']
    .map((second) =>
      JSON.stringify({
        '@timestamp': `2026-03-13T09:00:${second}+00:00`,
        message:
          '[10.1.0.1]:5701 [shop] [3.12] Received heartbeat from Member [10.1.0.2]:5701 - 2b2b (now: 2026-03-13 09:00:00.000)',
        level: 'DEBUG',
      }),
    )
    .join('\n');
  const patroni = ['00', '10', '20', '31']
    .map(
      (second) => `2026-03-13 09:00:${second},000 INFO: Lock owner: db-1; I am db-1
2026-03-13 09:00:${second},100 INFO: no action.  i am the leader with the lock
`,
    )
    .join('');

  test.each([
    ['kubernetes:csi-sidecar', 'disks/attacher', [0, 5000, 10_000, 15_200], leases],
    ['hazelcast', '[10.1.0.2]:5701', [0, 5000, 10_000, 15_300], hazelcast],
    ['patroni', 'db-1', [0, 10_000, 20_000, 31_000], patroni],
  ])('%s hears %s at %j', async (system, sender, arrivals, log) => {
    const { recording } = await read(system, log);
    expect(recording).toMatchObject({ heard: 4, senders: 1, system });
    const [trial] = readTrace(recording!.path).trials;
    expect(trial!.observations.map(({ link, heard }) => [link.from, [...heard.at]])).toEqual([
      [sender, arrivals],
    ]);
  });

  test('which can also have suspicions', async () => {
    expect(await findingsIn('kubernetes:csi-sidecar', leases)).toEqual({
      suspicions: [['disks/attacher', null]],
      heartbeats: 4,
    });
  });

  test('whose interval replaces a default that does not fit', async () => {
    // A CSI sidecar renews its lease every 5 s, whereas other controllers do so every 2 s.
    const { recording } = await read('kubernetes', leases);
    expect(recording!.system).toBe('kubernetes:retry-period=5s');
  });
});

test.each([
  ['kubernetes', 'failed to renew lease app/operator: timed out', 'successfully acquired lease app/operator'],
  ['patroni', 'Demoting self (immediate-nolock)', 'promoted self to leader because I had the lock'],
])('lines about taking over are no recording of %s', async (system, gaveUp, tookOver) => {
  const days = ['01', '04', '07'];
  const lines = days.map(
    (day) => `2026-12-${day} 08:00:00,100 ${gaveUp}\n2026-12-${day} 08:00:25,100 ${tookOver}\n`,
  );
  const { history, recording } = await read(system, lines.join(''));
  expect(recording).toBeUndefined();
  expect(history.suspicions.map(({ lasted }) => lasted)).toEqual([25_000, 25_000, 25_000]);
});
