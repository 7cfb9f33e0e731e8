import { formatDelayQuantiles } from '../../base/stats/delays.ts';
import { logLines } from './logs/lines.ts';
import { defineSystem, numberSetting } from './model/define.ts';
import { unmodelledKey } from './model/unmodelled.ts';

/** Gossip brings newer heartbeats at irregular times, nearly always less than two rounds apart. */
const GOSSIP_JITTER = 0.9;

/**
 * Returns how much later a node is marked as down if its heartbeats are relayed by gossip. The constants
 * describe Cassandra's gossip rounds on a virtual clock, with 3 to 100 nodes and one to three seeds.
 */
function describeGossipDelay(threshold: number, nodes: number): string {
  const spreadingTime = 650 * Math.log(nodes / 2);
  // Some heartbeats are overtaken by the next, which lengthens the mean gap and with it the timeout.
  const meanGapIncrease = 80 * (1 - 2 / nodes) ** 2;
  const median = Math.round(spreadingTime + threshold * Math.LN10 * meanGapIncrease);
  return formatDelayQuantiles([
    { quantile: 0, delay: 0 },
    { quantile: 0.5, delay: median },
    { quantile: 0.95, delay: median + 1000 },
    { quantile: 1, delay: median + 2000 },
  ]);
}

export default defineSystem({
  title: 'Apache Cassandra',
  version: 'Apache Cassandra 5.0.5',
  source: 'gms/FailureDetector.java; Gossiper.java l.141, 332–382, 977–1049, 1386; Config.java l.176',
  verified: 'source',
  protocol: 'gossip',
  transport: 'stream',
  defaultNodes: 3,
  crash: { who: 'a node', watcher: 'its peers', next: 'its peers mark it down' },
  settings: {
    phi_convict_threshold: numberSetting(
      8,
      'Suspicion level φ at which a node is marked as down. Each unit adds 2.3 s of tolerated silence.',
      {
        tune: [5, 6, 7, 8, 9, 10, 12, 14, 16],
      },
    ),
  },
  unmodelled: [
    unmodelledKey(
      'cassandra.max_local_pause_in_ms',
      'After a longer pause of its own, a node briefly marks no peer as down',
      { unless: ['5000'] },
    ),
    unmodelledKey(
      ['cassandra.fd_max_interval_ms', 'cassandra.fd_initial_value_ms'],
      'It changes the mean heartbeat gap, which scales the timeout',
      { unless: ['2000'] },
    ),
  ],
  // Only the threshold is a setting. The detector's other parameters are constants or JVM options.
  model({ phi_convict_threshold: threshold }, { nodes }) {
    const params = { threshold, window: 1000, maxInterval: 2000, pauseGuard: 5000, check: 1000 };
    if (nodes <= 2)
      return { interval: 1000, deadlineFrom: 'arrival', waits: 'never', use: 'cassandra', with: params };
    return {
      interval: 1000,
      jitter: GOSSIP_JITTER,
      deadlineFrom: 'arrival',
      waits: 'never',
      use: 'cassandra',
      with: { ...params, randomDelay: describeGossipDelay(threshold, nodes) },
    };
  },
  problem: ({ phi_convict_threshold: threshold }) =>
    threshold < 5 || threshold > 16 ? 'Cassandra accepts phi_convict_threshold from 5 to 16' : undefined,
  note: 'Nodes gossip with random partners, so in rare cases a shorter pause is suspected, or a crash is detected later. A partition between only two nodes goes undetected, because other nodes relay their gossip.',
  file: {
    name: 'cassandra.yaml',
    format: 'yaml',
    own: /^(?:cluster_name|endpoint_snitch|phi_convict_threshold):/m,
  },
  log: logLines({
    suspicion: 'InetAddress … is now DOWN',
    suspect: [/InetAddress \/?(?<peer>\S+) is now DOWN/],
    trust: [/InetAddress \/?(?<peer>\S+) is now UP/],
    slow: {
      'stood still': [/due to local pause of (?<ns>\d+)(?:ns)? >/],
      'collected garbage': [/GCInspector.* GC (?:in|for \w+:) (?<ms>\d+) ?ms/],
    },
  }),
});
