import { logLines } from './logs/lines.ts';
import { defineSystem, milliseconds, number, type System, seconds, type Values } from './model/define.ts';

const PHI = 'hazelcast.heartbeat.phiaccrual.failuredetector';

/** Names of properties contain dots. */
const place = (property: string): string => `hazelcast.properties."${property}"`;

const silence = seconds('60s', 'Heartbeat pause that is tolerated without suspicion.', {
  tune: ['5s', '10s', '15s', '20s', '30s', '60s', '90s', '120s'],
  path: place('hazelcast.max.no.heartbeat.seconds'),
});
const interval = seconds('5s', 'Heartbeat interval.', {
  path: place('hazelcast.heartbeat.interval.seconds'),
});
/** It starts with any values. */
function tooShort(values: Values): string | undefined {
  return values['hazelcast.max.no.heartbeat.seconds']! <= values['hazelcast.heartbeat.interval.seconds']!
    ? 'hazelcast.max.no.heartbeat.seconds is not longer than hazelcast.heartbeat.interval.seconds, so healthy members are suspected between heartbeats'
    : undefined;
}
const log = logLines({
  suspicion: 'Suspecting Member … because it has not sent any heartbeats',
  heartbeats: 'hazelcast.heartbeat.interval.seconds',
  suspect: [/(?:Suspecting|Removing) Member (?<peer>\[\S+\]:\d+).* has not sent any heartbeats/],
  trust: [
    /Removed suspicion (?:of|from) (?:Member )?(?<peer>\[\S+\]:\d+)/,
    // the list of members that it writes after each change
    /^\s*Member (?<peer>\[\S+\]:\d+)(?: - [\w-]+)?(?: this| lite)*$/,
  ],
  heartbeat: [/Received heartbeat from (?:Member )?(?<peer>\[[^\]]+\]:\d+)/],
  slow: { 'stood still, or its clock jumped': [/System clock apparently jumped .*\(\+(?<ms>\d+) ms\)/] },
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
  // in the values of its Helm chart, there is another block around that
  own: /^hazelcast:\s+(?:cluster-name|instance-name|network|properties|jet|map):/m,
  note: 'Use the same values on all members.',
} as const;

export default {
  ...defineSystem({
    title: 'Hazelcast',
    version: 'hazelcast/hazelcast@009609e, 2022',
    source: 'ClusterProperty.java',
    verified: 'source',
    protocol: 'heartbeat',
    transport: 'stream',
    crash: { who: 'a member', next: 'its partitions move' },
    settings: {
      'hazelcast.max.no.heartbeat.seconds': silence,
      'hazelcast.heartbeat.interval.seconds': interval,
    },
    model: (values) => {
      const every = values['hazelcast.heartbeat.interval.seconds'];
      return {
        interval: every,
        use: 'fixed',
        with: { timeout: values['hazelcast.max.no.heartbeat.seconds'], check: every },
      };
    },
    warning: tooShort,
    libraries: [
      {
        // CAS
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
    note: 'The model covers unresponsive members. If the connection closes, the member is removed immediately. Hazelcast ignores heartbeats that are delayed by more than half of hazelcast.max.no.heartbeat.seconds. After a process pause or clock jump of that length, a member resets its heartbeat timestamps for all peers.',
    file,
    log,
  }),
  variants: {
    phi: defineSystem({
      title: 'Hazelcast with phi-accrual',
      version: 'hazelcast/hazelcast@9445eea, 2021',
      source: 'PhiAccrualFailureDetector.java, PhiAccrualClusterFailureDetector.java',
      verified: 'source',
      protocol: 'heartbeat',
      transport: 'stream',
      crash: { who: 'a member', next: 'its partitions move' },
      settings: {
        'hazelcast.max.no.heartbeat.seconds': silence,
        [`${PHI}.threshold`]: number(10, 'Suspicion level φ at which a member is suspected.', {
          path: place(`${PHI}.threshold`),
        }),
        'hazelcast.heartbeat.interval.seconds': interval,
        [`${PHI}.sample.size`]: number(200, 'Number of heartbeat gaps in the sample window.', {
          path: place(`${PHI}.sample.size`),
        }),
        [`${PHI}.min.std.dev.millis`]: milliseconds(
          '100ms',
          'Minimum standard deviation of the gaps between heartbeats.',
          {
            path: place(`${PHI}.min.std.dev.millis`),
          },
        ),
      },
      model(values) {
        const every = values['hazelcast.heartbeat.interval.seconds']!;
        return {
          interval: every,
          use: 'hazelcast',
          with: {
            threshold: values[`${PHI}.threshold`]!,
            window: values[`${PHI}.sample.size`]!,
            minStd: values[`${PHI}.min.std.dev.millis`]!,
            pause: values['hazelcast.max.no.heartbeat.seconds']!,
            firstEstimate: every,
            check: every,
          },
        };
      },
      warning: tooShort,
      note: 'Requires hazelcast.heartbeat.failuredetector.type: phi-accrual. With default values, phi-accrual detects a crash later than the default detector.',
      file,
      log,
    }),
  },
} satisfies System;
