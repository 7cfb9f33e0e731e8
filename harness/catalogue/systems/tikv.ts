import { describeWriteConditions } from './model/busy-peer.ts';
import { recoveryByElection } from './model/crash-effect.ts';
import {
  defineSystem,
  durationSetting,
  numberSetting,
  type SettingValues,
  type System,
  type SystemDetectorModel,
} from './model/define.ts';
import { modelEtcdServer, modelRaftTicks } from './model/raft-ticks.ts';
import { unmodelledKey } from './model/unmodelled.ts';

const VERSION = 'tikv/tikv@8e96471';
const PD_VERSION = 'tikv/pd@a186e0c';

const heartbeats = durationSetting('10s', 'Interval between a store’s heartbeats to PD.');

/** The defaults of `inspect-network-interval`, and of `grpc-keepalive-time` plus `grpc-keepalive-timeout`. */
const HEALTH_CHECK_INTERVAL_MS = 100;
const KEEPALIVE_SILENCE_MS = 10_000 + 3000;

const readTicks = (values: SettingValues) => ({
  tick: values['raftstore.raft-base-tick-interval']!,
  heartbeatTicks: values['raftstore.raft-heartbeat-ticks']!,
  electionTicks: values['raftstore.raft-election-timeout-ticks']!,
});

const awakeModel = (values: SettingValues) => modelRaftTicks(readTicks(values));

/**
 * A hibernating follower wakes when the connection to its leader's store closes. One tick later, its count
 * resumes one heartbeat interval short of the election timeout.
 */
function hibernatingModel(values: SettingValues): SystemDetectorModel {
  const { tick, heartbeatTicks, electionTicks } = readTicks(values);
  return {
    interval: HEALTH_CHECK_INTERVAL_MS,
    roundTrip: true,
    deadlineFrom: 'arrival',
    waits: 'never',
    use: 'fixed',
    with: { timeout: KEEPALIVE_SILENCE_MS + (1 + heartbeatTicks) * tick, check: (electionTicks - 1) * tick },
  };
}

const pdModel = (values: SettingValues) =>
  modelEtcdServer(values['tick-interval']!, values['election-interval']!);

export default {
  ...defineSystem({
    title: 'TiKV (Raft)',
    version: `${VERSION}, tikv/raft-rs@aafb07c`,
    source: 'raftstore/src/store/config.rs, fsm/peer.rs; src/server/raft_client.rs; raft.rs tick_election',
    verified: 'source',
    protocol: 'heartbeat',
    transport: 'stream',
    crash: recoveryByElection('a leader'),
    settings: {
      'raftstore.raft-election-timeout-ticks': numberSetting(
        10,
        'Number of ticks without a heartbeat before a follower starts an election.',
        {
          tune: [10, 12, 15, 20, 30],
        },
      ),
      'raftstore.raft-heartbeat-ticks': numberSetting(2, 'Ticks between heartbeats.'),
      'raftstore.raft-base-tick-interval': durationSetting('1s', 'Length of a tick.'),
      'raftstore.raft-store-max-leader-lease': durationSetting(
        '9s',
        'How long a leader serves local reads after its last contact with a quorum.',
      ),
    },
    file: { name: 'tikv.toml', format: 'properties', own: /^\[(?:raftstore|storage|rocksdb|raftdb)\b/m },
    unmodelled: [
      unmodelledKey(
        ['raft-min-election-timeout-ticks', 'raft-max-election-timeout-ticks'],
        'It replaces a bound of the randomized election timeout',
        { unless: ['0'] },
      ),
    ],
    model: awakeModel,
    conditions: {
      assumed: 'the Region is awake, but has no writes',
      others: [
        ...describeWriteConditions(awakeModel).others,
        { when: 'the Region hibernates', model: hibernatingModel },
      ],
    },
    problem(values) {
      const ticks = values['raftstore.raft-election-timeout-ticks'];
      if (ticks <= values['raftstore.raft-heartbeat-ticks'])
        return 'raft-election-timeout-ticks must be greater than raft-heartbeat-ticks';
      const maxLease = (ticks - 1) * values['raftstore.raft-base-tick-interval'];
      return values['raftstore.raft-store-max-leader-lease'] > maxLease
        ? 'raft-store-max-leader-lease must be at least one tick shorter than the election timeout'
        : undefined;
    },
    note: 'Idle Regions hibernate by default. A follower then waits until it gets a request, or until the connection to the leader closes, which takes up to 13 s. Use the same values on all stores. If they differ, a new leader can be elected while the old leader’s lease is still valid, which causes stale reads.',
  }),
  variants: {
    'store-disconnected': defineSystem({
      title: 'TiKV stores, disconnected from PD',
      version: `${PD_VERSION}, ${VERSION}`,
      source: 'pkg/core/store.go IsDisconnected; raftstore/src/store/fsm/store.rs',
      verified: 'source',
      protocol: 'heartbeat',
      transport: 'stream',
      crash: { who: 'a store', watcher: 'PD', next: 'PD marks it disconnected' },
      settings: { 'raftstore.pd-store-heartbeat-tick-interval': heartbeats },
      model: (values) => ({
        interval: values['raftstore.pd-store-heartbeat-tick-interval'],
        deadlineFrom: 'arrival',
        waits: 'never',
        use: 'fixed',
        with: { timeout: 20_000 },
      }),
      limits: 'none',
      note: 'The 20 s timeout is not configurable.',
    }),
    'store-down': defineSystem({
      title: 'TiKV stores, down for PD',
      version: `${PD_VERSION}, ${VERSION}`,
      source: 'pkg/schedule/config/config.go, checker/rule_checker.go; raftstore/src/store/fsm/store.rs',
      verified: 'source',
      protocol: 'heartbeat',
      transport: 'stream',
      crash: { who: 'a store', watcher: 'PD', next: 'PD re-replicates its data' },
      settings: {
        'schedule.max-store-down-time': durationSetting(
          '30m',
          'Time without a heartbeat before PD re-replicates a store’s data.',
          { tune: ['5m', '10m', '15m', '30m', '60m', '2h'] },
        ),
        'raftstore.pd-store-heartbeat-tick-interval': heartbeats,
      },
      model: (values) => ({
        interval: values['raftstore.pd-store-heartbeat-tick-interval'],
        deadlineFrom: 'arrival',
        waits: 'never',
        use: 'fixed',
        with: { timeout: values['schedule.max-store-down-time'] },
      }),
      limits: 'none',
    }),
    pd: defineSystem({
      title: 'TiDB PD servers',
      version: `${PD_VERSION}, etcd v3.5.15`,
      source: 'server/config/config.go; raft/raft.go tickElection',
      verified: 'source',
      protocol: 'heartbeat',
      transport: 'stream',
      crash: recoveryByElection('the leader'),
      settings: {
        'election-interval': durationSetting(
          '3s',
          'Time without a heartbeat from the leader before a follower starts an election.',
          {
            tune: ['2.5s', '3s', '4s', '5s', '8s', '10s', '15s'],
          },
        ),
        'tick-interval': durationSetting('500ms', 'Interval between the leader’s heartbeats.'),
      },
      unmodelled: [
        unmodelledKey('lease', 'A new PD leader takes over only after this lease has expired', {
          unless: ['3', '5'],
        }),
      ],
      model: pdModel,
      conditions: describeWriteConditions(pdModel),
      problem(values) {
        if (values['election-interval'] > 50_000) return 'election-interval must be at most 50s';
        return values['election-interval'] < 5 * values['tick-interval']
          ? 'election-interval must be at least 5 × tick-interval'
          : undefined;
      },
      note: 'The model covers the election of PD’s embedded etcd. A new PD leader also waits for the old leader’s lease of 5 s.',
    }),
  },
} satisfies System;
