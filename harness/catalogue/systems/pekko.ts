import { defineAkkaClusterSystem, defineAkkaVariants } from './akka.ts';
import { defineSystem, type System } from './model/define.ts';
import { unmodelledKey } from './model/unmodelled.ts';
import { realPekkoSystem } from './run/pekko.ts';

const VERSION = 'Apache Pekko 1.2.1';

export default {
  ...defineAkkaClusterSystem('pekko', {
    title: 'Apache Pekko Cluster',
    version: VERSION,
    source:
      'cluster/src/main/resources/reference.conf l.152–216, 409; ClusterHeartbeat.scala; ClusterDaemon.scala l.416',
  }),
  run: realPekkoSystem,
  variants: {
    ...defineAkkaVariants(
      'pekko',
      { version: VERSION, name: 'Apache Pekko' },
      {
        crossDc: 'cluster/src/main/resources/reference.conf l.265–268',
        remoteWatch: 'remote/src/main/resources/reference.conf l.225–254',
      },
    ),
    'classic-transport': defineSystem({
      title: 'Apache Pekko classic remoting, transport',
      version: VERSION,
      source: 'remote/src/main/resources/reference.conf l.328–335; PekkoProtocolTransport.scala l.603–616',
      verified: 'source',
      protocol: 'heartbeat',
      transport: 'stream',
      crash: {
        who: 'a node',
        watcher: 'the node at the other end of its connection',
        next: 'its connection is closed',
      },
      settings: {},
      unmodelled: [
        unmodelledKey('transport-failure-detector.heartbeat-interval', 'The model assumes 4 s', {
          unless: ['4s'],
        }),
        unmodelledKey('transport-failure-detector.acceptable-heartbeat-pause', 'The model assumes 120 s', {
          unless: ['120s'],
        }),
      ],
      // The transport checks the timeout whenever a heartbeat is due.
      model: () => ({
        interval: 4000,
        deadlineFrom: 'arrival',
        waits: 'never',
        use: 'fixed',
        with: { timeout: 124_000, check: 4000 },
      }),
      limits: 'none',
    }),
  },
} satisfies System;
