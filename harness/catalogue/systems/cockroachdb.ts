import { logLines } from './logs/lines.ts';
import { describeWriteConditions } from './model/busy-peer.ts';
import { RAFT_SPLIT_VOTE, recoveryByElection } from './model/crash-effect.ts';
import {
  defineSystem,
  durationSetting,
  numberSetting,
  type SettingValues,
  type System,
  type SystemDetectorModel,
} from './model/define.ts';
import { modelIdlePing } from './model/idle-ping.ts';
import { modelRaftTicks } from './model/raft-ticks.ts';
import { unmodelledKey } from './model/unmodelled.ts';

const VERSION = 'cockroachdb/cockroach@200d56f';

/** The longest wait of a follower whose leader has lost its support: 4 ticks of jitter, of 500 ms each. */
const MAX_CAMPAIGN_DELAY_MS = 2000;

const raftModel = (values: SettingValues) =>
  modelRaftTicks({
    tick: values['COCKROACH_RAFT_TICK_INTERVAL']!,
    heartbeatTicks: values['COCKROACH_RAFT_HEARTBEAT_INTERVAL_TICKS']!,
    electionTicks: values['COCKROACH_RAFT_ELECTION_TIMEOUT_TICKS']!,
    jitterTicks: values['COCKROACH_RAFT_ELECTION_TIMEOUT_JITTER_TICKS']!,
  });

/**
 * The setting for the maximum clock skew. A leaseholder stops serving this long before other nodes may take
 * over its lease.
 */
const maxOffset = durationSetting('500ms', 'Maximum clock offset between nodes (the --max-offset flag).');

const RPC_PING_INTERVAL_MS = 1000;
/** The time and the timeout of gRPC's keepalive at each end of a connection (pkg/rpc/keepalive.go). */
const CLIENT_KEEPALIVE_SILENCE_MS = 10_000 + 10_000;
const SERVER_KEEPALIVE_SILENCE_MS = 2000 + 4000;

/**
 * Each ping follows one second after the last reply, whatever else the connection carries.
 * @param keepaliveSilence the silence after which gRPC closes the connection
 */
function modelRpcHeartbeat(values: SettingValues, keepaliveSilence: number): SystemDetectorModel {
  const timeout = values['COCKROACH_RPC_HEARTBEAT_TIMEOUT']!;
  return modelIdlePing(RPC_PING_INTERVAL_MS, Math.min(timeout, keepaliveSilence - RPC_PING_INTERVAL_MS));
}

export default {
  ...defineSystem({
    title: 'CockroachDB store liveness',
    version: VERSION,
    source:
      'pkg/base/config.go; pkg/kv/kvserver/storeliveness/support_manager.go@02cc96c, requester_state.go@0819c39, leases/status.go@1348de7',
    verified: 'source',
    protocol: 'lease',
    transport: 'stream',
    crash: {
      who: 'a store',
      watcher: 'the other stores',
      next: 'its leases move to other nodes',
      splitVote: RAFT_SPLIT_VOTE,
      election: { roundTrips: 2 },
      // A lease moves with its Raft leadership, to whichever of two followers campaigns first.
      takes(detectionTime, luck) {
        const campaign = () => detectionTime() + luck() * MAX_CAMPAIGN_DELAY_MS;
        return Math.min(campaign(), campaign());
      },
    },
    settings: {
      COCKROACH_STORE_LIVENESS_SUPPORT_DURATION: durationSetting(
        '3s',
        'Time without a heartbeat before a store loses its support.',
        { tune: ['2s', '3s', '4s', '6s', '9s', '15s'] },
      ),
      COCKROACH_STORE_LIVENESS_HEARTBEAT_INTERVAL: durationSetting('1s', 'Heartbeat interval.'),
      COCKROACH_STORE_LIVENESS_SUPPORT_EXPIRY_INTERVAL: durationSetting(
        '100ms',
        'How often support is checked for expiry.',
      ),
      'max-offset': maxOffset,
    },
    model: (values) => ({
      interval: values.COCKROACH_STORE_LIVENESS_HEARTBEAT_INTERVAL,
      deadlineFrom: 'timestamp',
      waits: 'never',
      use: 'fixed',
      with: {
        timeout: values.COCKROACH_STORE_LIVENESS_SUPPORT_DURATION,
        check: values.COCKROACH_STORE_LIVENESS_SUPPORT_EXPIRY_INTERVAL,
      },
      holder: {
        interval: values.COCKROACH_STORE_LIVENESS_HEARTBEAT_INTERVAL,
        use: 'fixed',
        with: { timeout: values.COCKROACH_STORE_LIVENESS_SUPPORT_DURATION - values['max-offset'] },
      },
    }),
    problem: (values) =>
      values.COCKROACH_STORE_LIVENESS_SUPPORT_DURATION <= values.COCKROACH_STORE_LIVENESS_HEARTBEAT_INTERVAL
        ? 'the support duration must be longer than the heartbeat interval'
        : undefined,
    warning: (values) =>
      values.COCKROACH_STORE_LIVENESS_SUPPORT_DURATION - values['max-offset'] <=
      values.COCKROACH_STORE_LIVENESS_HEARTBEAT_INTERVAL
        ? 'Leaseholders stop serving before the next heartbeat: the support duration must be longer than the heartbeat interval plus max-offset'
        : undefined,
    note: 'A false positive is a healthy leaseholder that stops serving. A leaseholder stops --max-offset before its support expires. All other settings are environment variables.',
  }),
  variants: {
    'node-liveness': defineSystem({
      title: 'CockroachDB node liveness',
      version: VERSION,
      source: 'pkg/base/config.go; pkg/kv/kvserver/liveness/liveness.go@0116efa, leases/status.go@1348de7',
      verified: 'source',
      protocol: 'lease',
      transport: 'stream',
      crash: {
        who: 'a node',
        watcher: 'its peers, through its liveness record',
        next: 'its leases move to other nodes',
      },
      log: logLines({
        suspicion: 'slow heartbeat took',
        suspect: [],
        slow: { 'sent its heartbeats late': [/slow heartbeat took (?<time>[\d.]+\w+)/] },
      }),
      settings: {
        COCKROACH_RANGE_LEASE_DURATION: durationSetting(
          '6s',
          'Time without a renewal before a node’s liveness record expires.',
          {
            tune: ['3s', '4s', '6s', '9s', '12s', '20s', '30s'],
          },
        ),
        'max-offset': maxOffset,
      },
      // A node renews its lease after half of the lease duration.
      model: ({ COCKROACH_RANGE_LEASE_DURATION: lease, 'max-offset': offset }) => ({
        interval: lease / 2,
        deadlineFrom: 'timestamp',
        waits: 'fixed-rate',
        use: 'fixed',
        with: { timeout: lease },
        holder: { interval: lease / 2, use: 'fixed', with: { timeout: lease - offset } },
      }),
      warning: ({ COCKROACH_RANGE_LEASE_DURATION: lease, 'max-offset': offset }) =>
        lease - offset <= lease / 2
          ? 'Leaseholders stop serving before the next renewal: the lease must be longer than twice max-offset'
          : undefined,
    }),
    raft: defineSystem({
      title: 'CockroachDB Raft',
      version: VERSION,
      source: 'pkg/base/config.go; pkg/raft/raft.go@ab0193c',
      verified: 'source',
      protocol: 'heartbeat',
      transport: 'stream',
      crash: recoveryByElection('a leader'),
      settings: {
        COCKROACH_RAFT_ELECTION_TIMEOUT_TICKS: numberSetting(
          4,
          'Number of ticks without a heartbeat before a follower starts an election.',
          {
            tune: [3, 4, 6, 8, 10, 15, 20],
          },
        ),
        COCKROACH_RAFT_ELECTION_TIMEOUT_JITTER_TICKS: numberSetting(
          4,
          'A follower waits for a random number of further ticks below this one.',
        ),
        COCKROACH_RAFT_HEARTBEAT_INTERVAL_TICKS: numberSetting(2, 'Ticks between heartbeats.'),
        COCKROACH_RAFT_TICK_INTERVAL: durationSetting('500ms', 'Length of a tick.'),
      },
      model: raftModel,
      conditions: { ...describeWriteConditions(raftModel), assumed: 'the range is awake, but has no writes' },
      problem: (values) =>
        values.COCKROACH_RAFT_ELECTION_TIMEOUT_TICKS <= values.COCKROACH_RAFT_HEARTBEAT_INTERVAL_TICKS
          ? 'the election timeout must have more ticks than the heartbeat interval'
          : undefined,
      note: 'An idle range with an epoch lease quiesces, and node liveness then decides (see cockroachdb:node-liveness). With leader leases, Raft sends no heartbeats: once store liveness expires, a follower waits only for the jitter. Older versions have no setting for the jitter, which then equals the election timeout.',
    }),
    rpc: defineSystem({
      title: 'CockroachDB RPC heartbeat',
      version: VERSION,
      source: 'pkg/base/config.go; pkg/rpc/peer.go@e5512c8, keepalive.go@043992b',
      verified: 'source',
      protocol: 'probe',
      transport: 'stream',
      crash: {
        who: 'a node',
        watcher: 'a peer that has connected to it',
        next: 'its connections are closed',
      },
      settings: {
        COCKROACH_RPC_HEARTBEAT_TIMEOUT: durationSetting(
          '6s',
          'Time to wait for a ping response before closing the connection.',
          {
            tune: ['2s', '3s', '4s', '6s', '9s', '15s'],
          },
        ),
      },
      unmodelled: [
        unmodelledKey('COCKROACH_PING_INTERVAL', 'It sets the time between pings', { unless: ['1s'] }),
        unmodelledKey('COCKROACH_NETWORK_TIMEOUT', 'The default ping timeout is three times this value', {
          unless: ['2s'],
        }),
        unmodelledKey(
          ['COCKROACH_RPC_SERVER_TIMEOUT', 'COCKROACH_RPC_SERVER_KEEPALIVE_INTERVAL'],
          'It changes when the other end closes a silent connection',
        ),
      ],
      model: (values) => modelRpcHeartbeat(values, CLIENT_KEEPALIVE_SILENCE_MS),
      conditions: {
        assumed: 'the node hangs',
        others: [
          {
            when: 'the link drops all packets',
            isOutage: true,
            model: (values) => modelRpcHeartbeat(values, SERVER_KEEPALIVE_SILENCE_MS),
          },
        ],
      },
      warning: (values) =>
        values.COCKROACH_RPC_HEARTBEAT_TIMEOUT > CLIENT_KEEPALIVE_SILENCE_MS - RPC_PING_INTERVAL_MS
          ? 'gRPC’s keepalive closes a connection after 20 s of silence, so a timeout above 19 s has no effect'
          : undefined,
      note: 'The model covers the connections that a node opens. Regardless of the timeout, gRPC’s keepalive closes them after 20 s of silence, and their other end after 6 s.',
      limits: 'none',
    }),
  },
} satisfies System;
