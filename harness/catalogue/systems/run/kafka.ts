import { int, intAt, sized } from './shared/big-endian.ts';
import type { Ask, Endpoint, RealSystem } from './shared/define.ts';

const CLIENTS = 9092;
const CONTROLLERS = 9093;
const TOPIC = 'flatline';

/** Each member is a broker and a controller. One of the controllers judges all brokers, and tells the others. */
export const kafka: RealSystem = {
  install: {
    program: 'kafka',
    version: '4.3.2',
    maven: ['org.apache.kafka:kafka_2.13:4.3.2', 'org.slf4j:slf4j-simple:1.7.36'],
    megabytes: 44,
  },
  members: 3,
  start: ({ number, address }, all) => [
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
          `controller.quorum.voters=${all.map((one) => `${one.number}@${one.address}:${CONTROLLERS}`).join(',')}`,
          'controller.listener.names=CONTROLLER',
          `listeners=PLAINTEXT://${address}:${CLIENTS},CONTROLLER://${address}:${CONTROLLERS}`,
          'log.dirs=data',
          'default.replication.factor=3',
          'min.insync.replicas=2',
          'broker.session.timeout.ms=9000',
          'broker.heartbeat.interval.ms=2000',
          '',
        ].join('\n'),
        // what `kafka-storage format` writes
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
  // if the controller that judges crashes, the next one gives all brokers a new session
  slower: 5000,
  // the partition that the client writes to
  leads: [/Leader flatline-0 with topic id .* starts at leader epoch/],
  client: {
    usual: { name: 'Kafka’s Java producer', patience: 30_000 },
    async find(all, ask) {
      const to = { address: all[0]!.address, port: CLIENTS };
      // this also creates the topic
      const answer = await call(ask, to, METADATA, [...int(1), ...text(TOPIC)]);
      const leader = intAt(answer, behindTopic(answer) + 11);
      const member = all.find(({ number }) => number === leader);
      if (!member) throw new Error('the partition has no leader');
      return { address: member.address, port: CLIENTS };
    },
    write: (number, to, ask) => produce(ask, to, `write ${number};`),
    async read(from, ask) {
      // a new leader shows what was confirmed before only when it has confirmed something itself
      await produce(ask, from, 'end');
      // as a consumer, without waiting, from the first record on
      const options = [...int(-1), ...int(0), ...int(0), ...MOST, 0];
      const partition = [...int(1), ...int(0), ...int(0, 8), ...MOST];
      const answer = await call(ask, from, FETCH, [...options, ...int(1), ...text(TOPIC), ...partition]);
      return Array.from(latin1(answer).matchAll(/write (\d+);/g), ([, number]) => Number(number));
    },
  },
};

/** Types of requests, with their oldest versions that Kafka 4 still knows. */
const PRODUCE = [0, 3] as const;
const FETCH = [1, 4] as const;
const METADATA = [3, 1] as const;

/** Bytes to read. */
const MOST = int(1e9);

async function call(
  ask: Ask,
  to: Endpoint,
  [type, version]: readonly [number, number],
  request: readonly number[],
): Promise<Uint8Array> {
  const message = sized([...int(type, 2), ...int(version, 2), ...int(0), ...text('flatline'), ...request]);
  const isWhole = (answer: Uint8Array): boolean =>
    answer.length >= 4 && answer.length >= 4 + intAt(answer, 0);
  return ask(to, Uint8Array.from(message), isWhole);
}

/** Resolves when all replicas in sync have the record. */
async function produce(ask: Ask, to: Endpoint, value: string): Promise<void> {
  const noTransaction = int(-1, 2);
  const allReplicas = int(-1, 2);
  const timeout = int(500);
  const partition = [...int(1), ...int(0), ...sized(batchOf(value))];
  const options = [...noTransaction, ...allReplicas, ...timeout];
  const answer = await call(ask, to, PRODUCE, [...options, ...int(1), ...text(TOPIC), ...partition]);
  const problem = intAt(answer, behindTopic(answer) + 8, 2);
  if (problem !== 0) throw new Error(`error ${problem}`);
}

/** Answers say of the topic how many partitions it has, and then what they know of the only one. */
function behindTopic(answer: Uint8Array): number {
  const found = latin1(answer).indexOf(TOPIC);
  if (found < 0) throw new Error('the topic does not exist');
  return found + TOPIC.length;
}

/** One record without a key, a time, headers, and a producer that would send it again. */
function batchOf(value: string): number[] {
  const record = [0, 0, 0, small(-1), small(value.length), ...new TextEncoder().encode(value), small(0)];
  const attributes = int(0, 6);
  const times = int(-1, 16);
  const producer = int(-1, 14);
  const content = [...attributes, ...times, ...producer, ...int(1), small(record.length), ...record];
  const offset = int(0, 8);
  const epoch = int(-1);
  const format = 2;
  return [...offset, ...sized([...epoch, format, ...int(crc32c(content)), ...content])];
}

/** A number from -64 to 63 in one byte. */
function small(value: number): number {
  return value < 0 ? -2 * value - 1 : 2 * value;
}

/** Node.js only has another checksum. */
function crc32c(bytes: readonly number[]): number {
  let rest = ~0;
  for (const byte of bytes) {
    rest ^= byte;
    for (let bit = 0; bit < 8; bit++) rest = (rest >>> 1) ^ (rest & 1 ? 0x82f63b78 : 0);
  }
  return ~rest;
}

function text(value: string): number[] {
  return [...int(value.length, 2), ...new TextEncoder().encode(value)];
}

function latin1(bytes: Uint8Array): string {
  return new TextDecoder('latin1').decode(bytes);
}
