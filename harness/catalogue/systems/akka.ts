import type { Ms } from '../../base/model/cluster.ts';
import { logLines } from './logs/lines.ts';
import {
  defineSystem,
  durationSetting,
  numberSetting,
  type SettingValues,
  type System,
} from './model/define.ts';
import type { UnmodelledKey } from './model/unmodelled.ts';
import { ENABLED, unmodelledKey, unmodelledStatement } from './model/unmodelled.ts';

type SystemMetadata = Pick<System, 'title' | 'version' | 'source'>;

const file = {
  akka: { name: 'application.conf', format: 'hocon', own: /^[\s{"]*akka\b/m },
  pekko: { name: 'application.conf', format: 'hocon', own: /^[\s{"]*pekko\b/m },
} as const;

const AUTO_DOWN = 'auto-down-unreachable-after';

/** Akka up to 2.5 and Akka.NET can down a node after a fixed time, instead of using a split brain resolver. */
const autoDownSetting = durationSetting(
  '0s',
  'Time before an unreachable peer is downed, up to Akka 2.5. 0 means that the split brain resolver downs it.',
  {
    path: `akka.cluster.${AUTO_DOWN}`,
    bare: 'ms',
    unset: 'off',
    // ClusterSettings.scala, DowningProviderClassName.
    ignoredIf: {
      found: /downing-provider-class["']?[ \t]*[=:][ \t]*[\\"']*(?![\w.]*AutoDown)\w/,
      why: 'downing-provider-class takes precedence',
    },
  },
);

/** Matches the line that turns automatic downing off, in a file that names no downing provider. */
const NO_DOWNING =
  /auto-down-unreachable-after["']?[ \t]*[=:][ \t]*["']?off(?<!downing-provider-class[\s\S]*)(?![\s\S]*downing-provider-class)/;

/** Returns the time from the detection of a crash until shards and singletons move. */
function computeHandoverDelay(values: SettingValues): Ms {
  const margin = values['down-removal-margin'] ?? 0;
  const autoDown = values[AUTO_DOWN] ?? 0;
  if (autoDown > 0) return autoDown + margin;
  // With the split brain resolver, `down-removal-margin` defaults to `stable-after`.
  return values['stable-after']! + (margin || values['stable-after']!);
}

function unmodelledDetectorClass(detector: string, prefix: string, assumed: string): UnmodelledKey {
  return unmodelledKey(`${detector}.implementation-class`, 'It replaces the failure detector', {
    unless: [`${prefix}.remote.${assumed}`, `Akka.Remote.${assumed}, Akka.Remote`],
  });
}

/**
 * Defines the model of Akka Cluster or Pekko Cluster. Both have the same settings under a different prefix.
 */
export function defineAkkaClusterSystem(prefix: 'akka' | 'pekko', about: SystemMetadata): System {
  const cluster = `${prefix}.cluster`;
  const detector = `${cluster}.failure-detector`;
  const name = prefix === 'akka' ? 'Akka' : 'Pekko';
  return defineSystem({
    ...about,
    verified: 'source',
    protocol: 'probe',
    transport: 'stream',
    crash: {
      who: 'a node',
      watcher: 'its peers',
      next: 'its shards and singletons move',
      takes: (detectionTime, _, values) => detectionTime() + computeHandoverDelay(values),
    },
    settings: {
      'acceptable-heartbeat-pause': durationSetting(
        '3s',
        'Heartbeat pause that is tolerated without suspicion.',
        {
          tune: ['1s', '2s', '3s', '4s', '5s', '8s', '12s', '20s'],
          path: `${detector}.acceptable-heartbeat-pause`,
          bare: 'ms',
        },
      ),
      threshold: numberSetting(8, 'Suspicion level φ at which a peer becomes unreachable.', {
        path: `${detector}.threshold`,
      }),
      'heartbeat-interval': durationSetting('1s', 'Heartbeat interval.', {
        path: `${detector}.heartbeat-interval`,
        bare: 'ms',
      }),
      'min-std-deviation': durationSetting(
        '100ms',
        'Minimum standard deviation of the gaps between heartbeats.',
        {
          path: `${detector}.min-std-deviation`,
          bare: 'ms',
        },
      ),
      'max-sample-size': numberSetting(1000, 'Number of heartbeat gaps in the sample window.', {
        path: `${detector}.max-sample-size`,
      }),
      'unreachable-nodes-reaper-interval': durationSetting('1s', 'How often peers are checked.', {
        path: `${cluster}.unreachable-nodes-reaper-interval`,
        bare: 'ms',
      }),
      'stable-after': durationSetting(
        '20s',
        'How long membership must be stable before the split brain resolver downs unreachable peers.',
        { path: `${cluster}.split-brain-resolver.stable-after` },
      ),
      'down-removal-margin': durationSetting(
        '0s',
        'Time after a node is removed before its shards and singletons move. 0 means stable-after with the split brain resolver.',
        { path: `${cluster}.down-removal-margin`, bare: 'ms', unset: 'off' },
      ),
      ...(prefix === 'akka' && { [AUTO_DOWN]: autoDownSetting }),
    },
    unmodelled: [
      unmodelledDetectorClass('cluster.failure-detector', prefix, 'PhiAccrualFailureDetector'),
      unmodelledKey(
        'downing-provider-class',
        'The model knows only the split brain resolver and auto-down. Another provider has its own timing',
        {
          unless: [
            `${prefix}.cluster.sbr.SplitBrainResolverProvider`,
            'akka.cluster.AutoDowning',
            'com.lightbend.akka.sbr.SplitBrainResolverProvider',
            'Akka.Cluster.SBR.SplitBrainResolverProvider, Akka.Cluster',
            'Akka.Cluster.SplitBrainResolver, Akka.Cluster',
          ],
        },
      ),
      unmodelledStatement(
        `${AUTO_DOWN} = off`,
        NO_DOWNING,
        'Without a downing-provider-class, no node is downed automatically, so shards and singletons do not move',
      ),
      unmodelledKey(
        'split-brain-resolver.active-strategy',
        'With this strategy, the surviving nodes do not take over',
        { when: ['off', 'down-all'] },
      ),
      prefix === 'akka'
        ? unmodelledKey(
            AUTO_DOWN,
            'Up to Akka 2.5, 0 downs a node as soon as it is unreachable, but this result includes the waits of the split brain resolver',
            { when: ['0'] },
          )
        : unmodelledKey(
            AUTO_DOWN,
            'Pekko has no automatic downing by time. Without a downing-provider-class, no node is downed',
            {
              unless: ['off'],
            },
          ),
      unmodelledKey(
        'cluster.auto-down',
        'In old versions of Akka, it downs a node as soon as it is unreachable',
        { when: ENABLED },
      ),
    ],
    model: (values) => ({
      interval: values['heartbeat-interval'],
      roundTrip: true,
      deadlineFrom: 'arrival',
      waits: 'never',
      use: 'akka',
      with: {
        threshold: values.threshold,
        window: values['max-sample-size'],
        minStd: values['min-std-deviation'],
        pause: values['acceptable-heartbeat-pause'],
        firstEstimate: values['heartbeat-interval'],
        check: values['unreachable-nodes-reaper-interval'],
      },
    }),
    problem: ({ threshold, 'max-sample-size': samples }) =>
      threshold > 0 && samples > 0 ? undefined : 'threshold and max-sample-size must be above 0',
    besides: (values) =>
      values[AUTO_DOWN]
        ? `Shards and singletons move only after ${AUTO_DOWN} has elapsed. Akka 2.6 and later ignore this setting, and down no node without a downing-provider-class.`
        : 'Shards and singletons move only after stable-after has elapsed, which usually takes longer than detection.',
    note: `With the defaults, a peer times out after 4.5 s of silence. ${name} marks it as unreachable at the next periodic check, up to 1 s later. For a peer that has never replied, the timeout starts later, by expected-response-after, which the model omits. Its shards and singletons move only after stable-after and down-removal-margin, which add 20 s each.`,
    file: file[prefix],
    log: logLines({
      suspicion: 'Marking node as UNREACHABLE',
      // This pattern skips "Marking exiting node(s)", because exiting nodes are expected to leave.
      suspect: [/Marking node(?:\(s\))? as UNREACHABLE \[(?<peers>.*)/],
      trust: [
        /Marking node(?:\(s\))? as REACHABLE \[(?<peers>.*)/,
        // A join request shows that the peer has restarted.
        /Received InitJoin message from \[Actor\[(?<peer>\w+:\/\/[^/]+)/,
      ],
      routine: [/Marking exiting node/],
      each: /Member\((?:address = )?([^\s,)]+)/g,
      late: [/growing too large for address (?<peer>\S+): (?<ms>\d+) millis/],
      slow: {
        'sent its heartbeats late': [
          /heartbeat was sent \[(?<ms>[\d.,]+)\] ms ago, expected interval is \[(?<expected>[\d.,]+)\] ms/,
        ],
      },
      inForce: { 'heartbeat-interval': [/expected interval is \[(?<ms>[\d.,]+)\] ms/] },
    }),
  });
}

function defineCrossDc(prefix: 'akka' | 'pekko', about: SystemMetadata): System {
  const detector = `${prefix}.cluster.multi-data-center.failure-detector`;
  return defineSystem({
    ...about,
    verified: 'source',
    protocol: 'probe',
    transport: 'stream',
    crash: {
      who: 'a node',
      watcher: 'nodes of the other data center',
      next: 'the other data center marks it unreachable',
    },
    settings: {
      'acceptable-heartbeat-pause': durationSetting(
        '10s',
        'Heartbeat pause that is tolerated without suspicion.',
        {
          tune: ['3s', '5s', '10s', '15s', '20s', '30s'],
          path: `${detector}.acceptable-heartbeat-pause`,
        },
      ),
      'heartbeat-interval': durationSetting('3s', 'Heartbeat interval.', {
        path: `${detector}.heartbeat-interval`,
      }),
    },
    unmodelled: [
      unmodelledDetectorClass('multi-data-center.failure-detector', prefix, 'DeadlineFailureDetector'),
      unmodelledKey('unreachable-nodes-reaper-interval', 'It sets how often peers are checked', {
        unless: ['1s'],
      }),
    ],
    model: (values) => ({
      interval: values['heartbeat-interval'],
      roundTrip: true,
      deadlineFrom: 'arrival',
      waits: 'never',
      use: 'fixed',
      with: {
        timeout: values['heartbeat-interval'] + values['acceptable-heartbeat-pause'],
        check: 1000,
      },
    }),
    limits: 'none',
    note: 'The log does not distinguish members of remote data centers from local members.',
    file: file[prefix],
  });
}

function defineRemoteWatch(prefix: 'akka' | 'pekko', about: SystemMetadata): System {
  const detector = `${prefix}.remote.watch-failure-detector`;
  return defineSystem({
    ...about,
    verified: 'source',
    protocol: 'probe',
    transport: 'stream',
    crash: {
      who: 'a node',
      watcher: 'a node that watches one of its actors',
      next: 'its watchers are notified',
    },
    settings: {
      'acceptable-heartbeat-pause': durationSetting(
        '10s',
        'Heartbeat pause that is tolerated without suspicion.',
        {
          tune: ['2s', '3s', '5s', '10s', '15s', '20s', '30s'],
          path: `${detector}.acceptable-heartbeat-pause`,
        },
      ),
      threshold: numberSetting(10, 'Suspicion level φ at which a peer is considered crashed.', {
        path: `${detector}.threshold`,
      }),
      'heartbeat-interval': durationSetting('1s', 'Heartbeat interval.', {
        path: `${detector}.heartbeat-interval`,
      }),
    },
    unmodelled: [
      unmodelledDetectorClass('watch-failure-detector', prefix, 'PhiAccrualFailureDetector'),
      unmodelledKey(
        'watch-failure-detector.unreachable-nodes-reaper-interval',
        'It sets how often peers are checked',
        { unless: ['1s'] },
      ),
      unmodelledKey('watch-failure-detector.min-std-deviation', 'A larger value delays detection', {
        unless: ['100ms'],
      }),
      unmodelledKey('watch-failure-detector.max-sample-size', 'It sets how fast the detector adapts', {
        unless: ['200'],
      }),
    ],
    model: (values) => ({
      interval: values['heartbeat-interval'],
      roundTrip: true,
      deadlineFrom: 'arrival',
      waits: 'never',
      use: 'akka',
      with: {
        threshold: values.threshold,
        window: 200,
        minStd: 100,
        pause: values['acceptable-heartbeat-pause'],
        firstEstimate: values['heartbeat-interval'],
        // Ping and check start together, and stay in step if they have the same period.
        [values['heartbeat-interval'] === 1000 ? 'pingCheck' : 'check']: 1000,
      },
    }),
    problem: ({ threshold }) => (threshold > 0 ? undefined : 'threshold must be above 0'),
    file: file[prefix],
  });
}

/** Defines the models of the cross-data-center and remote death watch detectors of Akka or Pekko. */
export function defineAkkaVariants(
  prefix: 'akka' | 'pekko',
  { version, name }: { readonly version: string; readonly name: string },
  sources: { readonly crossDc: string; readonly remoteWatch: string },
): Record<'cross-dc' | 'remote-watch', System> {
  return {
    'cross-dc': defineCrossDc(prefix, {
      title: `${name} Cluster across data centers`,
      version,
      source: `${sources.crossDc}; CrossDcClusterHeartbeat.scala; DeadlineFailureDetector.scala`,
    }),
    'remote-watch': defineRemoteWatch(prefix, {
      title: `${name} remote death watch`,
      version,
      source: `${sources.remoteWatch}; RemoteWatcher.scala`,
    }),
  };
}

const VERSION = 'Akka 2.8.8';
const CLUSTER_REFERENCE_CONF = 'akka-cluster/src/main/resources/reference.conf';

export default {
  ...defineAkkaClusterSystem('akka', {
    title: 'Akka Cluster',
    version: VERSION,
    source: `${CLUSTER_REFERENCE_CONF} l.150–214, 408; ClusterHeartbeat.scala; ClusterDaemon.scala l.416; PhiAccrualFailureDetector.scala`,
  }),
  variants: defineAkkaVariants(
    'akka',
    { version: VERSION, name: 'Akka' },
    {
      crossDc: `${CLUSTER_REFERENCE_CONF} l.263–266`,
      remoteWatch: 'akka-remote/src/main/resources/reference.conf l.185–214',
    },
  ),
} satisfies System;
