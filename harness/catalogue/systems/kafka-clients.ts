/** Kafka clients that are not the Java client. Each fact is from the source file that is named beside it. */
import type { ClientFacts, Library, Values } from './model/define.ts';

const SESSION = 'session.timeout.ms';
const HEARTBEAT = 'heartbeat.interval.ms';
const MAX_POLL = 'max.poll.interval.ms';

/** KafkaJS leaves the unit out of its names. */
const KAFKAJS_NAMES = { sessionTimeout: SESSION, heartbeatInterval: HEARTBEAT };

/** The ranges of `rd_kafka_properties` in src/rdkafka_conf.c. */
const LIBRDKAFKA_MAXIMUM_MS = { [SESSION]: 3_600_000, [HEARTBEAT]: 3_600_000, [MAX_POLL]: 86_400_000 };

function rangeProblem(values: Values): string | undefined {
  const exceeded = Object.entries(LIBRDKAFKA_MAXIMUM_MS).find(([name, maximum]) => values[name]! > maximum);
  return exceeded && `${exceeded[0]} must be at most ${exceeded[1]} in librdkafka`;
}

/** Its defaults are those of the Java client. */
const librdkafka: ClientFacts = {
  version: 'confluentinc/librdkafka@4c3b017',
  source: 'src/rdkafka_conf.c l.1343–1419, 4493; CHANGELOG.md, v1.7.0',
  besides:
    'A consumer that does not poll within max.poll.interval.ms leaves the group, regardless of its session timeout. If consumers drop out, check this first.',
  note: 'The model covers the classic group protocol. Before librdkafka 1.7.0, the default session timeout was 10 s.',
  problem: (values) =>
    // src/rdkafka_conf.c l.4493
    values[MAX_POLL]! < values[SESSION]!
      ? `${MAX_POLL} must be at least ${SESSION} in librdkafka`
      : rangeProblem(values),
};

/** The first one that a file uses counts, so those that borrow the names of another come before it. */
export const kafkaClients: readonly Library[] = [
  {
    // Confluent's JavaScript client is librdkafka, and takes the options of KafkaJS in a `kafkaJS` block
    used: /\bkafkaJS["']?\s*:\s*\{/,
    names: { ...KAFKAJS_NAMES, rebalanceTimeout: MAX_POLL },
    bare: 'ms',
    // lib/kafkajs/_consumer.js l.583
    defaults: { [SESSION]: 30_000 },
    client: {
      ...librdkafka,
      version: '@confluentinc/kafka-javascript 1.11.1',
      source: 'lib/kafkajs/_consumer.js l.574–601, 747',
      // lib/kafkajs/_consumer.js l.747 doubles the value before librdkafka checks it
      problem: (values) =>
        2 * values[MAX_POLL]! < values[SESSION]!
          ? `${MAX_POLL} must be at least half of ${SESSION} in this client`
          : rangeProblem(values),
    },
  },
  {
    // also Confluent's clients for Python, Go, .NET and JavaScript
    used: /rdkafka|RdKafka|\bconfluent_kafka\b|\bconfluent-kafka-go\b|\bConfluent\.Kafka\b|@confluentinc\/kafka-javascript|\bkafka\.ConfigMap\b|\bnew ConsumerConfig(?:\(\))?\s*\{|\bConsumer\(\s*\{\s*["']\w+\./,
    client: librdkafka,
    note: (values) =>
      values[SESSION] === 45_000 ? `Before librdkafka 1.7.0, the default of ${SESSION} was 10000` : undefined,
  },
  {
    used: /\bsarama\b/,
    // config.go l.594–595
    defaults: { [SESSION]: 10_000, [HEARTBEAT]: 3000 },
    ignores: { [MAX_POLL]: 'Sarama has no such setting' },
    client: {
      version: 'IBM/sarama@bd98b3a',
      source: 'config.go l.594–597, 874–879; consumer_group_session.go l.96',
      lacks: [MAX_POLL],
      // consumer_group_session.go l.96; consumer_group.go l.54
      besides:
        'Sarama sends heartbeats from a separate goroutine, so a slow handler does not end the session. In a rebalance, ConsumeClaim must return within Consumer.Group.Rebalance.Timeout, 60 s by default.',
      note: 'In Sarama, the settings are named Consumer.Group.Session.Timeout and Consumer.Group.Heartbeat.Interval.',
    },
  },
  {
    // also the Kafka transport of NestJS
    used: /\bkafkajs\b|\bKafkaJS\b|\.consumer\(\s*\{|\bTransport\.KAFKA\b/,
    names: KAFKAJS_NAMES,
    bare: 'ms',
    // src/consumer/index.js l.54–56
    defaults: { [SESSION]: 30_000, [HEARTBEAT]: 3000 },
    ignores: {
      [MAX_POLL]: 'KafkaJS has no such setting, and sessionTimeout limits how long a handler can run',
    },
    client: {
      version: 'tulios/kafkajs@55b0b41',
      source: 'src/consumer/index.js l.54–56, 83; src/consumer/runner.js l.235–255, 297',
      lacks: [MAX_POLL],
      // src/consumer/runner.js l.235–255, 297
      besides:
        'KafkaJS sends no heartbeat while eachMessage or eachBatch runs, unless the handler calls heartbeat(). A handler that takes longer than session.timeout.ms loses its partitions. If consumers drop out, check this first.',
      note: 'In KafkaJS, the settings are named sessionTimeout and heartbeatInterval.',
    },
  },
  // aiokafka 0.15.0, aiokafka/consumer/consumer.py l.254
  { used: /\baiokafka\b|\bAIOKafkaConsumer\b/, defaults: { [SESSION]: 10_000 } },
  // consumergroup.go, defaultSessionTimeout
  { used: /\bsegmentio\/kafka-go\b/, defaults: { [SESSION]: 30_000 } },
  // a wrapper with the names of KafkaJS
  { used: /kafkajs|\bconsumer\(\s*\{/i, names: KAFKAJS_NAMES, bare: 'ms' },
];
