import { expect, test } from 'vitest';
import { systems } from '../index.ts';
import type { SettingValues } from '../model/define.ts';
import { readSystemSettings } from './read.ts';
import { applySettingChanges } from './write.ts';

/** Each case uses a client library that has its own names or units for the system's settings. */
test.each<[library: string, system: string, text: string, values: SettingValues]>([
  ['pika', 'rabbitmq', 'c = pika.ConnectionParameters(host="a", heartbeat=600)\n', { heartbeat: 600_000 }],
  ['amqplib', 'rabbitmq', "await amqp.connect('amqp://a:5672?heartbeat=20');\n", { heartbeat: 20_000 }],
  ['kombu', 'rabbitmq', 'url = "pyamqp://guest@a?heartbeat=5"\n', { heartbeat: 5000 }],
  [
    'amqp091-go',
    'rabbitmq',
    'amqp.DialConfig(url, amqp.Config{Heartbeat: 20 * time.Second})\n',
    { heartbeat: 20_000 },
  ],
  [
    'the client for .NET',
    'rabbitmq',
    'var f = new ConnectionFactory { HostName = "a", RequestedHeartbeat = TimeSpan.FromSeconds(20) };\n',
    { heartbeat: 20_000 },
  ],
  ['the client for Java', 'rabbitmq', 'factory.setRequestedHeartbeat(30);\n', { heartbeat: 30_000 }],
  ['Spring', 'rabbitmq', 'spring:\n  rabbitmq:\n    requested-heartbeat: 30s\n', { heartbeat: 30_000 }],
  [
    'NestJS',
    'rabbitmq',
    '{ transport: Transport.RMQ, options: { socketOptions: { heartbeatIntervalInSeconds: 20 } } };\n',
    { heartbeat: 20_000 },
  ],
  [
    'CAS',
    'hazelcast',
    'cas.ticket.registry.hazelcast.cluster.core.max-no-heartbeat-seconds=15\n',
    { 'hazelcast.max.no.heartbeat.seconds': 15_000 },
  ],
  [
    'Hazelcast with its constant',
    'hazelcast',
    'config.setProperty(ClusterProperty.MAX_NO_HEARTBEAT_SECONDS.getName(), "10");\n',
    { 'hazelcast.max.no.heartbeat.seconds': 10_000 },
  ],
  [
    'kafkajs',
    'kafka',
    'kafka.consumer({ groupId: "a", sessionTimeout: 60000, heartbeatInterval: 20000 });\n',
    { 'session.timeout.ms': 60_000, 'heartbeat.interval.ms': 20_000 },
  ],
  [
    'Socket.IO for Python',
    'socket-io',
    'sio = socketio.Server(ping_interval=25, ping_timeout=60)\n',
    { pingInterval: 25_000, pingTimeout: 60_000 },
  ],
  [
    'nats.py',
    'nats',
    'await nats.connect(ping_interval=20, max_outstanding_pings=5)\n',
    { ping_interval: 20_000, ping_max: 5 },
  ],
  [
    'nats.js',
    'nats',
    'await connect({ pingInterval: 20000, maxPingOut: 5 });\n',
    { ping_interval: 20_000, ping_max: 5 },
  ],
  [
    'kube-vip',
    'kubernetes',
    'env:\n  - name: vip_leaseduration\n    value: "5"\n  - name: vip_renewdeadline\n    value: "3"\n  - name: vip_retryperiod\n    value: "1"\n',
    { 'lease-duration': 5000, 'renew-deadline': 3000, 'retry-period': 1000 },
  ],
  [
    'gRPC for Python',
    'grpc',
    'options = [\n    ("grpc.keepalive_time_ms", 10000),\n    ("grpc.keepalive_timeout_ms", 5000),\n]\n',
    { Time: 10_000, Timeout: 5000 },
  ],
])('%s', (_, name, text, values) => {
  const read = readSystemSettings(systems[name]!, text, { path: 'a' });
  expect(read.values).toMatchObject(values);
  expect(read.set).toEqual(Object.keys(systems[name]!.settings).filter((setting) => setting in values));
  const [setting, value] = Object.entries(values)[0]!;
  const changed = applySettingChanges(systems[name]!, text, { [setting]: 2 * value }, { path: 'a' });
  expect(changed.missing).toEqual([]);
  expect(readSystemSettings(systems[name]!, changed.text, { path: 'a', given: {} }).values[setting]).toBe(
    2 * value,
  );
});

test('a client’s heartbeat that the broker may shorten is a question', () => {
  const text = "amqp.connect('amqp://a?heartbeat=600');\n";
  const read = (given?: SettingValues) =>
    readSystemSettings(systems['rabbitmq']!, text, { path: 'a', given });
  expect(read).toThrow(expect.objectContaining({ code: 'invalid-file' }));
  expect(read({ heartbeat: 60_000 }).values).toEqual({ heartbeat: 60_000 });
});

test.each<[library: string, system: string, text: string, values: SettingValues]>([
  ['amqp091-go', 'rabbitmq', 'import amqp "github.com/rabbitmq/amqp091-go"\n', { heartbeat: 10_000 }],
  ['CAS', 'hazelcast', 'cas.server.name=a\n', { 'hazelcast.max.no.heartbeat.seconds': 300_000 }],
])('%s has defaults of its own', (_, name, text, values) => {
  const read = readSystemSettings(systems[name]!, text, { path: 'a' });
  expect(read.values).toMatchObject(values);
  expect(read).toMatchObject({ set: [], lines: {} });
  expect(read.notes[0]).toContain(Object.keys(values)[0]);
});

test.each([
  ['ClientParameters', 1],
  ['ServerParameters', 0],
])('%s of gRPC: what the other side does', (type, notes) => {
  const text = `keepalive.${type}{\n\tTime: 10 * time.Second,\n}\n`;
  expect(readSystemSettings(systems['grpc']!, text, { path: 'a' }).notes).toHaveLength(notes);
});
