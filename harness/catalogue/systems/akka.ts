import { logLines } from './logs/lines.ts';
import { defineSystem, durationSetting, numberSetting, type System } from './model/define.ts';

type SystemMetadata = Pick<System, 'title' | 'version' | 'source'>;

const file = {
  akka: { name: 'application.conf', format: 'hocon', own: /^[\s{"]*akka\b/m },
  pekko: { name: 'application.conf', format: 'hocon', own: /^[\s{"]*pekko\b/m },
} as const;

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
      next: 'its shards and singletons move',
      // After detection, Akka's split brain resolver waits for `stable-after`. It then waits for
      // `down-removal-margin`, which is equally long.
      takes: (detectionTime, _, values) => detectionTime() + 2 * values['stable-after']!,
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
    },
    model: (values) => ({
      interval: values['heartbeat-interval'],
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
    besides:
      'Shards and singletons move only after stable-after has elapsed, which usually takes longer than detection.',
    note: `With the defaults, a peer times out after 4.5 s of silence. ${name} marks it as unreachable at the next periodic check, up to 1 s later. Its shards and singletons move only after stable-after, which adds 20 s.`,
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
    crash: { who: 'a node', next: 'the other data center marks it unreachable' },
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
    model: (values) => ({
      interval: values['heartbeat-interval'],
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
    crash: { who: 'a node', next: 'its watchers are notified' },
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
    model: (values) => ({
      interval: values['heartbeat-interval'],
      use: 'akka',
      with: {
        threshold: values.threshold,
        window: 200,
        minStd: 100,
        pause: values['acceptable-heartbeat-pause'],
        firstEstimate: values['heartbeat-interval'],
        check: 1000,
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
      source: `${sources.crossDc}; DeadlineFailureDetector.scala`,
    }),
    'remote-watch': defineRemoteWatch(prefix, {
      title: `${name} remote death watch`,
      version,
      source: sources.remoteWatch,
    }),
  };
}

const VERSION = 'akka/akka@9892c5e, 2025-10';
const CLUSTER_REFERENCE_CONF = 'akka-cluster/src/main/resources/reference.conf';

export default {
  ...defineAkkaClusterSystem('akka', {
    title: 'Akka Cluster',
    version: VERSION,
    source: `${CLUSTER_REFERENCE_CONF} l.181–225, 410; PhiAccrualFailureDetector.scala`,
  }),
  variants: defineAkkaVariants(
    'akka',
    { version: VERSION, name: 'Akka' },
    {
      crossDc: `${CLUSTER_REFERENCE_CONF} l.253–274`,
      remoteWatch: 'akka-remote/src/main/resources/reference.conf l.178–223',
    },
  ),
} satisfies System;
