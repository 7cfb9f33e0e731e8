import type { Ms } from '../../base/model/cluster.ts';
import { logLines } from './logs/lines.ts';
import { defineSystem, durationSetting, numberSetting, type System } from './model/define.ts';
import { unmodelledKey } from './model/unmodelled.ts';

interface SystemMetadata
  extends Pick<System, 'title' | 'version' | 'source' | 'file' | 'verified' | 'besides'> {
  /** The largest timeout that the system accepts for these checks. */
  readonly maxTimeout?: Ms;
}

const slow = {
  'stood still': [/timer thread slept for \[[^\]]*?\/(?<ms>\d+)ms\] on absolute clock/],
  'collected garbage': [/\[gc\].* overhead, spent \[(?<time>[\w.]+)\] collecting/],
};
/**
 * The log parsers for the follower checks and the leader checks. They ignore nodes that left because their
 * connection closed, since no timeout causes that.
 */
const logs = {
  follower_check: logLines({
    suspicion: 'followers check retry count exceeded',
    suspect: [
      /node-left\[\{(?<peer>[^}]+)\}.*followers check retry count exceeded/,
      /zen-disco-node[-_]failed\(\{(?<peer>[^}]+)\}.*failed to ping, tried/,
    ],
    trust: [/(?:node-join\[|zen-disco-node-join\[|\badded \{)\{(?<peer>[^}]+)\}/],
    slow,
  }),
  leader_check: logLines({
    suspicion: 'consecutive checks of the master node … were unsuccessful',
    suspect: [
      /consecutive checks of the master node \[\{(?<peer>[^}]+)\}/,
      /master_left \[\{(?<peer>[^}]+)\}.*failed to ping, tried/,
    ],
    trust: [/(?:master|cluster-manager) node changed \{.*current \[\{(?<peer>[^}]+)\}/],
    slow,
  }),
};

/**
 * Defines the model of the follower checks or the leader checks. Elasticsearch and OpenSearch check in both
 * directions, with the same three settings for each.
 */
function defineChecks(
  kind: 'follower_check' | 'leader_check',
  { maxTimeout, before: noteIntro, ...about }: SystemMetadata & { readonly before: string },
): System {
  const check = `cluster.fault_detection.${kind}`;
  const timeout = `${check}.timeout`;
  const count = `${check}.retry_count`;
  const interval = `${check}.interval`;
  // Up to version 6, the checks of nodes and of the master shared the discovery.zen.fd settings.
  const legacyPaths = (name: string): string[] =>
    kind === 'follower_check' ? [`"discovery.zen.fd.${name}"`] : [];
  const consequence = kind === 'follower_check' ? 'the node is removed' : 'a new master is elected';
  return defineSystem({
    ...about,
    protocol: 'probe',
    transport: 'stream',
    crash:
      kind === 'follower_check'
        ? { who: 'a node', watcher: 'the master', next: 'the cluster continues without it' }
        : { who: 'the master', watcher: 'the other nodes', next: 'an election starts' },
    prefixes: ['es', 'persistent', 'transient'],
    settings: {
      [timeout!]: durationSetting('10s', 'Timeout of one check.', {
        tune: ['2s', '3s', '5s', '10s', '15s', '20s', '30s'],
        path: [`"${timeout}"`, ...legacyPaths('ping_timeout')],
      }),
      [count!]: numberSetting(3, `Number of consecutive failed checks before ${consequence}.`, {
        tune: [1, 2, 3, 4, 5, 6, 10],
        path: [`"${count}"`, ...legacyPaths('ping_retries')],
      }),
      [interval!]: durationSetting('1s', 'Delay between a reply and the next check.', {
        path: [`"${interval}"`, ...legacyPaths('ping_interval')],
      }),
    },
    unmodelled: [
      unmodelledKey('discovery.type', 'A single node has no peers to check', { when: ['single-node'] }),
      ...(kind === 'leader_check'
        ? [
            unmodelledKey(
              ['zen.fd.ping_timeout', 'zen.fd.ping_retries', 'zen.fd.ping_interval'],
              'Up to version 6, it also applies to the checks of the master',
            ),
          ]
        : []),
    ],
    model: (values) => ({
      interval: values[interval!]!,
      deadlineFrom: 'probe',
      waits: 'fixed-delay',
      use: 'fixed',
      with: {
        timeout: values[count!]! * (values[interval!]! + values[timeout!]!),
        answerTimeout: values[timeout!]!,
      },
    }),
    problem(values) {
      if (values[interval!]! < 100) return `${interval} must be at least 100ms`;
      if (values[count!]! < 1) return `${count} must be at least 1`;
      return maxTimeout !== undefined && values[timeout!]! > maxTimeout
        ? `${timeout} must be at most ${maxTimeout / 1000}s`
        : undefined;
    },
    note: `${noteIntro} If the connection closes, ${consequence} immediately.`,
    log: logs[kind],
  });
}

/**
 * Defines the model of Elasticsearch or OpenSearch, with the checks of the master as a variant.
 * @param about describes the follower checks
 * @param master describes the leader checks
 */
export function defineElasticsearchSystem(about: SystemMetadata, master: SystemMetadata): System {
  return {
    ...defineChecks('follower_check', {
      ...about,
      besides:
        'Nodes detect an unresponsive master with the leader_check settings. To evaluate those, use the leader-check variant of this system.',
      before:
        'The model covers unresponsive nodes. For an unresponsive master, see the leader-check variant.',
    }),
    variants: {
      'leader-check': defineChecks('leader_check', {
        ...master,
        before: 'The model covers an unresponsive master, which affects every node.',
      }),
    },
  };
}

const file = {
  name: 'elasticsearch.yml',
  format: 'yaml',
  own: /^(?:cluster\.name|node\.(?:name|roles)|discovery\.|path\.data|network\.host)\S*:/m,
  note: 'Apply the change with a rolling restart of the nodes.',
} as const;

export default defineElasticsearchSystem(
  {
    title: 'Elasticsearch',
    version: 'Elasticsearch 9.1.5',
    source: 'FollowersChecker.java l.71–92, 292–418',
    verified: 'source',
    file,
  },
  {
    title: 'Elasticsearch, checks of the master',
    version: 'Elasticsearch 9.1.5',
    source: 'LeaderChecker.java l.65–85, 233–318',
    verified: 'source',
    file,
  },
);
