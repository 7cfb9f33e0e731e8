import { logLines } from './logs/lines.ts';
import { describeWriteConditions } from './model/busy-peer.ts';
import { recoveryByElection } from './model/crash-effect.ts';
import {
  defineSystem,
  millisecondsSetting,
  type SettingValues,
  type SystemDetectorModel,
} from './model/define.ts';
import { unmodelledKey } from './model/unmodelled.ts';
import { realMongodbSystem } from './run/mongodb.ts';

/** The default of heartbeatTimeoutSecs. A primary whose heartbeats all time out steps down. */
const HEARTBEAT_TIMEOUT_MS = 10_000;

/** Each reply to a heartbeat and each batch of the oplog restarts the election timer, with up to 15% added. */
function model(values: SettingValues): SystemDetectorModel {
  const timeout = values['settings.electionTimeoutMillis']!;
  // A secondary pings every 2 s. Without writes, it also gets an empty batch after half of the timeout.
  const interval = Math.min(2000, timeout / 2);
  return {
    interval,
    deadlineFrom: 'arrival',
    waits: 'fixed-delay',
    maxRoundTrip: HEARTBEAT_TIMEOUT_MS,
    use: 'fixed',
    // Batches wait for no reply, so no gap outlasts half of the timeout.
    with: { timeout, check: 0.15 * timeout, minTimeout: interval + timeout / 2 },
  };
}

export default defineSystem({
  title: 'MongoDB replica sets',
  version: 'mongodb/mongo@cb38f4c',
  source:
    'src/mongo/db/repl/replication_coordinator_impl_heartbeat.cpp, topology_coordinator.cpp; from other commits, data_replicator_external_state_impl.cpp and excerpts of repl_set_config.cpp and oplog_fetcher.cpp',
  verified: 'source',
  protocol: 'probe',
  transport: 'stream',
  // A dry run precedes the election.
  crash: { ...recoveryByElection('the primary', { roundTrips: 2 }), watcher: 'the secondaries' },
  settings: {
    'settings.electionTimeoutMillis': millisecondsSetting(
      '10s',
      'Time without contact with the primary before a secondary calls an election.',
      {
        tune: ['3s', '5s', '8s', '10s', '12s', '15s', '20s', '30s'],
        path: ['settings.electionTimeoutMillis', 'electionTimeoutMillis'],
      },
    ),
  },
  unmodelled: [
    unmodelledKey('heartbeatIntervalMillis', 'It sets the time between heartbeats', { unless: ['2000'] }),
    unmodelledKey(
      ['electionTimeoutOffsetLimitFraction', 'replElectionTimeoutOffsetLimitFraction'],
      'It sets the random delay that is added to the election timeout',
      { unless: ['0.15'] },
    ),
    unmodelledKey('protocolVersion', 'Version 0 uses heartbeatTimeoutSecs instead of electionTimeoutMillis', {
      when: ['0'],
    }),
  ],
  model,
  conditions: describeWriteConditions(model),
  limits: 'none',
  note: 'Change the setting with rs.reconfig(). A secondary that replicates from another secondary waits longer, because batches restart its timer as long as that one knows a primary.',
  log: logLines({
    suspicion: 'Member is now in state DOWN',
    suspect: [/"Member is now in state DOWN".*"hostAndPort":"(?<peer>[^"]+)"/],
    trust: [/"Member is in new state".*"hostAndPort":"(?<peer>[^"]+)"/],
    promotions: [/"Member is in new state".*"newState":"PRIMARY"/],
  }),
  run: realMongodbSystem,
});
