import { encodeInt, readIntAt, withLengthPrefix } from './shared/big-endian.ts';
import type { Ask, Endpoint, RealSystemDefinition } from './shared/define.ts';

const CLIENT_PORT = 9092;
const CONTROLLER_PORT = 9093;
const TOPIC = 'flatline';

/**
 * Starts a Kafka cluster in which every node is both a broker and a controller. The active controller
 * monitors all brokers and informs the other controllers.
 */
export const realKafkaSystem: RealSystemDefinition = {
  install: {
    program: 'kafka',
    version: '4.3.2',
    maven: ['org.apache.kafka:kafka_2.13:4.3.2', 'org.slf4j:slf4j-simple:1.7.36'],
    megabytes: 44,
  },
  members: 3,
  start: ({ number, address }, nodes) => [
    {
      command: [
        'kafka',
        '-Xmx512m',
        '-XX:+UseSerialGC',
        '-XX:TieredStopAtLevel=1',
        '-Dorg.slf4j.simpleLogger.showDateTime=true',
        '-Dorg.slf4j.simpleLogger.dateTimeFormat=HH:mm:ss.SSS',
        'kafka.Kafka',
        'server.properties',
      ],
      files: {
        'server.properties': [
          'process.roles=broker,controller',
          `node.id=${number}`,
          `controller.quorum.voters=${nodes.map((peer) => `${peer.number}@${peer.address}:${CONTROLLER_PORT}`).join(',')}`,
          'controller.listener.names=CONTROLLER',
          `listeners=PLAINTEXT://${address}:${CLIENT_PORT},CONTROLLER://${address}:${CONTROLLER_PORT}`,
          'log.dirs=data',
          'default.replication.factor=3',
          'min.insync.replicas=2',
          'broker.session.timeout.ms=9000',
          'broker.heartbeat.interval.ms=2000',
          '',
        ].join('\n'),
        // Writing this file directly saves running `kafka-storage format`, which would create it.
        'data/meta.properties': `version=1\ncluster.id=ZmxhdGxpbmVmbGF0bGluZQ\nnode.id=${number}\n`,
      },
      ready: /Kafka Server started/,
    },
  ],
  settle: 5000,
  idOf: (line) => /^\s*node\.id = (\d+)/.exec(line)?.[1],
  judges: 'one',
  controls: [/Becoming the active controller at epoch/],
  announcesShutdown: true,
  // If the active controller crashes, its successor starts a new session for every broker, which delays
  // detection.
  slower: 5000,
  // Kafka has a leader for each partition. Failover is measured for the partition to which the client writes.
  leads: [/Leader flatline-0 with topic id .* starts at leader epoch (?<term>\d+)/],
  stepsDown: [/Follower flatline-0 starts at leader epoch/],
  client: {
    concurrent: true,
    usual: { name: 'Kafka’s Java producer', patience: 30_000 },
    async find(nodes, ask) {
      const to = { address: nodes[0]!.address, port: CLIENT_PORT };
      // The metadata request also creates the topic.
      const answer = await call(ask, to, METADATA, [...encodeInt(1), ...encodeString(TOPIC)]);
      const leader = readIntAt(answer, findOffsetAfterTopic(answer) + 11);
      const member = nodes.find(({ number }) => number === leader);
      if (!member) throw new Error('the partition has no leader');
      return { address: member.address, port: CLIENT_PORT };
    },
    write: (number, to, ask) => produce(ask, to, `write ${number};`),
    async read(from, ask) {
      // This extra write is needed because a new leader exposes earlier acknowledged records only after it
      // has acknowledged a record itself.
      await produce(ask, from, 'end');
      // The request fetches as a consumer, without waiting, starting at the first record.
      const options = [...encodeInt(-1), ...encodeInt(0), ...encodeInt(0), ...MAX_FETCH_BYTES, 0];
      const partition = [...encodeInt(1), ...encodeInt(0), ...encodeInt(0, 8), ...MAX_FETCH_BYTES];
      const answer = await call(ask, from, FETCH, [
        ...options,
        ...encodeInt(1),
        ...encodeString(TOPIC),
        ...partition,
      ]);
      return Array.from(latin1(answer).matchAll(/write (\d+);/g), ([, number]) => Number(number));
    },
  },
};

/** Kafka request types, as pairs of API key and the oldest version that Kafka 4 supports. */
const PRODUCE = [0, 3] as const;
const FETCH = [1, 4] as const;
const METADATA = [3, 1] as const;

/**
 * How long the broker may wait for its replicas. It is longer than any usual request timeout, so that each
 * client's own timeout decides when it gives up.
 */
const REPLICATION_TIMEOUT_MS = 3_600_000;

/** The encoded limit on the number of bytes that a fetch returns. */
const MAX_FETCH_BYTES = encodeInt(1e9);

async function call(
  ask: Ask,
  to: Endpoint,
  [type, version]: readonly [number, number],
  request: readonly number[],
): Promise<Uint8Array> {
  const message = withLengthPrefix([
    ...encodeInt(type, 2),
    ...encodeInt(version, 2),
    ...encodeInt(0),
    ...encodeString('flatline'),
    ...request,
  ]);
  const isWhole = (answer: Uint8Array): boolean =>
    answer.length >= 4 && answer.length >= 4 + readIntAt(answer, 0);
  return ask(to, Uint8Array.from(message), isWhole);
}

/** Writes one record, and resolves when all in-sync replicas have it. */
async function produce(ask: Ask, to: Endpoint, value: string): Promise<void> {
  const noTransaction = encodeInt(-1, 2);
  const allReplicas = encodeInt(-1, 2);
  const timeout = encodeInt(REPLICATION_TIMEOUT_MS);
  const partition = [...encodeInt(1), ...encodeInt(0), ...withLengthPrefix(encodeBatch(value))];
  const options = [...noTransaction, ...allReplicas, ...timeout];
  const answer = await call(ask, to, PRODUCE, [
    ...options,
    ...encodeInt(1),
    ...encodeString(TOPIC),
    ...partition,
  ]);
  const problem = readIntAt(answer, findOffsetAfterTopic(answer) + 8, 2);
  if (problem !== 0) throw new Error(`error ${problem}`);
}

/**
 * Returns the offset just after the topic name in a response. The partition count and the data of the only
 * partition follow from there.
 */
function findOffsetAfterTopic(answer: Uint8Array): number {
  const topicOffset = latin1(answer).indexOf(TOPIC);
  if (topicOffset < 0) throw new Error('the topic does not exist');
  return topicOffset + TOPIC.length;
}

/** Encodes a record batch with a single record that has no key, timestamp, headers or producer id. */
function encodeBatch(value: string): number[] {
  const record = [
    0,
    0,
    0,
    smallVarint(-1),
    smallVarint(value.length),
    ...new TextEncoder().encode(value),
    smallVarint(0),
  ];
  const attributes = encodeInt(0, 6);
  const times = encodeInt(-1, 16);
  const producer = encodeInt(-1, 14);
  const content = [
    ...attributes,
    ...times,
    ...producer,
    ...encodeInt(1),
    smallVarint(record.length),
    ...record,
  ];
  const offset = encodeInt(0, 8);
  const epoch = encodeInt(-1);
  const format = 2;
  return [...offset, ...withLengthPrefix([...epoch, format, ...encodeInt(crc32c(content)), ...content])];
}

/** Encodes a number from -64 to 63 as a one-byte zigzag varint. */
function smallVarint(value: number): number {
  return value < 0 ? -2 * value - 1 : 2 * value;
}

/** Computes the CRC-32C checksum that Kafka requires. Node.js provides only plain CRC-32. */
function crc32c(bytes: readonly number[]): number {
  let rest = ~0;
  for (const byte of bytes) {
    rest ^= byte;
    for (let bit = 0; bit < 8; bit++) rest = (rest >>> 1) ^ (rest & 1 ? 0x82f63b78 : 0);
  }
  return ~rest;
}

function encodeString(value: string): number[] {
  return [...encodeInt(value.length, 2), ...new TextEncoder().encode(value)];
}

function latin1(bytes: Uint8Array): string {
  return new TextDecoder('latin1').decode(bytes);
}
