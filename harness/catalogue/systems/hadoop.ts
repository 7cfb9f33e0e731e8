import { defineSystem, millisecondsSetting, type System, secondsSetting } from './model/define.ts';
import { ENABLED, unmodelledKey } from './model/unmodelled.ts';

const VERSION = 'Apache Hadoop 3.4.2';

/** The NameNode's monitor sleeps this long, and then looks whether the recheck interval has passed. */
const MONITOR_SLEEP_MS = 5000;
/** The default of ipc.client.rpc-timeout.ms. */
const RPC_TIMEOUT_MS = 120_000;

export default {
  ...defineSystem({
    title: 'Hadoop HDFS DataNodes',
    version: VERSION,
    source:
      'DFSConfigKeys.java; DatanodeManager.java l.309; HeartbeatManager.java l.537; BPServiceActor.java l.1207',
    verified: 'source',
    protocol: 'heartbeat',
    transport: 'stream',
    crash: { who: 'a DataNode', watcher: 'the NameNode', next: 'its blocks are re-replicated' },
    prefixes: ['hdfs', 'yarn', 'site'],
    settings: {
      'dfs.namenode.heartbeat.recheck-interval': millisecondsSetting(
        '300s',
        'How often the NameNode checks for dead DataNodes.',
        {
          tune: ['15s', '30s', '60s', '120s', '300s', '600s'],
        },
      ),
      'dfs.heartbeat.interval': secondsSetting('3s', 'Heartbeat interval.'),
    },
    unmodelled: [
      unmodelledKey(
        'dfs.namenode.avoid.write.stale.datanode',
        'The NameNode then checks once per dfs.namenode.stale.datanode.interval, so it finds dead DataNodes sooner',
        { when: ENABLED },
      ),
    ],
    model(values) {
      const interval = values['dfs.heartbeat.interval'];
      const recheck = values['dfs.namenode.heartbeat.recheck-interval'];
      const check = (Math.floor(recheck / MONITOR_SLEEP_MS) + 1) * MONITOR_SLEEP_MS;
      return {
        interval,
        deadlineFrom: 'arrival',
        waits: 'fixed-rate',
        maxRoundTrip: RPC_TIMEOUT_MS,
        use: 'fixed',
        with: { timeout: 2 * recheck + 10 * interval, check },
      };
    },
    limits: 'none',
    note: 'A DataNode times out after 10.5 minutes without a heartbeat. The NameNode’s periodic check can add another 5 minutes.',
  }),
  variants: {
    yarn: defineSystem({
      title: 'Hadoop YARN NodeManagers',
      version: VERSION,
      source:
        'YarnConfiguration.java; AbstractLivelinessMonitor.java l.131; NMLivelinessMonitor.java l.44; ResourceManager.java l.706; NodeStatusUpdaterImpl.java',
      verified: 'source',
      protocol: 'heartbeat',
      transport: 'stream',
      crash: { who: 'a NodeManager', watcher: 'the ResourceManager', next: 'its containers are rescheduled' },
      settings: {
        'yarn.nm.liveness-monitor.expiry-interval-ms': millisecondsSetting(
          '600s',
          'Time without a heartbeat before a NodeManager is considered lost.',
          {
            tune: ['30s', '60s', '120s', '300s', '600s', '900s'],
          },
        ),
        'yarn.resourcemanager.nodemanagers.heartbeat-interval-ms': millisecondsSetting(
          '1s',
          'Heartbeat interval.',
        ),
      },
      unmodelled: [
        unmodelledKey(
          'heartbeat-interval-scaling-enable',
          'The heartbeat interval then varies with CPU load',
          { when: ENABLED },
        ),
      ],
      model: (values) => {
        const expiry = values['yarn.nm.liveness-monitor.expiry-interval-ms'];
        return {
          interval: values['yarn.resourcemanager.nodemanagers.heartbeat-interval-ms'],
          deadlineFrom: 'arrival',
          waits: 'fixed-delay',
          maxRoundTrip: RPC_TIMEOUT_MS,
          use: 'fixed',
          with: { timeout: expiry, check: expiry / 3 },
        };
      },
      problem: (values) =>
        values['yarn.nm.liveness-monitor.expiry-interval-ms'] <
        values['yarn.resourcemanager.nodemanagers.heartbeat-interval-ms']
          ? 'the expiry interval must not be shorter than the heartbeat interval'
          : undefined,
    }),
  },
} satisfies System;
