import { logLines } from './logs/lines.ts';
import {
  defineSystem,
  millisecondsSetting,
  numberSetting,
  type SettingValues,
  type System,
  secondsSetting,
} from './model/define.ts';
import { ENABLED, unmodelledKey } from './model/unmodelled.ts';

const VERSION = 'Hazelcast 5.5.0';
const PHI = 'hazelcast.heartbeat.phiaccrual.failuredetector';

/** Returns the path of a property in hazelcast.yaml. The name is quoted because it contains dots. */
const propertyPath = (property: string): string => `hazelcast.properties."${property}"`;

const silence = secondsSetting('60s', 'Heartbeat pause that is tolerated without suspicion.', {
  tune: ['5s', '10s', '15s', '20s', '30s', '60s', '90s', '120s'],
  path: propertyPath('hazelcast.max.no.heartbeat.seconds'),
});
const interval = secondsSetting('5s', 'Heartbeat interval.', {
  path: propertyPath('hazelcast.heartbeat.interval.seconds'),
});
/** Warns if the timeout does not exceed the heartbeat interval. Hazelcast itself starts with any values. */
function getShortTimeoutWarning(values: SettingValues): string | undefined {
  return values['hazelcast.max.no.heartbeat.seconds']! <= values['hazelcast.heartbeat.interval.seconds']!
    ? 'hazelcast.max.no.heartbeat.seconds is not longer than hazelcast.heartbeat.interval.seconds, so healthy members are suspected between heartbeats'
    : undefined;
}
/**
 * The master ignores a heartbeat whose timestamp is older than half of the timeout. A member takes its clock from
 * the master's heartbeats, so that age is a whole round trip.
 */
function describeTiming(values: SettingValues) {
  const maxRoundTrip = values['hazelcast.max.no.heartbeat.seconds']! / 2;
  return { roundTrip: true, deadlineFrom: 'arrival', waits: 'never', maxRoundTrip } as const;
}

const unmodelledIcmp = unmodelledKey(
  'icmp.enabled',
  'Failed ICMP pings can remove a member before its heartbeats time out',
  { when: ENABLED },
);
const log = logLines({
  suspicion: 'Suspecting Member … because it has not sent any heartbeats',
  heartbeats: 'hazelcast.heartbeat.interval.seconds',
  suspect: [/(?:Suspecting|Removing) Member (?<peer>\[\S+\]:\d+).* has not sent any heartbeats/],
  trust: [
    /Removed suspicion (?:of|from) (?:Member )?(?<peer>\[\S+\]:\d+)/,
    // Hazelcast logs its member list after each change, so a listed member counts as trusted.
    /^\s*Member (?<peer>\[\S+\]:\d+)(?: - [\w-]+)?(?: this| lite)*$/,
  ],
  heartbeat: [/Received heartbeat from (?:Member )?(?<peer>\[[^\]]+\]:\d+)/],
  slow: { 'stalled or had a clock jump': [/System clock apparently jumped .*\(\+(?<ms>\d+) ms\)/] },
  inForce: {
    'hazelcast.max.no.heartbeat.seconds': [
      /has not sent any heartbeats for (?<ms>\d+) ms/,
      /heartbeat timeout: (?<ms>\d+) ms/i,
    ],
  },
});
const file = {
  name: 'hazelcast.yaml',
  format: 'yaml',
  // This pattern must not match the values file of Hazelcast's Helm chart, which nests the same keys one
  // block deeper.
  own: /^hazelcast:\s+(?:cluster-name|instance-name|network|properties|jet|map):/m,
  note: 'Use the same values on all members.',
} as const;

export default {
  ...defineSystem({
    title: 'Hazelcast',
    version: VERSION,
    source:
      'ClusterProperty.java l.615, 631; ClusterHeartbeatManager.java; DeadlineClusterFailureDetector.java',
    verified: 'source',
    protocol: 'heartbeat',
    transport: 'stream',
    crash: { who: 'a member', watcher: 'its peers', next: 'its partitions move' },
    settings: {
      'hazelcast.max.no.heartbeat.seconds': silence,
      'hazelcast.heartbeat.interval.seconds': interval,
    },
    unmodelled: [
      unmodelledIcmp,
      unmodelledKey(
        'heartbeat.failuredetector.type',
        'It selects another detector. For phi-accrual, use --system hazelcast:phi',
        { unless: ['deadline'] },
      ),
    ],
    model: (values) => {
      const heartbeatInterval = values['hazelcast.heartbeat.interval.seconds'];
      return {
        interval: heartbeatInterval,
        ...describeTiming(values),
        use: 'fixed',
        with: { timeout: values['hazelcast.max.no.heartbeat.seconds'], check: heartbeatInterval },
      };
    },
    warning: getShortTimeoutWarning,
    libraries: [
      {
        // The CAS server embeds Hazelcast, and has its own property name and default for the timeout.
        used: /^cas\./m,
        names: { 'max-no-heartbeat-seconds': 'hazelcast.max.no.heartbeat.seconds' },
        defaults: { 'hazelcast.max.no.heartbeat.seconds': 300_000 },
      },
      {
        used: /\b(?:Cluster|Group)Property\b/,
        names: {
          MAX_NO_HEARTBEAT_SECONDS: 'hazelcast.max.no.heartbeat.seconds',
          HEARTBEAT_INTERVAL_SECONDS: 'hazelcast.heartbeat.interval.seconds',
        },
      },
    ],
    note: 'The model covers unresponsive members. A member whose host refuses connections is removed after a few attempts to reconnect, 100 ms apart. After a process pause or clock jump of half of hazelcast.max.no.heartbeat.seconds, a member resets its heartbeat timestamps for all peers.',
    file,
    log,
  }),
  variants: {
    phi: defineSystem({
      title: 'Hazelcast with phi-accrual',
      version: VERSION,
      source:
        'PhiAccrualFailureDetector.java; PhiAccrualClusterFailureDetector.java; ClusterHeartbeatManager.java',
      verified: 'source',
      protocol: 'heartbeat',
      transport: 'stream',
      crash: { who: 'a member', watcher: 'its peers', next: 'its partitions move' },
      settings: {
        'hazelcast.max.no.heartbeat.seconds': silence,
        [`${PHI}.threshold`]: numberSetting(10, 'Suspicion level φ at which a member is suspected.', {
          path: propertyPath(`${PHI}.threshold`),
        }),
        'hazelcast.heartbeat.interval.seconds': interval,
        [`${PHI}.sample.size`]: numberSetting(200, 'Number of heartbeat gaps in the sample window.', {
          path: propertyPath(`${PHI}.sample.size`),
        }),
        [`${PHI}.min.std.dev.millis`]: millisecondsSetting(
          '100ms',
          'Minimum standard deviation of the gaps between heartbeats.',
          {
            path: propertyPath(`${PHI}.min.std.dev.millis`),
          },
        ),
      },
      unmodelled: [
        unmodelledIcmp,
        unmodelledKey(
          'heartbeat.failuredetector.type',
          'It selects another detector. For deadline, use --system hazelcast',
          { unless: ['phi-accrual'] },
        ),
      ],
      model(values) {
        const heartbeatInterval = values['hazelcast.heartbeat.interval.seconds']!;
        return {
          interval: heartbeatInterval,
          ...describeTiming(values),
          use: 'hazelcast',
          with: {
            threshold: values[`${PHI}.threshold`]!,
            window: values[`${PHI}.sample.size`]!,
            minStd: values[`${PHI}.min.std.dev.millis`]!,
            pause: values['hazelcast.max.no.heartbeat.seconds']!,
            firstEstimate: heartbeatInterval,
            check: heartbeatInterval,
          },
        };
      },
      warning: getShortTimeoutWarning,
      note: 'Requires hazelcast.heartbeat.failuredetector.type: phi-accrual. With default values, phi-accrual detects a crash later than the default detector.',
      file,
      log,
    }),
  },
} satisfies System;
