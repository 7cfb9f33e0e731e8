import { defineSystem, millisecondsSetting, secondsSetting } from './model/define.ts';
import { unmodelledKey } from './model/unmodelled.ts';

const TIMEOUT_OVERRIDE = 'spark.storage.blockManagerHeartbeatTimeoutMs';
const FALLBACK_INTERVAL = 'spark.storage.blockManagerTimeoutIntervalMs';

export default defineSystem({
  title: 'Apache Spark executors',
  version: 'Apache Spark 4.0.1',
  source:
    'HeartbeatReceiver.scala l.84–117, 210; Heartbeater.scala; Executor.scala; config/Network.scala; config/package.scala',
  verified: 'source',
  protocol: 'heartbeat',
  transport: 'stream',
  crash: { who: 'an executor', watcher: 'the driver', next: 'its tasks are rescheduled' },
  settings: {
    'spark.network.timeout': secondsSetting(
      '120s',
      'Time without a heartbeat before an executor is considered lost.',
      {
        tune: ['30s', '60s', '120s', '180s', '300s', '600s', '800s'],
      },
    ),
    'spark.network.timeoutInterval': millisecondsSetting(
      '60s',
      'How often executors are checked. Must not exceed spark.network.timeout.',
      {
        tune: ['10s', '30s', '60s'],
        fallback: { name: FALLBACK_INTERVAL },
        path: ['spark.network.timeoutInterval', FALLBACK_INTERVAL],
      },
    ),
    'spark.executor.heartbeatInterval': millisecondsSetting('10s', 'Heartbeat interval.'),
    [TIMEOUT_OVERRIDE]: millisecondsSetting(
      '0s',
      'Overrides spark.network.timeout for executors, unless it is 0.',
      { path: [TIMEOUT_OVERRIDE, 'spark.storage.blockManagerSlaveTimeoutMs'] },
    ),
  },
  unmodelled: [
    unmodelledKey(
      'spark.executor.heartbeat.maxFailures',
      'An executor exits after this many failed heartbeats, even before the timeout',
      { unless: ['60'] },
    ),
  ],
  model: (values) => ({
    interval: values['spark.executor.heartbeatInterval']!,
    deadlineFrom: 'arrival',
    waits: 'fixed-rate',
    // A heartbeat fails after one interval, and the executor exits after 60 failures in a row.
    maxRoundTrip: values['spark.executor.heartbeatInterval']!,
    use: 'fixed',
    with: {
      timeout: values[TIMEOUT_OVERRIDE] || values['spark.network.timeout']!,
      check: values['spark.network.timeoutInterval']!,
    },
  }),
  problem(values) {
    const name = values[TIMEOUT_OVERRIDE] ? TIMEOUT_OVERRIDE : 'spark.network.timeout';
    const timeout = values[name]!;
    if (values['spark.network.timeoutInterval']! > timeout)
      return `spark.network.timeoutInterval must be at most ${name}`;
    return values['spark.executor.heartbeatInterval']! >= timeout
      ? `spark.executor.heartbeatInterval must be shorter than ${name}`
      : undefined;
  },
  warning: (values) =>
    values[TIMEOUT_OVERRIDE]
      ? `${TIMEOUT_OVERRIDE} is set, so spark.network.timeout does not apply to executor heartbeats`
      : undefined,
  note: 'Above a round trip of one heartbeat interval, an executor exits after 60 failed heartbeats. The model suspects it sooner.',
  // Spark declares these settings with `timeConf` (internal/config/package.scala).
  acceptsUnits: true,
  file: { name: 'spark-defaults.conf', format: 'words', own: /^spark\./m },
});
