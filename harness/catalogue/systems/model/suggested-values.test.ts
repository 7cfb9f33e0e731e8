import { describe, expect, test } from 'vitest';
import { systems } from '../index.ts';
import { getDefaultSettingValues, type SettingValues, type System } from './define.ts';
import {
  applySettingChange,
  groupExcludedValuesByReason,
  listAlternativeValues,
  listTunableSettings,
} from './suggested-values.ts';

/**
 * A rule for the values that a system accepts: where its source code states the rule, and a predicate that
 * checks it.
 */
type Limit = readonly [source: string, holds: (values: SettingValues) => boolean];

const between = (name: string, least: number, most = Number.POSITIVE_INFINITY): Limit[1] => {
  return (values) => values[name]! >= least && values[name]! <= most;
};
const positive = (...names: string[]): Limit[1] => {
  return (values) => names.every((name) => values[name]! > 0);
};

const PHI: Limit = [
  'PhiAccrualFailureDetector.scala: require',
  positive('threshold', 'heartbeat-interval', 'acceptable-heartbeat-pause'),
];
const CHECKS = (kind: string): Limit[] => [
  ['FollowersChecker.java, LeaderChecker.java: interval', between(`${kind}.interval`, 100)],
  ['FollowersChecker.java, LeaderChecker.java: retry_count', between(`${kind}.retry_count`, 1)],
  ['FollowersChecker.java, LeaderChecker.java: timeout', between(`${kind}.timeout`, 1)],
];
const [FOLLOWER, LEADER] = ['follower', 'leader'].map((kind) => `cluster.fault_detection.${kind}_check`);
const LEASE: Limit[] = [
  ['client-go leaderelection.go l.77', (v) => v['lease-duration']! > v['renew-deadline']!],
  ['client-go leaderelection.go l.80', (v) => v['renew-deadline']! > 1.2 * v['retry-period']!],
  [
    'leaderelection.go renew(): the deadline starts a retry period after the last renewal',
    (v) => v['renew-deadline']! + v['retry-period']! <= v['lease-duration']!,
  ],
];
const FD_ALL3: Limit[] = [['FD_ALL3.java init', (v) => v['FD_ALL3.interval']! < v['FD_ALL3.timeout']!]];
const RAFT_MULTIPLIER: Limit[] = [
  ['consul builder.go, nomad agent.go l.245: MaxRaftMultiplier', between('raft_multiplier', 1, 10)],
];
const PROBES = (interval: string, timeout: string): Limit[] => [
  ['memberlist config.go l.121–132', (v) => v[timeout]! <= v[interval]!],
];
const CONSUMERS: Limit[] = [
  ['kafka Heartbeat.java l.47', (v) => v['heartbeat.interval.ms']! < v['session.timeout.ms']!],
  [
    'kafka GroupCoordinatorService.java l.402, for the defaults of the brokers',
    between('session.timeout.ms', 6000, 1_800_000),
  ],
];
const GROUP = 'group.consumer';
const BGP: Limit[] = [['frr bgp_vty.c l.3069', between('holdtime', 3000)]];
const PING_TIME = (name: string): Limit[] => [['grpc-go server.go l.346', between(name, 1000)]];
const SILENCE: Limit = [
  'hazelcast: a member is suspected when this time is over, and the next heartbeat comes after the interval',
  (v) => v['hazelcast.max.no.heartbeat.seconds']! > v['hazelcast.heartbeat.interval.seconds']!,
];

/**
 * The rules for each system's values. They are taken from the system's source code, independently of the
 * model's `problem` function.
 */
const LIMITS: Readonly<Record<string, readonly Limit[]>> = {
  airflow: [
    [
      'a task fails when this time is over, and the next heartbeat comes after the interval',
      (v) => v['min_heartbeat_interval']! < v['task_instance_heartbeat_timeout']!,
    ],
  ],
  'airflow:2': [['the same', (v) => v['job_heartbeat_sec']! < v['scheduler_zombie_task_threshold']!]],
  'airflow:schedulers': [
    ['the same', (v) => v['scheduler_heartbeat_sec']! < v['scheduler_health_check_threshold']!],
  ],
  bullmq: [
    ['classes/worker.ts l.276', positive('stalledInterval')],
    ['classes/lock-manager.ts', (v) => v['lockRenewTime']! / 2 < v['lockDuration']!],
    [
      'commands/moveStalledJobsToWait-9.lua: only jobs that the check before had marked',
      (v) => v['lockDuration']! >= v['stalledInterval']!,
    ],
  ],
  'bullmq:bull': [
    ['lib/queue.js l.1073', positive('stalledInterval')],
    ['lib/queue.js l.1143', (v) => v['lockRenewTime']! < v['lockDuration']!],
  ],
  celery: [
    ['AMQP connection.tune: the shorter heartbeat counts', (v) => v['broker_heartbeat']! <= v['heartbeat']!],
  ],
  'celery:redis': [
    [
      'kombu/transport/redis.py l.447: nothing renews it',
      (v) => v['longest-task']! < v['visibility_timeout']!,
    ],
  ],
  dask: [['scheduler.py l.8636: ten intervals of 0.5 s', between('distributed.scheduler.worker-ttl', 5000)]],
  pytorch: [['dynamic_rendezvous.py _sanitize', between('keep_alive_max_attempt', 2)]],
  'pytorch:torchft': [['lighthouse.rs l.150', (v) => v['heartbeat_interval']! < v['heartbeat_timeout_ms']!]],
  akka: [PHI],
  'akka:remote-watch': [PHI],
  pekko: [PHI],
  'pekko:remote-watch': [PHI],
  cassandra: [['DatabaseDescriptor.java applySimpleConfig', between('phi_convict_threshold', 5, 16)]],
  cockroachdb: [
    [
      'a leaseholder stops serving max-offset before its support ends',
      (v) =>
        v['COCKROACH_STORE_LIVENESS_SUPPORT_DURATION']! - v['max-offset']! >
        v['COCKROACH_STORE_LIVENESS_HEARTBEAT_INTERVAL']!,
    ],
  ],
  'cockroachdb:raft': [
    [
      'raft.go, Config.validate',
      (v) => v['COCKROACH_RAFT_ELECTION_TIMEOUT_TICKS']! > v['COCKROACH_RAFT_HEARTBEAT_INTERVAL_TICKS']!,
    ],
  ],
  'cockroachdb:node-liveness': [
    [
      'renewed at half of its duration, and useless max-offset before its end',
      (v) => v['COCKROACH_RANGE_LEASE_DURATION']! / 2 > v['max-offset']!,
    ],
  ],
  consul: PROBES('probe_interval', 'probe_timeout'),
  'consul:wan': PROBES('probe_interval', 'probe_timeout'),
  'consul:dev': PROBES('probe_interval', 'probe_timeout'),
  'consul:servers': RAFT_MULTIPLIER,
  corosync: [['totemconfig.c l.416: MINIMUM_TIMEOUT', (v) => v['token']! / 4.2 >= 30]],
  'corosync:16-nodes': [
    ['totemconfig.c l.416', (v) => (v['token']! + 14 * v['token_coefficient']!) / 4.2 >= 30],
  ],
  elasticsearch: CHECKS(FOLLOWER!),
  'elasticsearch:leader-check': CHECKS(LEADER!),
  opensearch: [
    ...CHECKS(FOLLOWER!),
    ['FollowersChecker.java: at most 150 s', between(`${FOLLOWER}.timeout`, 1, 150_000)],
  ],
  'opensearch:leader-check': [
    ...CHECKS(LEADER!),
    ['LeaderChecker.java: at most 60 s', between(`${LEADER}.timeout`, 1, 60_000)],
  ],
  erlang: [['kernel: net_tickintensity', between('net_tickintensity', 4, 1000)]],
  etcd: [
    ['embed/config.go l.987', (v) => 5 * v['heartbeat-interval']! <= v['election-timeout']!],
    ['embed/config.go l.990', between('election-timeout', 1, 50_000)],
  ],
  'etcd:grpc': PING_TIME('grpc-keepalive-interval'),
  grpc: PING_TIME('Time'),
  flink: [['HeartbeatServices.java', (v) => v['heartbeat.interval']! <= v['heartbeat.timeout']!]],
  frr: [
    ['frr-bfdd.yang: 10 ms', (v) => Math.min(v['transmit-interval']!, v['receive-interval']!) >= 10],
    ['bfdd_cli.c l.815', between('detect-multiplier', 1, 255)],
  ],
  'frr:bgp': BGP,
  'frr:bgp-datacenter': BGP,
  galera: [
    ['evs_proto.cpp l.105', (v) => 3 * v['evs.keepalive_period']! <= v['evs.suspect_timeout']!],
    ['evs_proto.cpp l.97', (v) => 2 * v['evs.inactive_check_period']! <= v['evs.suspect_timeout']!],
    ['evs_proto.cpp check_inactive', (v) => v['evs.suspect_timeout']! <= v['evs.inactive_timeout']!],
    ['defaults.cpp: EvsSuspectTimeoutMin', between('evs.suspect_timeout', 100)],
  ],
  'hadoop:yarn': [
    [
      'ResourceManager.java validateConfigs',
      (v) =>
        v['yarn.nm.liveness-monitor.expiry-interval-ms']! >=
        v['yarn.resourcemanager.nodemanagers.heartbeat-interval-ms']!,
    ],
  ],
  'hashicorp-raft': [
    ['config.go l.383', (v) => v['LeaderLeaseTimeout']! <= v['HeartbeatTimeout']!],
    ['config.go l.386', (v) => v['ElectionTimeout']! >= v['HeartbeatTimeout']!],
  ],
  hazelcast: [SILENCE],
  'hazelcast:phi': [SILENCE],
  infinispan: FD_ALL3,
  'infinispan:13': [['FD_ALL.java init', (v) => v['FD_ALL.interval']! < v['FD_ALL.timeout']!]],
  jgroups: FD_ALL3,
  'jgroups:tcp': FD_ALL3,
  kafka: CONSUMERS,
  'kafka:2.8': CONSUMERS,
  'kafka:new-protocol': [
    [
      'GroupCoordinatorConfig.java l.337',
      (v) => v[`${GROUP}.session.timeout.ms`]! >= v[`${GROUP}.min.session.timeout.ms`]!,
    ],
    [
      'GroupCoordinatorConfig.java l.339',
      (v) => v[`${GROUP}.session.timeout.ms`]! <= v[`${GROUP}.max.session.timeout.ms`]!,
    ],
    [
      'GroupCoordinatorConfig.java l.330–333',
      (v) =>
        v[`${GROUP}.heartbeat.interval.ms`]! >= v[`${GROUP}.min.heartbeat.interval.ms`]! &&
        v[`${GROUP}.heartbeat.interval.ms`]! <= v[`${GROUP}.max.heartbeat.interval.ms`]!,
    ],
  ],
  'kafka:broker': [
    [
      'a broker is fenced when this time is over, and the next heartbeat comes after the interval',
      (v) => v['broker.heartbeat.interval.ms']! < v['broker.session.timeout.ms']!,
    ],
  ],
  'kafka:zookeeper': [
    [
      'ZooKeeperServer.java l.1520: 2 to 20 ticks of 2 s',
      between('zookeeper.session.timeout.ms', 4000, 40_000),
    ],
  ],
  keepalived: [
    ['vrrp_parser.c l.1074', between('advert_int', 10, 255_000)],
    ['vrrp_parser.c l.1359', between('down_timer_adverts', 1, 100)],
  ],
  kubernetes: LEASE,
  'kubernetes:cert-manager': LEASE,
  'kubernetes:csi-sidecar': LEASE,
  'kubernetes:flux': LEASE,
  'kubernetes:knative': LEASE,
  'kubernetes:openshift': LEASE,
  'kubernetes:node': [
    ['CHANGELOG-1.32: 30 s + 15 s of client-go', between('node-monitor-grace-period', 45_000)],
  ],
  'kubernetes:node-1.31': [['the same', between('node-monitor-grace-period', 45_000)]],
  'kubernetes:liveness': [['core/validation: probes', between('failureThreshold', 1)]],
  memberlist: PROBES('ProbeInterval', 'ProbeTimeout'),
  'memberlist:wan': PROBES('ProbeInterval', 'ProbeTimeout'),
  'memberlist:local': PROBES('ProbeInterval', 'ProbeTimeout'),
  mesos: [
    ['master/flags.cpp l.539', between('agent_ping_timeout', 1000, 900_000)],
    ['master/flags.cpp l.555', between('max_agent_ping_timeouts', 1)],
  ],
  'nats:route': [['route.go l.140', between('cluster.ping_interval', 1, 30_000)]],
  'nomad:servers': RAFT_MULTIPLIER,
  orleans: [
    ['SiloClusteringValidator.cs l.90', (v) => v['ProbeTimeout']! <= (v['MaxProbeTimeout'] || Infinity)],
  ],
  patroni: [
    ['config.py l.320', between('ttl', 20_000)],
    ['config.py l.319', between('retry_timeout', 3000)],
    ['config.py l.322–331', (v) => v['loop_wait']! + 2 * v['retry_timeout']! <= v['ttl']!],
  ],
  redis: [['redis.conf l.682', (v) => v['repl-timeout']! > v['repl-ping-replica-period']!]],
  spark: [
    ['HeartbeatReceiver.scala', (v) => v['spark.network.timeoutInterval']! <= v['spark.network.timeout']!],
    [
      'SparkConf.scala validateSettings',
      (v) => v['spark.executor.heartbeatInterval']! < v['spark.network.timeout']!,
    ],
  ],
  'swift-cluster-membership': [
    [
      'Settings.swift l.287',
      (v) => v['lifeguard.suspicionTimeoutMax']! >= v['lifeguard.suspicionTimeoutMin']!,
    ],
  ],
  tikv: [
    [
      'raftstore/config.rs l.819',
      (v) => v['raftstore.raft-election-timeout-ticks']! > v['raftstore.raft-heartbeat-ticks']!,
    ],
    [
      'raftstore/config.rs l.875',
      (v) =>
        v['raftstore.raft-store-max-leader-lease']! <=
        (v['raftstore.raft-election-timeout-ticks']! - 1) * v['raftstore.raft-base-tick-interval']!,
    ],
  ],
  'tikv:pd': [
    ['etcd embed/config.go l.987', (v) => 5 * v['tick-interval']! <= v['election-interval']!],
    ['etcd embed/config.go l.990', between('election-interval', 1, 50_000)],
  ],
  zookeeper: [['QuorumPeerConfig.java l.460, 811', positive('tickTime', 'syncLimit')]],
  'zookeeper:session': [
    [
      'QuorumPeerConfig.java l.464–468: tickTime decides only without minSessionTimeout',
      (v) =>
        v['minSessionTimeout'] === 0 &&
        (!v['maxSessionTimeout'] || 2 * v['tickTime']! <= v['maxSessionTimeout']),
    ],
  ],
};

/**
 * Returns the configurations that users might currently run: the defaults, and valid variations of each
 * setting.
 */
function startingPoints(system: System): SettingValues[] {
  const defaults = getDefaultSettingValues(system);
  const others = Object.entries(system.settings).flatMap(([name, { values, default: defaultValue }]) =>
    [...values, defaultValue / 10, defaultValue / 2, 2 * defaultValue, 10 * defaultValue].map((value) =>
      applySettingChange(system, defaults, name, value),
    ),
  );
  return [defaults, ...others].filter((values) => system.problem?.(values) === undefined);
}

test('changes what has no effect alone, and what would be refused, together', () => {
  const bfd = getDefaultSettingValues(systems['frr']!);
  expect(applySettingChange(systems['frr']!, bfd, 'transmit-interval', 100)).toMatchObject({
    'receive-interval': 100,
  });
  expect(applySettingChange(systems['frr']!, bfd, 'detect-multiplier', 5)).toEqual({
    ...bfd,
    'detect-multiplier': 5,
  });
  const raft = getDefaultSettingValues(systems['hashicorp-raft']!);
  expect(applySettingChange(systems['hashicorp-raft']!, raft, 'HeartbeatTimeout', 5000)).toMatchObject({
    ElectionTimeout: 5000,
  });
});

test('says why some values are not offered', () => {
  const today = getDefaultSettingValues(systems['kafka:new-protocol']!);
  const [[why, values]] = [...groupExcludedValuesByReason(systems['kafka:new-protocol']!, today)] as [
    [string, [string, number][]],
  ];
  expect(why).toContain('group.consumer.min.session.timeout.ms');
  expect(values.map(([, value]) => value)).toEqual([15_000, 20_000, 30_000]);
});

test('every system has limits, or says that it has none', () => {
  const silent = Object.entries(systems).filter(
    ([name, { limits }]) => name in LIMITS === (limits === 'none'),
  );
  expect(silent.map(([name]) => name)).toEqual([]);
});

describe.each(Object.entries(LIMITS))('%s', (name, limits) => {
  const system = systems[name]!;
  const starts = startingPoints(system);

  test.each(limits)('never offers what is refused or ignored (%s)', (_, holds) => {
    const wrong = starts.flatMap((today) =>
      listAlternativeValues(system, today).filter((values) => !holds(values)),
    );
    expect(wrong).toEqual([]);
  });

  test('has something to offer for its defaults', () => {
    const offers = listAlternativeValues(system, getDefaultSettingValues(system));
    expect(offers.length > 0).toBe(listTunableSettings(system).length > 0);
  });
});
