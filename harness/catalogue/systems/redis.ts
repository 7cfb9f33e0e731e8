import type { Ms } from '../../base/model/cluster.ts';
import { logLines } from './logs/lines.ts';
import {
  defineSystem,
  millisecondsSetting,
  type System,
  type SystemDetectorModel,
  secondsSetting,
} from './model/define.ts';
import { tabulateDelay } from './model/random-timing.ts';
import { ENABLED, unmodelledKey } from './model/unmodelled.ts';

const VERSION = 'redis/redis@4f8cdc2';
const slow = { 'waited for its disk': [/AOF fsync is taking too long/] };
const file = {
  name: 'redis.conf',
  format: 'words',
  own: /^(?:port 6379|append(?:only|fsync)|dbfilename|cluster-enabled|protected-mode|replicaof)\b/m,
} as const;

/** A replica checks once a second, and compares whole seconds, which adds up to one more. */
function modelReplication(timeout: Ms, interval: Ms): SystemDetectorModel {
  return {
    interval,
    deadlineFrom: 'arrival',
    waits: 'never',
    use: 'fixed',
    with: { timeout, randomDelay: '0s:1s', check: 1000 },
  };
}

/** In each round, a cluster node draws this many nodes, and pings the one with the oldest pong. */
const NODES_DRAWN = 5;
const PING_ROUND_MS = 1000;

/**
 * The timeout starts with a ping. One ping per round gives each peer its turn, which is put off in each round
 * that does not draw it. A peer is also pinged when its last pong is half a timeout old.
 */
function modelClusterPings(timeout: Ms, nodes: number): SystemDetectorModel {
  const size = Math.max(2, nodes);
  const interval = Math.min((size - 1) * PING_ROUND_MS, timeout / 2);
  const chanceNotDrawn = (1 - 1 / size) ** NODES_DRAWN;
  const randomDelay = tabulateDelay((random) => {
    const roundsMissed = Math.floor(Math.log(1 - random()) / Math.log(chanceNotDrawn));
    return Math.min(roundsMissed * PING_ROUND_MS, timeout / 2 - interval);
  });
  return {
    interval,
    deadlineFrom: 'probe',
    waits: 'fixed-delay',
    // A node closes a connection that is silent for half of the timeout. The new one needs two round trips.
    maxRoundTrip: timeout / 2,
    use: 'fixed',
    with: { timeout: interval + timeout, randomDelay },
  };
}

export default {
  ...defineSystem({
    title: 'Redis replication',
    version: VERSION,
    source: 'src/config.c; replication.c replicationCron',
    verified: 'source',
    protocol: 'heartbeat',
    transport: 'stream',
    crash: { who: 'the master', watcher: 'its replicas', next: 'its replicas drop the connection' },
    settings: {
      'repl-timeout': secondsSetting(
        '60s',
        'Time without traffic before a master or replica closes the replication link.',
        {
          tune: ['15s', '20s', '30s', '45s', '60s', '90s', '120s'],
        },
      ),
      'repl-ping-replica-period': secondsSetting(
        '10s',
        'Interval between the master’s pings to its replicas.',
        {
          path: ['repl-ping-replica-period', 'repl-ping-slave-period'],
          formerly: ['repl-ping-slave-period'],
        },
      ),
    },
    model: (values) => modelReplication(values['repl-timeout'], values['repl-ping-replica-period']),
    conditions: {
      assumed: 'the master gets no writes',
      others: [
        {
          when: 'the master gets a write every second',
          model: (values) => modelReplication(values['repl-timeout'], 1000),
        },
      ],
    },
    warning: (values) =>
      values['repl-timeout'] <= values['repl-ping-replica-period']
        ? 'repl-timeout is not longer than repl-ping-replica-period, so replicas disconnect from their master whenever traffic is low'
        : undefined,
    note: 'Replicas monitor the master through its pings, and report to the master every second. These settings and min-replicas-max-lag also determine which replicas can be promoted.',
    file,
    log: logLines({
      suspicion: 'MASTER timeout: no data nor PING received',
      suspect: [
        /(?<peer>MASTER) timeout: no data nor PING received/,
        /Disconnecting timedout (?:replica|slave)[^:]*: (?<peer>\S+)/,
      ],
      trust: [
        /(?<peer>MASTER) <-> (?:REPLICA|SLAVE) sync: Finished with success/,
        /Successful partial resynchronization with (?<peer>master)/,
        /(?:Replica|Slave) (?<peer>\S+) asks for synchronization/,
      ],
      slow,
    }),
  }),
  variants: {
    cluster: defineSystem({
      title: 'Redis Cluster',
      version: VERSION,
      source: 'src/cluster_legacy.c clusterCron, clusterSendPing; config.c',
      verified: 'source',
      protocol: 'gossip',
      transport: 'stream',
      crash: { who: 'a node', watcher: 'its peers', next: 'a peer marks it as possibly failing' },
      settings: {
        'cluster-node-timeout': millisecondsSetting(
          '15s',
          'Time without a reply before a node is flagged as possibly failing (PFAIL).',
          {
            tune: ['1s', '2s', '3s', '5s', '10s', '15s', '20s', '30s'],
          },
        ),
      },
      unmodelled: [
        unmodelledKey(
          ['cluster-replica-no-failover', 'cluster-slave-no-failover'],
          'This replica never takes over automatically',
          { when: ENABLED },
        ),
        unmodelledKey('cluster-ping-interval', 'It replaces the ping interval of half the node timeout', {
          unless: ['0'],
        }),
      ],
      // Three masters with one replica each.
      defaultNodes: 6,
      model: (values, { nodes }) => modelClusterPings(values['cluster-node-timeout'], nodes),
      limits: 'none',
      note: 'The model covers the time until one node flags another as PFAIL. A node is marked as FAIL when a majority of masters agree. cluster-replica-validity-factor then determines which replicas can be promoted.',
      file,
      log: logLines({
        suspicion: 'Marking node … as failing',
        suspect: [
          /Marking node (?<peer>[\da-f]{40}) .*as failing/,
          /FAIL message received from .* about (?<peer>[\da-f]{40})/,
        ],
        trust: [/Clear FAIL state for node (?<peer>[\da-f]{40})/],
        // The winner logs the first line. In Redis 8.8, other nodes log the second.
        promotions: [/Failover election won/, /A failover occurred in shard/],
        slow,
      }),
    }),
  },
} satisfies System;
