import { defineRaftMultiplierSystem } from './hashicorp-raft.ts';
import { logLines } from './logs/lines.ts';
import { defineSystem, durationSetting, numberSetting, type System } from './model/define.ts';
import { tabulateDelay } from './model/random-timing.ts';
import { unmodelledKey } from './model/unmodelled.ts';

const VERSION = 'hashicorp/nomad@aa026cc';
/**
 * A TTL is uniform between one and two times its minimum, and a crash is more likely to fall into a long one. The
 * rest of it averages 7/9 of the minimum, against 3/4 if every TTL were the mean. The same average results if
 * this share of TTLs is the longest.
 */
const SHARE_OF_LONGEST_TTL = (7 / 9 - 3 / 4) / (2 - 1.5);
/** At or below this rate, RateScaledInterval ignores the limit. */
const MIN_HEARTBEATS_PER_SECOND = 1 / 86_400;
const file = {
  name: 'nomad.hcl',
  format: 'hcl',
  // nginx also has a `server` block, so the pattern requires one of Nomad's keys inside it.
  own: /^server\s*\{\s+(?:enabled|bootstrap_expect)\b/m,
  note: 'Apply the change with a rolling restart of the servers.',
} as const;

export default {
  ...defineSystem({
    title: 'Nomad clients',
    version: VERSION,
    source:
      'nomad/config.go l.676–679; nomad/heartbeat.go l.93–112; client.go registerAndHeartbeat; helper/cluster.go',
    verified: 'source',
    protocol: 'lease',
    transport: 'stream',
    crash: { who: 'a client', watcher: 'the leader of the servers', next: 'its allocations are rescheduled' },
    settings: {
      heartbeat_grace: durationSetting(
        '10s',
        'Grace period after a missed heartbeat before a client is marked as down.',
        {
          tune: ['5s', '10s', '15s', '20s', '30s', '60s', '120s'],
          path: 'server.heartbeat_grace',
        },
      ),
      min_heartbeat_ttl: durationSetting(
        '10s',
        'Minimum heartbeat interval. Each interval is randomized up to twice this value.',
        { path: 'server.min_heartbeat_ttl' },
      ),
      failover_heartbeat_ttl: durationSetting(
        '5m',
        'Time after a leader election before the new leader marks silent clients as down.',
        { path: 'server.failover_heartbeat_ttl' },
      ),
      max_heartbeats_per_second: numberSetting(
        50,
        'Cluster-wide limit on the heartbeat rate. In large clusters, the interval grows to stay within it.',
        {
          path: 'server.max_heartbeats_per_second',
        },
      ),
    },
    unmodelled: [
      unmodelledKey(
        ['max_client_disconnect', 'disconnect.lost_after'],
        'It changes when the allocations of a silent client count as lost',
      ),
    ],
    defaultNodes: 3,
    // A client sends its next heartbeat when its TTL runs out, so every heartbeat may be late by
    // `heartbeat_grace`. With `jitter`, a long interval would use up that grace.
    model({ heartbeat_grace: grace, min_heartbeat_ttl: minTtl, max_heartbeats_per_second: rate }, { nodes }) {
      const shortestTtl = rate > MIN_HEARTBEATS_PER_SECOND ? Math.max(minTtl, (1000 * nodes) / rate) : minTtl;
      const meanTtl = 1.5 * shortestTtl;
      const randomDelay = tabulateDelay((random) =>
        random() > 1 - SHARE_OF_LONGEST_TTL ? 2 * shortestTtl - meanTtl : 0,
      );
      return {
        interval: meanTtl,
        deadlineFrom: 'arrival',
        waits: 'fixed-delay',
        use: 'fixed',
        with: { timeout: meanTtl + grace, randomDelay },
      };
    },
    limits: 'none',
    besides: 'After a leader election, failover_heartbeat_ttl applies instead.',
    note: 'The heartbeat interval grows with the number of clients, by default from 500 on.',
    file,
    log: logLines({
      suspicion: 'node TTL expired',
      means: ['A client was marked down', 'Clients were marked down'],
      suspect: [/node TTL expired: node_id=(?<peer>[\w-]+)/, /node '(?<peer>[^']+)' TTL expired/],
    }),
  }),
  variants: {
    servers: defineRaftMultiplierSystem(
      { default: 1, path: 'server.raft_multiplier', scalesCommitTimeout: true },
      {
        title: 'Nomad servers (Raft)',
        version: VERSION,
        source: 'command/agent/agent.go l.61–65, 242–278',
        file,
      },
    ),
  },
} satisfies System;
