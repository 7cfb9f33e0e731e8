import { logLines } from './logs/lines.ts';
import { defineSystem, millisecondsSetting } from './model/define.ts';
import { unmodelledKey } from './model/unmodelled.ts';

/** The default of heartbeat.rpc-failure-threshold. */
const MAX_UNDELIVERABLE_HEARTBEATS = 2;

export default defineSystem({
  title: 'Apache Flink',
  version: 'Apache Flink 2.1.0',
  source:
    'HeartbeatManagerOptions.java; HeartbeatManagerSenderImpl.java l.81; DefaultHeartbeatMonitor.java l.113–171',
  verified: 'source',
  protocol: 'probe',
  transport: 'stream',
  crash: { who: 'a TaskManager', watcher: 'the JobManager', next: 'its tasks are rescheduled' },
  settings: {
    'heartbeat.timeout': millisecondsSetting(
      '50s',
      'Time without a heartbeat before a TaskManager is considered lost.',
      {
        tune: ['15s', '20s', '30s', '50s', '60s', '90s', '120s', '180s'],
        path: '"heartbeat.timeout"',
      },
    ),
    'heartbeat.interval': millisecondsSetting('10s', 'Heartbeat interval.', { path: '"heartbeat.interval"' }),
  },
  unmodelled: [
    unmodelledKey(
      'heartbeat.rpc-failure-threshold',
      'After this many undeliverable heartbeats, Flink gives up without waiting for the timeout',
      { unless: ['2'] },
    ),
  ],
  model: (values) => ({
    interval: values['heartbeat.interval'],
    roundTrip: true,
    deadlineFrom: 'arrival',
    waits: 'never',
    use: 'fixed',
    with: { timeout: values['heartbeat.timeout'] },
  }),
  conditions: {
    assumed: 'the TaskManager is silent',
    others: [
      {
        when: 'its host refuses connections',
        model: ({ 'heartbeat.interval': interval, 'heartbeat.timeout': timeout }) => ({
          interval,
          roundTrip: true,
          deadlineFrom: 'arrival',
          waits: 'never',
          use: 'fixed',
          with: { timeout: Math.min(timeout, MAX_UNDELIVERABLE_HEARTBEATS * interval) },
        }),
      },
    ],
  },
  problem: (values) =>
    values['heartbeat.timeout'] < values['heartbeat.interval']
      ? 'heartbeat.timeout must not be shorter than heartbeat.interval'
      : undefined,
  file: { name: 'config.yaml', format: 'yaml', own: /^(?:job|task)manager\.\S+:/m },
  log: logLines({
    suspicion: 'heartbeat of TaskManager with id … timed out',
    suspect: [/heartbeat of \w+ with id (?<peer>[^\s(]+).* timed out/i],
    trust: [/Registering TaskManager with ResourceID (?<peer>[^\s(]+)/],
    inForce: {
      'heartbeat.timeout': [/configuration property: heartbeat\.timeout, (?<ms>\d+)$/],
      'heartbeat.interval': [/configuration property: heartbeat\.interval, (?<ms>\d+)$/],
    },
  }),
});
