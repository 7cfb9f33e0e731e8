/** Describes the Kafka clients other than the Java client. Each fact cites the client's source file. */
import type { ClientLibraryOverrides, SettingValues, SystemClientLibrary } from './model/define.ts';

const SESSION = 'session.timeout.ms';
const HEARTBEAT = 'heartbeat.interval.ms';
const MAX_POLL = 'max.poll.interval.ms';

/** Maps KafkaJS's option names, which omit the unit, to Kafka's settings. */
const KAFKAJS_NAMES = { sessionTimeout: SESSION, heartbeatInterval: HEARTBEAT };

/** The largest values that librdkafka accepts, from `rd_kafka_properties` in src/rdkafka_conf.c. */
const LIBRDKAFKA_MAXIMUM_MS = { [SESSION]: 3_600_000, [HEARTBEAT]: 3_600_000, [MAX_POLL]: 86_400_000 };

function findRangeProblem(values: SettingValues): string | undefined {
  const exceeded = Object.entries(LIBRDKAFKA_MAXIMUM_MS).find(([name, maximum]) => values[name]! > maximum);
  return exceeded && `${exceeded[0]} must be at most ${exceeded[1]} in librdkafka`;
}

/**
 * The limits and notes that apply to librdkafka instead of the Java client. The two clients have the same
 * default values.
 */
const librdkafka: ClientLibraryOverrides = {
  version: 'confluentinc/librdkafka@4c3b017',
  source: 'src/rdkafka_conf.c l.1343–1419, 4493; CHANGELOG.md, v1.7.0',
  besides:
    'A consumer that does not poll within max.poll.interval.ms leaves the group, regardless of its session timeout. If consumers drop out, check this first.',
  note: 'The model covers the classic group protocol. Before librdkafka 1.7.0, the default session timeout was 10 s.',
  problem: (values) =>
    // librdkafka enforces this rule in src/rdkafka_conf.c l.4493.
    values[MAX_POLL]! < values[SESSION]!
      ? `${MAX_POLL} must be at least ${SESSION} in librdkafka`
      : findRangeProblem(values),
};

/**
 * The Kafka client libraries that flatline recognises in a file. The first match wins, so a library that
 * borrows another library's option names is listed before that library.
 */
export const kafkaClientLibraries: readonly SystemClientLibrary[] = [
  {
    // Confluent's JavaScript client wraps librdkafka, and accepts KafkaJS options in a `kafkaJS` block.
    used: /\bkafkaJS["']?\s*:\s*\{/,
    names: { ...KAFKAJS_NAMES, rebalanceTimeout: MAX_POLL },
    bare: 'ms',
    // This default is from lib/kafkajs/_consumer.js l.583.
    defaults: { [SESSION]: 30_000 },
    client: {
      ...librdkafka,
      version: '@confluentinc/kafka-javascript 1.11.1',
      source: 'lib/kafkajs/_consumer.js l.574–601, 747',
      // The client doubles max.poll.interval.ms before librdkafka checks it (lib/kafkajs/_consumer.js l.747).
      problem: (values) =>
        2 * values[MAX_POLL]! < values[SESSION]!
          ? `${MAX_POLL} must be at least half of ${SESSION} in this client`
          : findRangeProblem(values),
    },
  },
  {
    // This entry covers librdkafka, and Confluent's clients for Python, Go, .NET and JavaScript.
    used: /rdkafka|RdKafka|\bconfluent_kafka\b|\bconfluent-kafka-go\b|\bConfluent\.Kafka\b|@confluentinc\/kafka-javascript|\bkafka\.ConfigMap\b|\bnew ConsumerConfig(?:\(\))?\s*\{|\bConsumer\(\s*\{\s*["']\w+\./,
    client: librdkafka,
    note: (values) =>
      values[SESSION] === 45_000 ? `Before librdkafka 1.7.0, the default of ${SESSION} was 10000` : undefined,
  },
  {
    used: /\bsarama\b/,
    // Sarama's defaults are from config.go l.594–595.
    defaults: { [SESSION]: 10_000, [HEARTBEAT]: 3000 },
    ignores: { [MAX_POLL]: 'Sarama has no such setting' },
    client: {
      version: 'IBM/sarama@bd98b3a',
      source: 'config.go l.594–597, 874–879; consumer_group_session.go l.96',
      lacks: [MAX_POLL],
      // Source in Sarama: consumer_group_session.go l.96 and consumer_group.go l.54.
      besides:
        'Sarama sends heartbeats from a separate goroutine, so a slow handler does not end the session. In a rebalance, ConsumeClaim must return within Consumer.Group.Rebalance.Timeout, 60 s by default.',
      note: 'In Sarama, the settings are named Consumer.Group.Session.Timeout and Consumer.Group.Heartbeat.Interval.',
    },
  },
  {
    // This entry covers KafkaJS, and the Kafka transport of NestJS.
    used: /\bkafkajs\b|\bKafkaJS\b|\.consumer\(\s*\{|\bTransport\.KAFKA\b/,
    names: KAFKAJS_NAMES,
    bare: 'ms',
    // KafkaJS's defaults are from src/consumer/index.js l.54–56.
    defaults: { [SESSION]: 30_000, [HEARTBEAT]: 3000 },
    ignores: {
      [MAX_POLL]: 'KafkaJS has no such setting, and sessionTimeout limits how long a handler can run',
    },
    client: {
      version: 'tulios/kafkajs@55b0b41',
      source: 'src/consumer/index.js l.54–56, 83; src/consumer/runner.js l.235–255, 297',
      lacks: [MAX_POLL],
      // Source in KafkaJS: src/consumer/runner.js l.235–255, 297.
      besides:
        'KafkaJS sends no heartbeat while eachMessage or eachBatch runs, unless the handler calls heartbeat(). A handler that takes longer than session.timeout.ms loses its partitions. If consumers drop out, check this first.',
      note: 'In KafkaJS, the settings are named sessionTimeout and heartbeatInterval.',
    },
  },
  // This default is from aiokafka 0.15.0, aiokafka/consumer/consumer.py l.254.
  { used: /\baiokafka\b|\bAIOKafkaConsumer\b/, defaults: { [SESSION]: 10_000 } },
  // This default is `defaultSessionTimeout` in kafka-go's consumergroup.go.
  { used: /\bsegmentio\/kafka-go\b/, defaults: { [SESSION]: 30_000 } },
  // The last entry catches wrapper libraries that use KafkaJS's option names.
  { used: /kafkajs|\bconsumer\(\s*\{/i, names: KAFKAJS_NAMES, bare: 'ms' },
];
