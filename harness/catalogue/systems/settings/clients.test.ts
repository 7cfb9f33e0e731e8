import { expect, test } from 'vitest';
import { systems } from '../index.ts';
import type { SettingValues } from '../model/define.ts';
import { predictFigures } from '../model/figures.ts';
import { applyLibraryDefaults } from './libraries.ts';
import { readSystemSettings } from './read.ts';

const SESSION = 'session.timeout.ms';
const MAX_POLL = 'max.poll.interval.ms';

function read(system: string, text: string, given?: SettingValues) {
  return readSystemSettings(systems[system]!, text, { path: 'a', given });
}

function refusalAt(line: number, words: string) {
  return expect.objectContaining({ where: `a:${line}`, message: expect.stringContaining(words) });
}

const KAFKAJS = "import { Kafka } from 'kafkajs';\nconst consumer = kafka.consumer({ groupId: 'a' });\n";

test.each<[library: string, session: number, maxPoll: number | undefined, text: string]>([
  ['KafkaJS', 30_000, undefined, KAFKAJS],
  ['Sarama', 10_000, undefined, 'config := sarama.NewConfig()\n'],
  ['librdkafka', 45_000, 300_000, "from confluent_kafka import Consumer\nc = Consumer({'group.id': 'a'})\n"],
  ['Confluent for JavaScript', 30_000, 300_000, "kafka.consumer({ kafkaJS: { groupId: 'a' } });\n"],
  ['aiokafka', 10_000, 300_000, 'c = AIOKafkaConsumer("a", group_id="a")\n'],
  ['the Java client', 45_000, 300_000, 'group.id=a\nbootstrap.servers=confluent-kafka:9092\n'],
])('the defaults of %s', (_, session, maxPoll, text) => {
  const { values } = read('kafka', text);
  expect([values[SESSION], values[MAX_POLL]]).toEqual([session, maxPoll]);
  const { besides } = applyLibraryDefaults(systems['kafka']!, text);
  expect(String(besides).includes(MAX_POLL)).toBe(maxPoll !== undefined);
});

test('a setting that KafkaJS lacks is refused in its file, and still accepted from the command line', () => {
  const text = KAFKAJS.replace("groupId: 'a'", 'maxPollIntervalMs: 600000');
  expect(() => read('kafka', text)).toThrow(refusalAt(2, 'KafkaJS'));
  expect(read('kafka', KAFKAJS, { [MAX_POLL]: 600_000 }).values[SESSION]).toBe(30_000);
});

test('only librdkafka refuses a session that is longer than max.poll.interval.ms', () => {
  const python = (session: number) =>
    `from confluent_kafka import Consumer\nConsumer({'${SESSION}': ${session}})\n`;
  expect(() => read('kafka', python(300_001))).toThrow(refusalAt(2, MAX_POLL));
  expect(read('kafka', python(300_000)).values[SESSION]).toBe(300_000);
  expect(read('kafka', `${SESSION}=300001\n`).values[SESSION]).toBe(300_001);
});

test.each([
  ['a module', "import { io } from 'socket.io-client';\nio(address, { pingTimeout: 1000 * 60 });\n"],
  ['a page', "// chat\nconst socket = io('https://a.example', { pingTimeout: 60000 });\n"],
  ['Python', 'import socketio\nsio = socketio.Client(ping_timeout=60)\n'],
  [
    'a test with its server',
    "import { Server } from 'socket.io';\nconst c = Client(url, { pingTimeout: 60000 });\n",
  ],
])('a Socket.IO client cannot set its timeout: %s', (_, text) => {
  expect(() => read('socket-io', text)).toThrow(refusalAt(2, 'server'));
});

test('a Socket.IO server can, also beside a client', () => {
  const text =
    "const io = require('socket.io')(3000, { pingTimeout: 60000 });\nrequire('socket.io-client');\n";
  expect(read('socket-io', text).values['pingTimeout']).toBe(60_000);
});

test.each<[text: string, interval: number, pings: number]>([
  ['ping_interval: "10s"\nping_max: 3\ncluster {\n  name: c\n}\n', 10_000, 3],
  ['ping_interval: 10\ncluster {\n  name: c\n}\n', 10_000, 2],
  ['ping_interval: "2m"\ncluster {\n  name: c\n}\n', 30_000, 2],
  ['ping_interval: "10s"\nping_max: 3\ncluster {\n  ping_interval: "20s"\n  ping_max: 5\n}\n', 20_000, 5],
  ['ping_max: 3\ngateway {\n  ping_max: 5\n}\nleafnodes {\n  ping_max: 7\n}\n', 30_000, 3],
  ['ping_interval: "10s"\nwebsocket {\n  ping_interval: "5s"\n}\n', 10_000, 2],
])('NATS routes fall back on the global values: %j', (text, interval, pings) => {
  const { values } = read('nats:route', text);
  expect(systems['nats:route']!.model(values)).toMatchObject({ interval, with: { misses: pings } });
});

test('a NATS client, unlike its server, never postpones its pings', () => {
  const client = applyLibraryDefaults(systems['nats']!, 'connect({ maxPingOut: 2 })');
  expect(predictFigures(client).worstDetection).toBe(360_000);
  expect(client.conditions).toBeUndefined();
  expect(predictFigures(systems['nats']!).worstDetection).toBe(480_000);
});

test.each(['0', 'None'])('Celery has no heartbeats with broker_heartbeat = %s', (value) => {
  const text = `broker_url = 'amqp://a'\nbroker_heartbeat = ${value}\n`;
  expect(() => read('celery', text)).toThrow(refusalAt(2, 'heartbeats are disabled'));
});

test('the heartbeat of Celery counts if RabbitMQ has none', () => {
  const { values, notes } = read('celery', 'broker_heartbeat = 90\nheartbeat = 0\n');
  expect(systems['celery']!.model(values).with['period']).toBe(90_000);
  expect(notes).toEqual([]);
});

test('a comment that mentions another client changes nothing', () => {
  expect(read('kafka', '# as in our sarama service\ngroup.id=a\n').values[SESSION]).toBe(45_000);
});
