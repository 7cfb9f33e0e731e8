import { Readable } from 'node:stream';
import { describe, expect, test } from 'vitest';
import { systems } from '../../catalogue/systems/index.ts';
import type { System } from '../../catalogue/systems/model/define.ts';
import { openTextLog } from '../import/lines.ts';
import { readSystemLog, unwrapLogMessage } from './read.ts';

function read(system: System, ...texts: (string | Buffer)[]) {
  const open = async function* () {
    const { signal } = new AbortController();
    for (const text of texts) yield await openTextLog(Readable.from([Buffer.from(text)]), 'node.log', signal);
  };
  return readSystemLog(system, open());
}

/**
 * A made-up log in the wording of each system, and the events expected from it. In each log, a peer is
 * suspected for 4 s.
 */
const LOGS: Record<string, readonly [log: string, events: readonly string[]]> = {
  akka: [
    `2026-12-01 08:00:00,100 WARN  akka.remote.PhiAccrualFailureDetector - heartbeat interval is growing too large for address akka://shop@10.0.0.2:2552: 2345 millis
2026-12-01 08:00:10,100 WARN  akka.cluster.Cluster - Cluster Node [akka://shop@10.0.0.1:2552] - Marking node as UNREACHABLE [Member(akka://shop@10.0.0.2:2552, Up)].
2026-12-01 08:00:14,100 INFO  akka.cluster.Cluster - Cluster Node [akka://shop@10.0.0.1:2552] - Marking node as REACHABLE [Member(akka://shop@10.0.0.2:2552, Up)].
2026-12-01 08:00:20,100 INFO  akka.cluster.Cluster - Cluster Node [akka://shop@10.0.0.1:2552] - Marking exiting node(s) as UNREACHABLE [Member(akka://shop@10.0.0.3:2552, Exiting)]. This is expected and they will be removed.`,
    [
      '0 late akka://shop@10.0.0.2:2552 2345',
      '10000 suspect akka://shop@10.0.0.2:2552',
      '14000 trust akka://shop@10.0.0.2:2552',
    ],
  ],
  pekko: [
    `[WARN] [12/01/2026 08:00:10.100] [a-dispatcher-4] [Cluster(pekko://shop)] Cluster Node [pekko://shop@a:1] - Marking node(s) as UNREACHABLE [Member(address = pekko://shop@b:1, status = Up), Member(address = pekko://shop@c:1, status = Up)]. Node roles [dc-default]
[INFO] [12/01/2026 08:00:14.100] [a-dispatcher-4] [Cluster(pekko://shop)] Cluster Node [pekko://shop@a:1] - Marking node(s) as REACHABLE [Member(address = pekko://shop@b:1, status = Up)]. Node roles [dc-default]`,
    ['0 suspect pekko://shop@b:1', '0 suspect pekko://shop@c:1', '4000 trust pekko://shop@b:1'],
  ],
  mongodb: [
    `{"t":{"$date":"2026-12-24T03:42:41.145+00:00"},"s":"I",  "c":"REPL",     "id":21216,   "ctx":"ReplCoord-1","msg":"Member is now in state DOWN","attr":{"hostAndPort":"10.0.0.3:27017","heartbeatMessage":"Couldn't get a connection within the time limit"}}
{"t":{"$date":"2026-12-24T03:42:45.145+00:00"},"s":"I",  "c":"REPL",     "id":21215,   "ctx":"ReplCoord-3","msg":"Member is in new state","attr":{"hostAndPort":"10.0.0.3:27017","priorityPort":null,"newState":"SECONDARY"}}`,
    ['0 suspect 10.0.0.3:27017', '4000 trust 10.0.0.3:27017'],
  ],
  'nats:route': [
    `[16] 2026/12/24 04:54:11.268893 [INF] 10.0.0.2:47244 - rid:157 - Router connection closed: Stale Connection - Remote: n2
[16] 2026/12/24 04:54:15.207329 [INF] 10.0.0.2:34156 - rid:303 - Route connection created
[16] 2026/12/24 04:54:18.267706 [INF] 10.0.0.2:34190 - rid:306 - Router connection closed: Client Closed
[16] 2026/12/24 04:54:18.304460 [INF] 10.0.0.2:6222 - rid:307 - Router connection closed: Duplicate Route - Remote: n2`,
    ['0 suspect 10.0.0.2', '3939 trust 10.0.0.2'],
  ],
  'rabbitmq:nodes': [
    `2026-12-24 04:34:13.228760+00:00 [info] <0.434.0> rabbit on node rabbit@n2 down
2026-12-24 04:34:13.228898+00:00 [info] <0.434.0> node rabbit@n2 down: connection_closed
2026-12-24 04:34:17.255824+00:00 [info] <0.434.0> rabbit on node rabbit@n2 up`,
    ['0 suspect rabbit@n2', '4027 trust rabbit@n2'],
  ],
  zookeeper: [
    `2026-12-24 06:43:01,120 [myid:2] - INFO  [main:o.a.z.s.q.QuorumPeer@1664] - tickTime set to 2000
2026-12-24 06:43:01,121 [myid:2] - INFO  [main:o.a.z.s.q.QuorumPeer@1766] - syncLimit set to 5
2026-12-24 06:43:18,320 [myid:2] - INFO  [LearnerHandler-/10.0.0.3:42226:o.a.z.s.q.LearnerHandler@1109] - Synchronously closing socket to learner 3.
2026-12-24 06:43:20,100 [myid:2] - WARN  [SyncThread:2:o.a.z.s.p.FileTxnLog@429] - fsync-ing the write ahead log in SyncThread:2 took 1532ms which will adversely effect operation latency. File size is 67108880 bytes.
2026-12-24 06:43:22,320 [myid:2] - INFO  [WorkerReceiver[myid=2]:o.a.z.s.q.FastLeaderElection@390] - Notification: my state:LEADING; n.sid:3, n.state:LOOKING, n.leader:3, n.round:0x2, n.peerEpoch:0x1, n.zxid:0x1, message format version:0x2, n.config version:0x0
2026-12-24 06:43:28,320 [myid:2] - INFO  [QuorumPeer[myid=2](plain=[0:0:0:0:0:0:0:0]:2181)(secure=disabled):o.a.z.s.q.Learner@267] - Disconnected from leader (with address: zoo1/10.0.0.1:2888). Was connected for 19204ms. Sync state: true
2026-12-24 06:43:29,320 [myid:2] - INFO  [LeaderConnector-zoo1/10.0.0.1:2888:o.a.z.s.q.Learner@404] - Successfully connected to leader, using address: zoo1/10.0.0.1:2888`,
    [
      '18980 slow: waited for its disk 1532',
      'tickTime = 2000',
      'syncLimit = 5',
      '17200 suspect 3',
      '21200 trust 3',
      '27200 suspect 10.0.0.1:2888',
      '28200 trust 10.0.0.1:2888',
    ],
  ],
  cassandra: [
    `INFO  [GossipTasks:1] 2026-12-01 08:00:10,100 Gossiper.java:1198 - InetAddress /10.0.0.2:7000 is now DOWN
INFO  [GossipStage:1] 2026-12-01 08:00:14,100 Gossiper.java:1180 - InetAddress /10.0.0.2:7000 is now UP`,
    ['0 suspect 10.0.0.2:7000', '4000 trust 10.0.0.2:7000'],
  ],
  memberlist: [
    `2026/12/01 08:00:08 [INFO] memberlist: Suspect web-2 has failed, no acks received
2026/12/01 08:00:12 [INFO] memberlist: Marking web-2 as failed, suspect timeout reached (2 peer confirmations)
2026/12/01 08:00:12 [INFO] serf: EventMemberFailed: web-2 10.0.0.2
2026/12/01 08:00:16 [INFO] serf: EventMemberJoin: web-2 10.0.0.2`,
    // The timestamps are in whole seconds, so the recovery is assumed to be 999 ms later than logged.
    ['4000 suspect web-2', '4000 suspect web-2', '8999 trust web-2'],
  ],
  consul: [
    `2026-12-01T08:00:12.000Z [INFO]  agent.server.serf.lan: serf: EventMemberFailed: db-2 10.0.0.2
2026-12-01T08:00:13.000Z [INFO]  agent.server.serf.wan: serf: EventMemberFailed: db-2.dc1 10.0.0.2
2026-12-01T08:00:16.000Z [INFO]  agent.server.serf.lan: serf: EventMemberJoin: db-2 10.0.0.2`,
    ['0 suspect db-2', '4000 trust db-2'],
  ],
  'redis-sentinel': [
    `4711:X 01 Dec 2026 08:00:10.100 # +sdown master mymaster 10.0.0.1 6379
4711:X 01 Dec 2026 08:00:10.180 # +odown master mymaster 10.0.0.1 6379 #quorum 2/2
4711:X 01 Dec 2026 08:00:12.100 # +switch-master mymaster 10.0.0.1 6379 10.0.0.2 6379
4711:X 01 Dec 2026 08:00:14.100 * +convert-to-slave slave 10.0.0.1:6379 10.0.0.1 6379 @ mymaster 10.0.0.2 6379
4711:X 01 Dec 2026 08:00:15.100 # -sdown slave 10.0.0.3:6379 10.0.0.3 6379 @ mymaster 10.0.0.2 6379`,
    ['failovers: 1', '0 suspect 10.0.0.1:6379', '4000 trust 10.0.0.1:6379', '5000 trust 10.0.0.3:6379'],
  ],
  etcd: [
    `{"level":"warn","ts":"2026-12-01T08:00:00.100Z","caller":"etcdserver/raft.go:390","msg":"leader failed to send out heartbeat on time; took too long, leader is overloaded likely from slow disk","to":"91bc3c398fb3c146","heartbeat-interval":"100ms","expected-duration":"200ms","exceeded-duration":"827.5ms"}
{"level":"info","ts":"2026-12-01T08:00:10.100Z","logger":"raft","caller":"etcdserver/zap_raft.go:77","msg":"raft.node: 8211f1d0f64f3269 lost leader 91bc3c398fb3c146 at term 2"}
{"level":"info","ts":"2026-12-01T08:00:14.100Z","logger":"raft","caller":"etcdserver/zap_raft.go:77","msg":"raft.node: 8211f1d0f64f3269 elected leader 91bc3c398fb3c146 at term 3"}
{"level":"info","ts":"2026-12-01T08:00:15.100Z","caller":"rafthttp/peer_status.go:53","msg":"peer became active","peer-id":"28cd7332cee13aa8"}
{"level":"info","ts":"2026-12-01T08:00:16.100Z","logger":"raft","caller":"etcdserver/zap_raft.go:77","msg":"raft.node: 8211f1d0f64f3269 lost leader 8211f1d0f64f3269 at term 4"}`,
    [
      '0 slow: sent its heartbeats late 827.5',
      'heartbeat-interval = 100',
      '10000 suspect 91bc3c398fb3c146',
      '14000 trust 91bc3c398fb3c146',
      '15000 trust 28cd7332cee13aa8',
    ],
  ],
  scylladb: [
    `INFO  2026-12-01 08:00:10,100 [shard 0:gms] gossip - InetAddress 1c5f9d2e-0b1a-4c43-9b6e-3f1f2d8f6a10 is now DOWN, status = NORMAL
INFO  2026-12-01 08:00:14,100 [shard 0:gms] gossip - InetAddress 1c5f9d2e-0b1a-4c43-9b6e-3f1f2d8f6a10/10.0.0.2 is now UP, status = NORMAL
INFO  2026-12-01 08:00:20,100 [shard 0:gms] gossip - InetAddress 1c5f9d2e-0b1a-4c43-9b6e-3f1f2d8f6a10/10.0.0.2 is now DOWN, status = shutdown`,
    ['0 suspect 1c5f9d2e-0b1a-4c43-9b6e-3f1f2d8f6a10', '4000 trust 1c5f9d2e-0b1a-4c43-9b6e-3f1f2d8f6a10'],
  ],
  hazelcast: [
    `Dec 01, 2026 12:59:58 PM com.hazelcast.internal.cluster.impl.ClusterHeartbeatManager
WARNING: [10.0.0.1]:5701 [dev] [4.2] Suspecting Member [10.0.0.2]:5701 - a75287a3-5526-443c-a4b8-11cd5f32547c because it has not sent any heartbeats since 2026-12-01 12:58:58.715. Now: 2026-12-01 12:59:58.261, heartbeat timeout: 60000 ms, suspicion level: 1.00
Dec 01, 2026 1:00:02 PM com.hazelcast.internal.cluster.ClusterService
INFO: [10.0.0.1]:5701 [dev] [4.2]

Members {size:2, ver:4} [
	Member [10.0.0.1]:5701 - 088c43df-7e6b-4243-881f-678ecbf43272 this
	Member [10.0.0.2]:5701 - a75287a3-5526-443c-a4b8-11cd5f32547c
]`,
    [
      'hazelcast.max.no.heartbeat.seconds = 60000',
      '0 suspect [10.0.0.2]:5701',
      '4999 trust [10.0.0.1]:5701',
      '4999 trust [10.0.0.2]:5701',
    ],
  ],
  kafka: [
    `[2026-12-01 08:00:10,100] INFO [GroupCoordinator 3]: Member shop-1-1c5f9d2e-0b1a-4c43-9b6e-3f1f2d8f6a10 in group orders has failed, removing it from the group (kafka.coordinator.group.GroupCoordinator)
[2026-12-01 08:00:14,100] INFO [GroupCoordinator 3]: Preparing to rebalance group orders in state PreparingRebalance with old generation 3 (reason: Adding new member shop-1-2d6f9d2e-0b1a-4c43-9b6e-3f1f2d8f6a10 with group instance id None)
[2026-12-01 08:00:15,100] INFO [GroupCoordinator id=3] [GroupId orders] Member shop-2 fenced from the group because the member session expired. (org.apache.kafka.coordinator.group.GroupMetadataManager)
[2026-12-01 08:00:20,100] WARN [Consumer clientId=shop-3, groupId=orders] consumer poll timeout has expired. This means the time between subsequent calls to poll() was longer than the configured max.poll.interval.ms (x)
	session.timeout.ms = 10000
	group.consumer.session.timeout.ms = 45000`,
    [
      '10000 slow: exceeded max.poll.interval.ms',
      'session.timeout.ms = 10000',
      '0 suspect shop-1',
      '4000 trust shop-1',
      '5000 suspect shop-2',
    ],
  ],
  'kafka:broker': [
    `[2026-12-01 08:00:10,100] INFO [ReplicationControlManager id=1] Fencing broker 4 because its session has timed out. (x)
[2026-12-01 08:00:14,100] INFO [BrokerHeartbeatManager id=1] The request from broker 4 to unfence has been granted because it has caught up with the offset of its register broker record 7. (x)
[2026-12-01 08:00:30,100] INFO [ReplicationControlManager id=1] Fencing broker 2 at epoch 14 because its session has timed out. (x)
[2026-12-01 08:00:30,200] INFO [QuorumController id=1] Replayed BrokerRegistrationChangeRecord modifying the registration for broker 2: BrokerRegistrationChangeRecord(brokerId=2, brokerEpoch=14, fenced=1, inControlledShutdown=0, logDirs=[]) (x)
[2026-12-01 08:00:35,100] INFO [QuorumController id=1] Replayed BrokerRegistrationChangeRecord modifying the registration for broker 2: BrokerRegistrationChangeRecord(brokerId=2, brokerEpoch=14, fenced=-1, inControlledShutdown=0, logDirs=[]) (x)`,
    ['0 suspect 4', '4000 trust 4', '20000 suspect 2', '25000 trust 2'],
  ],
  patroni: [
    `2026-12-01 08:00:00,100 INFO: Lock owner: pg-1; I am pg-1
2026-12-01 08:00:10,100 ERROR: failed to update leader lock
2026-12-01 08:00:10,100 INFO: Demoting self (immediate-nolock)
2026-12-01 08:00:10,100 WARNING: Loop time exceeded, rescheduling immediately.
2026-12-01 08:00:10,100 INFO: Lock owner: pg-1; I am pg-1
2026-12-01 08:00:14,100 INFO: promoted self to leader because I had the session lock`,
    ['10000 suspect pg-1', '14000 trust pg-1'],
  ],
  kubernetes: [
    `I1201 08:00:00.100000       1 flags.go:64] FLAG: --leader-elect-lease-duration="30s"
I1201 08:00:10.100000       1 leaderelection.go:280] failed to renew lease app/operator: timed out waiting for the condition
I1201 08:00:14.100000       1 leaderelection.go:258] successfully acquired lease app/operator
{"ts":"2026-12-01T08:00:20.1Z","level":"info","msg":"Failed to renew lease","lock":"app/other","err":"context deadline exceeded"}
I1201 08:00:24.100000       1 leaderelection.go:272] "Successfully acquired lease" lock="app/other"`,
    [
      'lease-duration = 30000',
      '10000 suspect app/operator',
      '14000 trust app/operator',
      '20000 suspect app/other',
      '24000 trust app/other',
    ],
  ],
  rabbitmq: [
    `=ERROR REPORT==== 1-Dec-2026::08:00:10 ===
closing AMQP connection <0.757.0> (10.0.0.5:46080 -> 10.0.0.2:5672 - shop):
missed heartbeats from client, timeout: 60s
2026-12-01 08:00:14.100000+00:00 [info] <0.3154.0> accepting AMQP connection 10.0.0.5:52420 -> 10.0.0.2:5672`,
    ['heartbeat = 60000', '0 suspect 10.0.0.5', '4100 trust 10.0.0.5'],
  ],
  erlang: [
    `2026-12-01 08:00:10.100000+00:00 [error] <0.9.0> ** Node rabbit@b not responding **
2026-12-01 08:00:10.100000+00:00 [error] <0.9.0> ** Removing (timedout) connection **
2026-12-01 08:00:14.100000+00:00 [info] <0.9.0> rabbit on node rabbit@b up`,
    ['0 suspect rabbit@b', '4000 trust rabbit@b'],
  ],
  redis: [
    `7:S 01 Dec 2026 08:00:00.100 * Asynchronous AOF fsync is taking too long (disk is busy?). Writing the AOF buffer without waiting for fsync to complete, this may slow down Redis.
7:S 01 Dec 2026 08:00:10.100 # MASTER timeout: no data nor PING received...
7:S 01 Dec 2026 08:00:14.100 * MASTER <-> REPLICA sync: Finished with success`,
    ['0 slow: waited for its disk', '10000 suspect MASTER', '14000 trust MASTER'],
  ],
  'redis:cluster': [
    `7:M 01 Dec 2026 08:00:10.100 * FAIL message received from ${'a'.repeat(40)} (one) about ${'b'.repeat(40)} (two)
7:M 01 Dec 2026 08:00:14.100 * Clear FAIL state for node ${'b'.repeat(40)} (two): is reachable again and nobody is serving its slots after some time.`,
    [`0 suspect ${'b'.repeat(40)}`, `4000 trust ${'b'.repeat(40)}`],
  ],
  galera: [
    `2026-12-01  8:00:00 0 [Note] WSREP: Passing config to GCS: base_host = 10.0.0.1; evs.suspect_timeout = PT10S; gcache.size = 128M;
2026-12-01  8:00:10 0 [Warning] WSREP: last inactive check more than PT1.5S ago (PT3.5S), skipping check
2026-12-01  8:00:20 0 [Note] WSREP: evs::proto(aaaaaaaa-0003, OPERATIONAL, view_id(REG,aaaaaaaa-0001,6)) suspecting node: bbbbbbbb-0001
2026-12-01  8:00:24 0 [Note] WSREP: (aaaaaaaa-0003, 'tcp://0.0.0.0:4567') connection established to bbbbbbbb-0001 tcp://10.0.0.2:4567`,
    [
      '10000 slow: stood still 3500',
      'evs.suspect_timeout = 10000',
      '20000 suspect bbbbbbbb-0001',
      '24999 trust bbbbbbbb-0001',
    ],
  ],
  elasticsearch: [
    `[2026-12-01T08:00:00,100][WARN ][o.e.m.j.JvmGcMonitorService] [es-1] [gc][90477] overhead, spent [2.8s] collecting in the last [3.6s]
[2026-12-01T08:00:05,100][INFO ][o.e.c.s.MasterService    ] [es-1] node-left[{es-3}{x}{10.0.0.3}{10.0.0.3:9300}{dim} reason: disconnected], term: 14, version: 8
[2026-12-01T08:00:10,100][INFO ][o.e.c.s.MasterService    ] [es-1] node-left[{es-2}{x}{10.0.0.2}{10.0.0.2:9300}{dim} reason: followers check retry count exceeded [timeouts=3, failures=0]], term: 14, version: 9
[2026-12-01T08:00:14,100][INFO ][o.e.c.s.MasterService    ] [es-1] node-join[{es-2}{x}{10.0.0.2}{10.0.0.2:9300}{dim} join existing leader], term: 14, version: 10`,
    ['0 slow: collected garbage 2800', '10000 suspect es-2', '14000 trust es-2'],
  ],
  opensearch: [
    `[2026-12-01T08:00:10,100][WARN ][o.o.t.ThreadPool         ] [os-1] timer thread slept for [2.6m/157205ms] on absolute clock which is above the warn threshold of [5000ms]`,
    ['0 slow: stood still 157205'],
  ],
  'kubernetes:node': [
    `I1201 08:00:00.100000       1 flags.go:64] FLAG: --node-monitor-grace-period="40s"
I1201 08:00:10.100000       1 event.go:389] "Event occurred" object="node-2" kind="Node" type="Normal" reason="NodeNotReady" message="Node node-2 status is now: NodeNotReady"
I1201 08:00:14.100000       1 node_lifecycle_controller.go:918] "Node is healthy again, removed all taints" node="node-2"`,
    ['node-monitor-grace-period = 40000', '10000 suspect node-2', '14000 trust node-2'],
  ],
  airflow: [
    `[2026-12-01T08:00:10.100+0000] {scheduler_job_runner.py:2086} WARNING - Failing (2) jobs without heartbeat after 2026-12-01 07:55:10+00:00
[2026-12-01T08:00:10.100+0000] {scheduler_job_runner.py:2110} ERROR - Detected zombie job: {'full_filepath': '/dags/daily.py', 'msg': "{'DAG Id': 'daily', 'Task Id': 'load', 'Run Id': 'a'}"}
2026-12-01T08:00:20.100Z [error] Detected a task instance without a heartbeat: filepath='daily.py' msg="{'DAG Id': 'daily', 'Task Id': 'save', 'Run Id': 'a'}"`,
    ['0 suspect daily:load', '10000 suspect daily:save'],
  ],
  flink: [
    `2026-12-01 08:00:00,100 INFO  o.a.f.configuration.GlobalConfiguration [] - Loading configuration property: heartbeat.timeout, 60000
2026-12-01 08:00:10,100 INFO  o.a.f.runtime.jobmaster.JobMaster [] - Heartbeat of TaskManager with id 10.0.0.2:33783-3e38f6(host-2:40000) timed out.
2026-12-01 08:00:14,100 INFO  o.a.f.r.r.active.ActiveResourceManager [] - Registering TaskManager with ResourceID 10.0.0.2:33783-3e38f6 (pekko.tcp://a) at ResourceManager`,
    ['heartbeat.timeout = 60000', '10000 suspect 10.0.0.2:33783-3e38f6', '14000 trust 10.0.0.2:33783-3e38f6'],
  ],
  'celery:gossip': [
    `[2026-12-01 08:00:10,100: INFO/MainProcess] missed heartbeat from celery@b
[2026-12-01 08:00:14,100: INFO/MainProcess] sync with celery@b`,
    ['0 suspect celery@b', '4000 trust celery@b'],
  ],
  corosync: [
    `Dec 01 08:00:08 a corosync[374]:   [MAIN  ] Corosync main process was not scheduled for 4242.5000 ms (threshold is 2400.0000 ms). Consider token timeout increase.
Dec 01 08:00:10 a corosync[374]:   [TOTEM ] A new membership (1.1b0) was formed. Members left: 2 3
Dec 01 08:00:10 a corosync[374]:   [TOTEM ] Failed to receive the leave message. failed: 2 3
Dec 01 08:00:14 a corosync[374]:   [TOTEM ] A new membership (1.1b8) was formed. Members joined: 3`,
    ['0 slow: stood still 4242.5', '2000 suspect 2', '2000 suspect 3', '6999 trust 3'],
  ],
  nomad: [
    `2026-12-01T08:00:10.100Z [WARN]  nomad.heartbeat: node TTL expired: node_id=5c645ff5-528a
2026/12/01 08:00:20.100 [WARN] nomad.heartbeat: node '6d645ff5-528a' TTL expired`,
    ['0 suspect 5c645ff5-528a', '10000 suspect 6d645ff5-528a'],
  ],
  orleans: [
    `2026-12-01 08:00:08.100[ 197] WARN  Orleans.Runtime.MembershipService.SiloHealthMonitor Did not get response for probe #1 to silo S10.0.0.2:11111:7 after 00:00:05.0000697. Current number of consecutive failed probes is 3
2026-12-01 08:00:08.200[ 197] INFO  Orleans.Runtime.MembershipService.MembershipTableManager Putting my vote to mark silo S10.0.0.2:11111:7 as DEAD #2. Previous suspect list is []`,
    ['100 suspect S10.0.0.2:11111:7'],
  ],
  ray: [
    `2026-12-01 08:00:10,100 WARNING worker.py:2037 -- The node with node id: 9426f445 and address: 10.0.0.2 and node name: 10.0.0.2 has been marked dead because the detector has missed too many heartbeats from it.`,
    ['0 suspect 9426f445'],
  ],
  'cockroachdb:node-liveness': [
    `W261201 08:00:10.100000 1459 kv/kvserver/liveness/liveness.go:871 ⋮ [n4,liveness-hb] 3  slow heartbeat took 3.000868019s; err=context deadline exceeded`,
    ['0 slow: sent its heartbeats late 3000.868019'],
  ],
  ...Object.fromEntries(
    ['jgroups', 'infinispan'].map((name): [string, (typeof LOGS)[string]] => [
      name,
      [
        `2026-12-01 08:00:10,100 DEBUG [org.jgroups.protocols.FD_ALL3] (Timer runner-2,a) a: haven't received a heartbeat from b in timeout period (40000 ms), adding it to suspect list
2026-12-01 08:00:10,100 DEBUG [org.jgroups.protocols.FD_ALL3] (Timer runner-2,a) a: suspecting [b, c]
2026-12-01 08:00:14,100 DEBUG [org.jgroups.protocols.FD_ALL3] () a: unsuspecting b`,
        ['0 suspect b', '0 suspect b', '0 suspect c', '4000 trust b'],
      ],
    ]),
  ),
  'elasticsearch:leader-check': [
    `[2026-12-01T08:00:10,100][INFO ][o.e.c.c.Coordinator      ] [es-2] [3] consecutive checks of the master node [{es-1}{x}{10.0.0.1}] were unsuccessful ([0] rejected, [3] timed out), restarting discovery
[2026-12-01T08:00:14,100][INFO ][o.e.c.s.ClusterApplierService] [es-2] master node changed {previous [], current [{es-1}{x}{10.0.0.1}]}, term: 3`,
    ['0 suspect es-1', '4000 trust es-1'],
  ],
};

test.each(Object.entries(LOGS))('reads the log of %s', async (name, [log, expected]) => {
  const { events, slow, failovers, inForce } = await read(systems[name]!, log);
  const shown = [
    ...slow.map(({ at, what, took = '' }) => `${at} slow: ${what} ${took}`.trim()),
    ...(failovers.length > 0 ? [`failovers: ${failovers.length}`] : []),
    ...Object.entries(inForce).map(([setting, value]) => `${setting} = ${value}`),
    ...events.map((event) =>
      [event.at, event.state, event.peer, ...(event.state === 'late' ? [event.silence] : [])].join(' '),
    ),
  ];
  expect(shown).toEqual(expected);
});

test.each([
  [
    'etcd 3.4',
    'etcd',
    `2026-12-01 08:00:00.100000 W | etcdserver: failed to send out heartbeat on time (exceeded the 100ms timeout for 827.5ms, to 91bc3c398fb3c146)
2026-12-01 08:00:10.100000 I | raft: raft.node: 8211f1d0f64f3269 changed leader from 91bc3c398fb3c146 to 28cd7332cee13aa8 at term 3`,
    ['91bc3c398fb3c146 suspect', '28cd7332cee13aa8 trust'],
  ],
  [
    'ZooKeeper 3.6',
    'zookeeper',
    `2026-12-01 08:00:10,100 [myid:1] - WARN  [LearnerHandler-/10.0.0.3:42226:LearnerHandler@694] - ******* GOODBYE /10.0.0.3:42226 ********
2026-12-01 08:00:14,100 [myid:1] - INFO  [LearnerHandler-/10.0.0.3:42310:LearnerHandler@406] - Follower sid: 3 : info : zoo3:2888:3888:participant`,
    ['10.0.0.3 suspect', '10.0.0.3 trust'],
  ],
  [
    'Redis Cluster before names',
    'redis:cluster',
    `7:M 01 Dec 08:00:00.100 * Marking node ${'b'.repeat(40)} as failing (quorum reached).`,
    [`${'b'.repeat(40)} suspect`],
  ],
  [
    'Patroni as JSON',
    'patroni',
    `{"@timestamp": "2026-12-01 08:00:00,100", "level": "INFO", "message": "Lock owner: pg-1; I am pg-1", "module": "ha"}
{"@timestamp": "2026-12-01 08:00:10,100", "level": "INFO", "message": "Demoting self (offline)", "module": "ha"}`,
    ['pg-1 suspect'],
  ],
  [
    'RabbitMQ up to 3.5',
    'rabbitmq',
    `=ERROR REPORT==== 1-Dec-2026::08:00:10 ===
closing AMQP connection <0.8152.1> ([::1]:60057 -> [::1]:5672):
{heartbeat_timeout,running}`,
    ['[::1] suspect'],
  ],
  [
    'Docker',
    'rabbitmq',
    `{"log":"closing AMQP connection \\u003c0.7.0\\u003e (10.0.0.5:46080 -\\u003e 10.0.0.2:5672):\\n","stream":"stdout","time":"2026-12-01T08:00:00.1Z"}
{"log":"missed heartbeats from client, timeout: 60s\\n","stream":"stdout","time":"2026-12-01T08:00:00.1Z"}`,
    ['10.0.0.5 suspect'],
  ],
])('reads what %s writes', async (_, name, log, expected) => {
  const { events } = await read(systems[name]!, log);
  expect(events.map(({ peer, state }) => `${peer} ${state}`)).toEqual(expected);
});

test.each([
  [
    'rabbitmq',
    `2026-12-01 08:00:10.100 [error] <0.1.0> closing AMQP connection <0.1.0> (10.0.0.5:46080 -> 10.0.0.2:5672):
missed heartbeats from client, timeout: 60s
2026-12-01 08:00:10.100 [error] <0.2.0> closing AMQP connection <0.2.0> (10.0.0.5:46081 -> 10.0.0.2:5672):
missed heartbeats from client, timeout: 60s`,
    ['10.0.0.5 46080', '10.0.0.5 46081'],
  ],
  [
    'kafka',
    `[2026-12-01 08:00:10,100] INFO [GroupCoordinator 3]: Member shop-1c5f9d2e-0b1a-4c43-9b6e-3f1f2d8f6a10 in group orders has failed, removing it from the group
[2026-12-01 08:00:10,100] INFO [GroupCoordinator 3]: Member shop-2d6f9d2e-0b1a-4c43-9b6e-3f1f2d8f6a10 in group orders has failed, removing it from the group`,
    ['shop 1c5f9d2e-0b1a-4c43-9b6e-3f1f2d8f6a10', 'shop 2d6f9d2e-0b1a-4c43-9b6e-3f1f2d8f6a10'],
  ],
  [
    'airflow',
    `[2026-12-01 08:00:10,100] {scheduler_job.py:1368} ERROR - Detected zombie job: {'full_filepath': '/dags/a.py', 'msg': 'Detected <TaskInstance: daily.load manual__2026-12-01T07:42:30+00:00 map_index=2 [running]> as zombie', 'simple_task_instance': <airflow.models.taskinstance.SimpleTaskInstance object at 0x7f>}
[2026-12-01 08:00:10,100] {scheduler_job.py:1368} ERROR - Detected zombie job: {'full_filepath': '/dags/a.py', 'msg': 'Detected <TaskInstance: daily.save 2026-12-01 07:42:30+00:00 [queued]> as zombie'}
[2026-12-01 08:00:10,100] {scheduler_job_runner.py:2110} ERROR - Detected zombie job: {'full_filepath': '/dags/a.py', 'msg': "{'DAG Id': 'daily', 'Task Id': 'load', 'Run Id': 'a', 'Map Index': 1, 'Hostname': 'w1'}"}`,
    [
      'daily.load manual__2026-12-01T07:42:30+00:00 map_index=2',
      'daily.save 2026-12-01 07:42:30+00:00',
      "daily:load 'Run Id': 'a', 'Map Index': 1",
    ],
  ],
])('tells peers of %s with the same name apart', async (name, log, expected) => {
  const { events } = await read(systems[name]!, log);
  expect(events.map((event) => `${event.peer} ${'instance' in event && event.instance}`)).toEqual(expected);
});

test('etcd 2 writes how late a heartbeat was', async () => {
  const { slow } = await read(
    systems['etcd']!,
    '2026-12-01 08:00:00.1 W | etcdserver: failed to send out heartbeat on time (deadline exceeded for 1.85s)',
  );
  expect(slow).toEqual([{ at: 0, what: 'sent its heartbeats late', took: 1850 }]);
});

test.each([
  { message: 'lost leader b at term 2' },
  { '@message': 'lost leader b at term 2' },
  { _index: 'logs', _source: { log: { level: 'info' }, message: 'lost leader b at term 2' } },
  { insertId: 'a', jsonPayload: { message: 'lost leader b at term 2' } },
  { result: { _raw: 'lost leader b at term 2' } },
  ['1796112000000000000', 'lost leader b at term 2'],
])('finds the line in a record of a store: %j', (record) => {
  expect(unwrapLogMessage(JSON.stringify(record))).toBe('lost leader b at term 2');
});

test('an object of the program itself stays as it is', () => {
  const line = '{"msg":"Failed to renew lease","lock":"app/other","error":{"message":"too late"}}';
  expect(unwrapLogMessage(line)).toBe(line);
});

test('every system that writes about its peers is in the table', () => {
  const able = Object.entries(systems).filter(([name, { log }]) => log && !name.includes(':'));
  expect(able.map(([name]) => name).sort()).toEqual(
    Object.keys(LOGS)
      .filter((name) => !name.includes(':'))
      .sort(),
  );
});

test('names the system that a log comes from', async () => {
  const log = '2026-12-01 08:00:00,100 INFO: no action. I am (pg-1), the leader with the lock\n';
  await expect(read(systems['akka']!, log)).rejects.toMatchObject({
    fix: expect.stringMatching(/--system patroni$/),
  });
});

describe('rejects', () => {
  const line = (time: string): string => `${time} Marking node as UNREACHABLE [Member(akka://a@b:1, Up)]\n`;
  const akka = systems['akka']!;

  test.each([
    ['a log of something else', akka, ['2026-12-01 08:00:00,123 hello\n'], 'not-enough-data'],
    [
      'a log with the newest lines first',
      akka,
      [line('2026-12-02 08:00:02,123') + line('2026-12-02 08:00:01,123') + line('2026-12-02 08:00:00,123')],
      'invalid-file',
    ],
    ['a log without times', akka, [line('WARN')], 'invalid-file'],
    [
      'logs of two nodes',
      akka,
      [line('2026-12-02 08:00:00,123') + line('2026-12-01 08:00:00,123')],
      'invalid-file',
    ],
    ['a system whose log nobody has described', systems['nats']!, [line('')], 'unsupported'],
  ] as const)('%s', async (_, system, texts, code) => {
    await expect(read(system, ...texts)).rejects.toMatchObject({ code });
  });
});

test('bytes that are not UTF-8 are rejected only in the line of an event', async () => {
  const suspicion = '1:X 03 Mar 2025 10:00:00.000 # +sdown master köln 10.0.0.1 6379\n';
  const other = Buffer.from('1:X 03 Mar 2025 09:59:00.000 * Grüße\n', 'latin1');
  const readAs = (encoding: BufferEncoding) =>
    read(systems['redis-sentinel']!, Buffer.concat([other, Buffer.from(suspicion, encoding)]));
  expect((await readAs('utf8')).events).toMatchObject([{ at: 60_000, state: 'suspect' }]);
  await expect(readAs('latin1')).rejects.toMatchObject({
    message: 'the log is not UTF-8 text',
    where: 'node.log:2',
  });
});
