import { kafkaClientLibraries } from './kafka-clients.ts';
import { logLines } from './logs/lines.ts';
import { defineSystem, deriveSystemWithDefaults, millisecondsSetting, type System } from './model/define.ts';
import { unmodelledKey } from './model/unmodelled.ts';
import { realKafkaSystem } from './run/kafka.ts';

const VERSION = 'Apache Kafka 4.1.0';
const GROUP = 'group.consumer';
/** The defaults of a consumer's request.timeout.ms, and of controller.quorum.request.timeout.ms. */
const REQUEST_TIMEOUT_MS = 30_000;
const QUORUM_REQUEST_TIMEOUT_MS = 2000;
/** How long the active controller holds a fetch if it has no news (KafkaRaftClient.java). */
const MAX_FETCH_WAIT_MS = 500;

const brokerFile = {
  name: 'server.properties',
  format: 'properties',
  own: /^(?:broker\.id|node\.id|process\.roles|log\.dirs)\s*=/m,
} as const;

/** Matches the log line in which a consumer prints the effective value of a setting at startup. */
const settingLine = (name: string): RegExp =>
  new RegExp(String.raw`(?<![.\w])${name.replaceAll('.', String.raw`\.`)} = (?<ms>\d+)`);
const settingPatterns = (name: string): Record<string, RegExp[]> => ({ [name]: [settingLine(name)] });

const UUID = String.raw`[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}`;
/** Matches a consumer's member id, which ends in a new UUID each time the consumer joins. */
const MEMBER_ID_IN_TEXT = String.raw`(?<peer>[^\s,)\]]+?)(?:-(?<instance>${UUID}))?`;

/** Matches the message that librdkafka logs when a session times out (rdkafka_cgrp.c). */
const SESSION_TIMED_OUT = String.raw`Consumer group session timed out \(in join-state [\w-]+\) after (?<ms>\d+) ms`;
const POLL_EXCEEDED = String.raw`Application maximum poll interval \((?<ms>\d+)ms\) exceeded`;

/**
 * Matches the member id in the JSON fields that KafkaJS appends to a message. A member id is the client id
 * plus a suffix, which users often shorten when they share a log.
 */
const MEMBER_ID_IN_JSON = `"memberId": ?"(?<peer>[^"]+?)(?:-(?<instance>${UUID}|[^"-]+))?"`;

const SLOW_POLL = 'exceeded max.poll.interval.ms';

/**
 * The parser for the logs of Kafka brokers and consumers. At debug level, a consumer also logs each
 * heartbeat.
 */
const log = logLines({
  suspicion: 'Member … has failed, removing it from the group',
  means: ['Kafka evicted an unresponsive consumer', 'Kafka evicted unresponsive consumers'],
  heartbeats: 'heartbeat.interval.ms',
  suspect: [
    new RegExp(`Member ${MEMBER_ID_IN_TEXT} in group .* has failed, removing it`),
    new RegExp(`Member ${MEMBER_ID_IN_TEXT} fenced from the group because .*session expired`),
    /clientId=(?<peer>[^,\]]+).* session timed out without receiving a heartbeat/,
    /clientId=(?<peer>[^,\]]+).* failed due to UNKNOWN_MEMBER_ID/,
    // The client name is optional, because librdkafka bindings with their own logger can omit it.
    new RegExp(
      String.raw`(?:SESSTMOUT\W{1,3}(?<peer>[^\s|#]{1,200}#consumer-\d+).{0,80}?)?${SESSION_TIMED_OUT}.{0,250}: revoking assignment`,
    ),
  ],
  // KafkaJS logs these lines when a consumer learns that it was evicted earlier (src/network/connection.js
  // and src/consumer/runner.js).
  belated: [
    /Response (?:Heartbeat|OffsetCommit|SyncGroup|JoinGroup)\(key: .{0,400}?"clientId": ?"(?<peer>[^"]+)", ?"error": ?"The coordinator is not aware of this member"/,
    new RegExp(
      `The coordinator is not aware of this member, re-joining the group.{0,400}?${MEMBER_ID_IN_JSON}`,
    ),
  ],
  trust: [
    // Kafka names only the first returning consumer as the reason for a rebalance. The line about a new
    // member id covers the other consumers.
    new RegExp(`Created a new member id ${MEMBER_ID_IN_TEXT} `),
    new RegExp(`Adding new member ${MEMBER_ID_IN_TEXT}[ )]`),
    /clientId=(?<peer>[^,\]]+).* Successfully joined group/,
    new RegExp(`Consumer has joined the group.{0,400}?${MEMBER_ID_IN_JSON}`),
  ],
  heartbeat: [/clientId=(?<peer>[^,\]]+).* Received successful [Hh]eartbeat response/],
  started: [/clientId=(?<peer>[^,\]]+).* Successfully joined group/],
  slow: {
    [SLOW_POLL]: [
      /consumer poll timeout has expired\. /,
      /maximum poll interval \(\d+ms\) exceeded by \d+ms \(adjust /,
    ],
  },
  cures: { [SLOW_POLL]: 'Raise max.poll.interval.ms or lower max.poll.records.' },
  inForce: {
    ...settingPatterns('session.timeout.ms'),
    ...settingPatterns('heartbeat.interval.ms'),
    'max.poll.interval.ms': [settingLine('max.poll.interval.ms'), new RegExp(POLL_EXCEEDED)],
  },
  fired: { 'session.timeout.ms': [new RegExp(SESSION_TIMED_OUT)] },
});

const consumers = defineSystem({
  title: 'Kafka consumers',
  version: VERSION,
  source:
    'ConsumerConfig.java l.440–447, 631; AbstractCoordinator.java l.1513–1534; GroupCoordinatorConfig.java l.136, 141; GroupMetadataManager.java l.7039',
  verified: 'source',
  protocol: 'heartbeat',
  transport: 'stream',
  crash: {
    who: 'a consumer',
    watcher: 'its group coordinator',
    next: 'its partitions are reassigned',
    // The other consumers learn of the rebalance with their next heartbeat.
    takes: (detectionTime, random, values) => detectionTime() + random() * values['heartbeat.interval.ms']!,
  },
  spring: 'spring.kafka.consumer.properties',
  prefixes: ['mp', 'consumer', 'connect', 'client', 'streams', 'main', 'cfg'],
  settings: {
    'session.timeout.ms': millisecondsSetting(
      '45s',
      'Time without a heartbeat before a consumer loses its partitions.',
      { tune: ['9s', '10s', '15s', '20s', '30s', '45s', '60s', '90s'] },
    ),
    'heartbeat.interval.ms': millisecondsSetting(
      '3s',
      'Heartbeat interval. Keep it at or below a third of the session timeout.',
    ),
    'max.poll.interval.ms': millisecondsSetting(
      '5m',
      'Maximum time between polls. A consumer that exceeds it leaves the group, even if its heartbeats arrive.',
    ),
    'group.min.session.timeout.ms': millisecondsSetting(
      '6s',
      'Minimum session timeout that the brokers accept.',
    ),
    'group.max.session.timeout.ms': millisecondsSetting(
      '30m',
      'Maximum session timeout that the brokers accept.',
    ),
  },
  unmodelled: [
    unmodelledKey(
      'group.protocol',
      'With this protocol, the brokers set the session timeout. Use --system kafka:new-protocol',
      { when: ['consumer'] },
    ),
  ],
  model: (values) => ({
    interval: values['heartbeat.interval.ms'],
    deadlineFrom: 'arrival',
    waits: 'never',
    maxRoundTrip: REQUEST_TIMEOUT_MS,
    use: 'fixed',
    with: { timeout: values['session.timeout.ms'] },
  }),
  problem(values) {
    const session = values['session.timeout.ms'];
    if (values['heartbeat.interval.ms'] >= session)
      return 'heartbeat.interval.ms must be shorter than session.timeout.ms';
    if (session < values['group.min.session.timeout.ms'])
      return 'session.timeout.ms must be at least the brokers’ group.min.session.timeout.ms';
    return session > values['group.max.session.timeout.ms']
      ? 'session.timeout.ms must be at most the brokers’ group.max.session.timeout.ms'
      : undefined;
  },
  libraries: kafkaClientLibraries,
  besides:
    'A consumer that takes longer than max.poll.interval.ms to process one poll leaves the group, regardless of its session timeout. If consumers drop out, check this first.',
  earlier: 'kafka:2.8',
  note: 'The model covers the classic group protocol. A consumer also leaves the group if it takes longer than max.poll.interval.ms to process one batch, regardless of its session timeout. Clients up to version 2.8 default to a 10 s session timeout (see kafka:2.8).',
  file: { name: 'consumer.properties', format: 'properties', own: /^group\.id\s*=/m },
  log,
});

export default {
  ...consumers,
  variants: {
    '2.8': deriveSystemWithDefaults(
      consumers,
      {
        title: 'Kafka consumers up to 2.8',
        version: 'Apache Kafka 2.8.2',
        source:
          'ConsumerConfig.java l.354–361; AbstractCoordinator.java l.1400; GroupCoordinator.scala l.968',
        note: 'The defaults depend on the client version, not the broker version.',
      },
      { 'session.timeout.ms': '10s' },
    ),
    'new-protocol': defineSystem({
      title: 'Kafka consumers with group.protocol=consumer',
      version: VERSION,
      source:
        'GroupCoordinatorConfig.java l.157–177, 452–466; HeartbeatRequestState.java; GroupMetadataManager.java l.4430',
      verified: 'source',
      protocol: 'heartbeat',
      transport: 'stream',
      crash: {
        who: 'a consumer',
        watcher: 'its group coordinator',
        next: 'its partitions are reassigned',
        // The other consumers learn of the new assignment with their next heartbeat.
        takes: (detectionTime, random, values) =>
          detectionTime() + random() * values[`${GROUP}.heartbeat.interval.ms`]!,
      },
      settings: {
        [`${GROUP}.session.timeout.ms`]: millisecondsSetting(
          '45s',
          'Time without a heartbeat before a consumer loses its partitions.',
          { tune: ['15s', '20s', '30s', '45s', '60s'] },
        ),
        [`${GROUP}.heartbeat.interval.ms`]: millisecondsSetting('5s', 'Heartbeat interval.'),
        [`${GROUP}.min.session.timeout.ms`]: millisecondsSetting(
          '45s',
          'Minimum session timeout. A broker does not start with a shorter session timeout, so lower this limit first.',
        ),
        [`${GROUP}.max.session.timeout.ms`]: millisecondsSetting(
          '60s',
          'Maximum session timeout. A broker does not start with a longer session timeout.',
        ),
        [`${GROUP}.min.heartbeat.interval.ms`]: millisecondsSetting('5s', 'Minimum heartbeat interval.'),
        [`${GROUP}.max.heartbeat.interval.ms`]: millisecondsSetting('15s', 'Maximum heartbeat interval.'),
      },
      model: (values) => ({
        interval: values[`${GROUP}.heartbeat.interval.ms`]!,
        deadlineFrom: 'arrival',
        waits: 'fixed-rate',
        maxRoundTrip: REQUEST_TIMEOUT_MS,
        use: 'fixed',
        with: { timeout: values[`${GROUP}.session.timeout.ms`]! },
      }),
      problem(values) {
        for (const name of ['session.timeout.ms', 'heartbeat.interval.ms'] as const) {
          const value = values[`${GROUP}.${name}`];
          if (value < values[`${GROUP}.min.${name}`])
            return `${GROUP}.${name} must be at least ${GROUP}.min.${name}`;
          if (value > values[`${GROUP}.max.${name}`])
            return `${GROUP}.${name} must be at most ${GROUP}.max.${name}`;
        }
        return values[`${GROUP}.heartbeat.interval.ms`]! >= values[`${GROUP}.session.timeout.ms`]!
          ? `${GROUP}.heartbeat.interval.ms must be shorter than ${GROUP}.session.timeout.ms`
          : undefined;
      },
      note: 'The brokers set these values for all consumers. Since 4.0, you can override them per group: kafka-configs --entity-type groups --alter --add-config consumer.session.timeout.ms=…',
      file: { ...brokerFile, note: 'Use the same values on all brokers.' },
    }),
    broker: defineSystem({
      title: 'Kafka brokers (KRaft)',
      version: VERSION,
      source:
        'KRaftConfigs.java l.40, 44; BrokerLifecycleManager.scala l.571; BrokerServer.scala; QuorumController.java l.1631',
      verified: 'source',
      protocol: 'heartbeat',
      transport: 'stream',
      crash: { who: 'a broker', watcher: 'the active controller', next: 'its partitions get new leaders' },
      settings: {
        'broker.session.timeout.ms': millisecondsSetting(
          '9s',
          'Time without a heartbeat before a broker is fenced.',
          { tune: ['4s', '6s', '9s', '12s', '18s', '30s', '45s'] },
        ),
        'broker.heartbeat.interval.ms': millisecondsSetting('2s', 'Heartbeat interval.'),
      },
      // The active controller looks for expired sessions eight times per session timeout.
      model: ({ 'broker.heartbeat.interval.ms': interval, 'broker.session.timeout.ms': timeout }) => ({
        interval,
        deadlineFrom: 'arrival',
        waits: 'fixed-delay',
        // The interval is also the timeout of each request.
        maxRoundTrip: interval,
        use: 'fixed',
        with: { timeout, check: timeout / 8 },
      }),
      note: 'If the active controller fails too, its successor starts the session timeout again.',
      warning: (values) =>
        values['broker.heartbeat.interval.ms'] >= values['broker.session.timeout.ms']
          ? 'broker.heartbeat.interval.ms is not shorter than broker.session.timeout.ms, so brokers are fenced repeatedly'
          : undefined,
      file: {
        ...brokerFile,
        note: 'Set broker.session.timeout.ms on the controllers, because they fence the brokers. Set broker.heartbeat.interval.ms on the brokers.',
      },
      log: logLines({
        suspicion: 'Fencing broker … because its session has timed out',
        means: ['Kafka fenced an unresponsive broker', 'Kafka fenced unresponsive brokers'],
        suspect: [/Fencing broker (?<peer>\d+) (?:at epoch \d+ )?because its session has timed out/],
        trust: [
          /request from broker (?<peer>\d+) to unfence has been granted/,
          // Every controller logs this line, including a former active controller that fenced the broker.
          /modifying the registration for broker (?<peer>\d+): .*fenced=-1/,
        ],
        inForce: {
          ...settingPatterns('broker.session.timeout.ms'),
          ...settingPatterns('broker.heartbeat.interval.ms'),
        },
      }),
      run: realKafkaSystem,
    }),
    quorum: defineSystem({
      title: 'Kafka controllers (KRaft)',
      version: VERSION,
      source: 'QuorumConfig.java l.73–84; KafkaRaftClient.java l.173, 1542, 3154–3249; FollowerState.java',
      verified: 'source',
      protocol: 'probe',
      transport: 'stream',
      crash: { who: 'the active controller', watcher: 'the other controllers', next: 'an election starts' },
      settings: {
        'controller.quorum.fetch.timeout.ms': millisecondsSetting(
          '2s',
          'Time without a fetch response before a follower starts an election.',
          {
            tune: ['1s', '2s', '3s', '5s', '8s', '10s'],
          },
        ),
        'controller.quorum.election.timeout.ms': millisecondsSetting(
          '1s',
          'An election without a winner is retried after one to two times this timeout.',
        ),
        'controller.quorum.election.backoff.max.ms': millisecondsSetting(
          '1s',
          'Maximum backoff before a follower starts an election after the leader has resigned.',
        ),
      },
      // Followers fetch continuously, and the wait of a fetch counts towards its timeout.
      model: (values) => ({
        interval: MAX_FETCH_WAIT_MS,
        deadlineFrom: 'arrival',
        waits: 'fixed-delay',
        maxRoundTrip: QUORUM_REQUEST_TIMEOUT_MS - MAX_FETCH_WAIT_MS,
        use: 'fixed',
        with: { timeout: values['controller.quorum.fetch.timeout.ms'] },
      }),
      limits: 'none',
      note: 'A follower asks for pre-votes as soon as its fetch timeout expires, and is elected once a majority has timed out. If an election has no winner, the next election starts 1 to 2 s later.',
      file: brokerFile,
    }),
    zookeeper: defineSystem({
      title: 'Kafka brokers with ZooKeeper',
      version: 'Apache Kafka 3.9.1, Apache ZooKeeper 3.9.4',
      source: 'ZkConfigs.java l.86; ClientCnxn.java l.1263; ExpiryQueue.java l.53',
      verified: 'source',
      protocol: 'lease',
      transport: 'stream',
      crash: { who: 'a broker', watcher: 'ZooKeeper', next: 'its partitions get new leaders' },
      settings: {
        'zookeeper.session.timeout.ms': millisecondsSetting(
          '18s',
          'Time without a ping before a broker’s ZooKeeper session expires.',
          {
            tune: ['6s', '9s', '12s', '18s', '24s', '30s', '40s'],
          },
        ),
      },
      unmodelled: [
        unmodelledKey(
          'tickTime',
          'ZooKeeper checks sessions once per tick, and limits their timeout to between 2 and 20 ticks',
          { unless: ['2s'] },
        ),
        unmodelledKey(
          ['minSessionTimeout', 'maxSessionTimeout'],
          'ZooKeeper limits the session timeout to it',
        ),
      ],
      // ZooKeeper clients ping three times per session timeout, and servers check for expired sessions once
      // per tick.
      model: ({ 'zookeeper.session.timeout.ms': session }) => ({
        interval: session / 3,
        deadlineFrom: 'arrival',
        waits: 'never',
        use: 'fixed',
        with: { timeout: session, check: 2000 },
      }),
      warning: ({ 'zookeeper.session.timeout.ms': session }) =>
        session < 4000 || session > 40_000
          ? 'ZooKeeper clamps session timeouts to between 2 and 20 ticks, usually 4 to 40 s'
          : undefined,
      note: 'Up to Kafka 2.4, the default is 6 s.',
      file: brokerFile,
    }),
  },
} satisfies System;
