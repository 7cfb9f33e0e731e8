import type { Ms } from '../../base/model/cluster.ts';
import { type CrashRecovery, recoveryByElection } from './model/crash-effect.ts';
import {
  defineSystem,
  durationSetting,
  numberSetting,
  type System,
  type SystemDetectorModel,
} from './model/define.ts';
import { tabulateDelay, waitForRandomTimer } from './model/random-timing.ts';
import { unmodelledKey } from './model/unmodelled.ts';

const VERSION = 'hashicorp/raft@1837036';
const SOURCE =
  'config.go; raft.go runFollower, checkLeaderLease, requestPreVote; replication.go; net_transport.go; util.go';
const NOTE =
  'A false positive is a healthy leader that steps down, because it had no reply for the length of its lease. The model covers one follower, although replies from any majority keep the lease.';

/** A follower refuses to vote while it still has a leader, so both survivors of three must time out. */
const crash: CrashRecovery = {
  ...recoveryByElection('the leader', { roundTrips: 2 }),
  takes: (detectionTime) => Math.max(detectionTime(), detectionTime()),
};

/** Every timer of the library, except the leader's lease, runs for between one and two times its value. */
function modelRaft(heartbeatTimeout: Ms, leaseTimeout: Ms, commitTimeout: Ms): SystemDetectorModel {
  // The requests that spread the commit index count as contact too, and usually come more often than heartbeats.
  const interval = 1.5 * Math.min(commitTimeout, heartbeatTimeout / 10);
  // A follower looks at its last contact on a timer that contact does not restart.
  const randomDelay = tabulateDelay((random) =>
    waitForRandomTimer(heartbeatTimeout, 2 * heartbeatTimeout, random()),
  );
  return {
    interval,
    jitter: 1 / 3,
    deadlineFrom: 'arrival',
    waits: 'fixed-rate',
    // Both loops await their replies. The replies of the pipelined one are at most one CommitTimeout further apart
    // than a round trip. `jitter` already covers a third of an interval of that.
    minSleep: Math.min(commitTimeout, heartbeatTimeout / 5) - interval / 3,
    use: 'fixed',
    with: { timeout: heartbeatTimeout, randomDelay },
    holder: { interval, use: 'fixed', with: { timeout: leaseTimeout }, final: true },
  };
}

interface RaftMultiplier {
  readonly default: number;
  readonly path: string;
  readonly scalesCommitTimeout: boolean;
}

/** Defines the model of Consul or Nomad servers, which scale Raft's timeouts by one setting, `raft_multiplier`. */
export function defineRaftMultiplierSystem(
  multiplier: RaftMultiplier,
  about: Pick<System, 'title' | 'version' | 'source' | 'file'>,
): System {
  return defineSystem({
    ...about,
    version: `${about.version}, ${VERSION}`,
    source: `${about.source}; the library’s ${SOURCE}`,
    verified: 'source',
    protocol: 'heartbeat',
    transport: 'stream',
    crash,
    settings: {
      raft_multiplier: numberSetting(
        multiplier.default,
        'Scales the followers’ timeout of 1 s and the leader’s lease of 500 ms.',
        { tune: [1, 2, 3, 5, 7, 10], path: multiplier.path },
      ),
    },
    model: ({ raft_multiplier: factor }) =>
      modelRaft(1000 * factor, 500 * factor, multiplier.scalesCommitTimeout ? 50 * factor : 50),
    problem: ({ raft_multiplier: factor }) =>
      Number.isInteger(factor) && factor >= 1 && factor <= 10
        ? undefined
        : 'raft_multiplier must be a whole number from 1 to 10',
    note: NOTE,
  });
}

export default defineSystem({
  title: 'HashiCorp Raft (library)',
  version: VERSION,
  source: SOURCE,
  verified: 'source',
  protocol: 'heartbeat',
  transport: 'stream',
  crash,
  settings: {
    HeartbeatTimeout: durationSetting(
      '1s',
      'Time without contact with the leader before a follower starts an election.',
      {
        tune: ['500ms', '1s', '2s', '3s', '5s', '10s'],
      },
    ),
    ElectionTimeout: durationSetting('1s', 'Time before an election without a winner is retried.'),
    LeaderLeaseTimeout: durationSetting(
      '500ms',
      'Time without contact with a quorum before the leader steps down.',
      { tune: ['250ms', '500ms', '1s', '2s', '3s', '5s', '10s'] },
    ),
    CommitTimeout: durationSetting('50ms', 'Time without a write before the leader sends its commit index.'),
  },
  unmodelled: [
    unmodelledKey('performance_multiplier', 'Vault multiplies all Raft timeouts by it', { unless: ['1'] }),
  ],
  model: (values) => modelRaft(values.HeartbeatTimeout, values.LeaderLeaseTimeout, values.CommitTimeout),
  problem({
    HeartbeatTimeout: timeout,
    ElectionTimeout: election,
    LeaderLeaseTimeout: lease,
    CommitTimeout: commit,
  }) {
    if (commit < 1) return 'CommitTimeout must be at least 1 ms';
    if (lease > timeout) return 'LeaderLeaseTimeout must be at most HeartbeatTimeout';
    if (election < timeout) return 'ElectionTimeout must be at least HeartbeatTimeout';
    return lease < 5 ? 'LeaderLeaseTimeout must be at least 5 ms' : undefined;
  },
  together: ({ HeartbeatTimeout: timeout, ElectionTimeout: election }) =>
    election < timeout ? { ElectionTimeout: timeout } : {},
  note: NOTE,
});
