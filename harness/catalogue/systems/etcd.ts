import { GRPC_VERSION, getShortKeepaliveWarning, modelGrpcKeepalive } from './grpc.ts';
import { logLines } from './logs/lines.ts';
import { describeWriteConditions } from './model/busy-peer.ts';
import { recoveryByElection } from './model/crash-effect.ts';
import {
  defineSystem,
  durationSetting,
  millisecondsSetting,
  type SettingValues,
  type System,
} from './model/define.ts';
import { modelEtcdServer } from './model/raft-ticks.ts';
import { describeKeepaliveConditions, findKeepaliveTimeout } from './model/tcp-keepalive.ts';
import { realEtcdSystem } from './run/etcd.ts';

const VERSION = 'etcd v3.7.5';

/** From client/pkg/transport/keepalive_listener.go. */
const TCP_KEEPALIVE_IDLE_MS = 30_000;

const raftModel = (values: SettingValues) =>
  modelEtcdServer(values['heartbeat-interval']!, values['election-timeout']!);

const keepaliveModel = (values: SettingValues) =>
  modelGrpcKeepalive(values['grpc-keepalive-interval']!, values['grpc-keepalive-timeout']!);

export default {
  ...defineSystem({
    title: 'etcd',
    version: `${VERSION}, etcd-io/raft v3.7.0`,
    source: 'server/embed/config.go; raft.go tickElection',
    verified: 'source',
    protocol: 'heartbeat',
    transport: 'stream',
    crash: recoveryByElection('the leader'),
    programs: ['etcd'],
    settings: {
      'election-timeout': millisecondsSetting(
        '1s',
        'Time without a heartbeat from the leader before a follower starts an election.',
        {
          tune: ['500ms', '1s', '1.5s', '2s', '3s', '5s', '10s'],
        },
      ),
      'heartbeat-interval': millisecondsSetting('100ms', 'Interval between the leader’s heartbeats.'),
    },
    model: raftModel,
    conditions: describeWriteConditions(raftModel),
    problem(values) {
      if (values['election-timeout'] > 50_000) return 'election-timeout must be at most 50000';
      return values['election-timeout'] < 5 * values['heartbeat-interval']
        ? 'election-timeout must be at least 5 × heartbeat-interval'
        : undefined;
    },
    // This rule is from etcd-io/website@0d9360f, content/en/docs/v3.5/tuning.md, "Time parameters".
    roundTrips: {
      timeout: 'election-timeout',
      atLeast: 10,
      interval: { name: 'heartbeat-interval', from: 0.5, to: 1.5 },
      source: 'etcd’s tuning guide',
    },
    note: 'A follower counts a random one to two election timeouts in ticks of heartbeat-interval, so it can time out one tick early. heartbeat-interval should be close to the round-trip time between members.',
    file: {
      name: 'etcd.yaml',
      format: 'yaml',
      own: /^[\s{"]*(?:data-dir|listen-(?:peer|client)-urls|initial-cluster)"?:/m,
      note: 'Use the same values on all members.',
    },
    log: logLines({
      suspicion: 'lost leader',
      suspect: [/raft\.node: (\w+) (?:lost leader|changed leader from) (?!\1\b)(?<peer>\w+)/],
      stepsDown: [
        /raft\.node: (\w+) (?:lost leader|changed leader from) \1\b/,
        /stepped down to follower since quorum is not active/,
      ],
      // These lines report a broken connection to a peer, which does not depend on the election timeout.
      routine: [
        /peer (?:\w+ )?became inactive/,
        /lost (?:the )?TCP streaming connection/,
        /prober detected unhealthy status/,
        /failed to (?:reach the peer URL|get version)/,
      ],
      trust: [
        /elected leader (?<peer>\w+)/,
        /changed leader from \w+ to (?<peer>\w+)/,
        /peer became active.*peer-id\W+(?<peer>\w+)/,
      ],
      elections: {
        started: /is starting a new election|became (?:pre-)?candidate at term/,
        leaderKnown: /elected leader \w+|changed leader from \w+ to|became leader at term/,
        leaderUnknown: /newRaft \w+|(?:re)?starting (?:local )?member|lost leader/,
      },
      // Only etcd 0.4 and earlier log that a heartbeat arrived late.
      late: [/heartbeat near election timeout: (?<time>\S+)/],
      slow: {
        'sent its heartbeats late': [
          /failed to send out heartbeat on time.*exceeded-duration\W+(?<time>[\w.]+)/,
          // This pattern matches the usual log format of etcd 3.4.
          /failed to send out heartbeat on time.*timeout for (?<time>[\w.]+)/,
          // This pattern matches the log format of etcd 2.
          /failed to send out heartbeat on time \(deadline exceeded for (?<time>[\w.]+)/,
        ],
        'waited for its disk': [/slow fdatasync.*took\W+(?<time>[\w.]+)/],
        // Only requests of a second or more are matched, because shorter delays are frequent and harmless.
        'served requests slowly': [/request took too long.*"took\W+(?<time>(?:\d+m)?[\d.]+s)/],
      },
      inForce: {
        'election-timeout': [/etcdserver: election = (?<time>\S+)/, /"election-timeout":\s*"(?<time>\w+)"/],
        'heartbeat-interval': [
          /etcdserver: heartbeat = (?<time>\S+)/,
          /"heartbeat-interval":\s*"(?<time>\w+)"/,
        ],
      },
    }),
    // etcd exports these histograms from etcdserver/api/rafthttp/probing_status.go and storage/wal/wal.go.
    // Slow disk writes delay heartbeats, because the loop in etcdserver/raft.go sends nothing while it
    // writes.
    metrics: {
      timeout: 'election-timeout',
      histograms: {
        etcd_disk_wal_fsync_duration_seconds: 'disk writes',
        etcd_network_peer_round_trip_time_seconds: 'averaged round trips',
      },
      roundTrips: 'etcd_network_peer_round_trip_time_seconds',
      leaders: 'etcd_server_leader_changes_seen_total',
      hidden:
        'etcd samples the round-trip time only every 4 s, exports a moving average and omits failed probes, so pauses and outages barely show.',
    },
    run: realEtcdSystem,
  }),
  variants: {
    grpc: defineSystem({
      title: 'etcd clients, gRPC keepalive',
      version: `${VERSION}, ${GRPC_VERSION}`,
      source:
        'server/embed/config.go, etcd.go; client/pkg/transport/keepalive_listener.go; internal/transport/http2_server.go keepalive',
      verified: 'source',
      protocol: 'probe',
      transport: 'stream',
      crash: { who: 'a client', watcher: 'the server', after: 'a hang', next: 'its connection is closed' },
      settings: {
        'grpc-keepalive-interval': durationSetting('2h', 'Idle time before the server sends a ping.', {
          tune: ['10s', '30s', '60s', '5m', '30m', '2h'],
        }),
        'grpc-keepalive-timeout': durationSetting(
          '20s',
          'Time to wait for a ping response before closing the connection.',
        ),
      },
      model: keepaliveModel,
      // etcd wraps its connections, so gRPC cannot give them a user timeout.
      conditions: describeKeepaliveConditions(keepaliveModel, () => ({
        idle: TCP_KEEPALIVE_IDLE_MS,
        timeout: findKeepaliveTimeout(TCP_KEEPALIVE_IDLE_MS),
      })),
      note: 'An etcd that was built with Go 1.22 or older sends its TCP probes 30 s apart, and finds a dead host after 5 minutes.',
      warning: (values) => getShortKeepaliveWarning(values['grpc-keepalive-interval']),
    }),
  },
} satisfies System;
