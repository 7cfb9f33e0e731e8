import { expect, test } from 'vitest';
import { detectSystemsInText } from './systems-in.ts';

const MANIFEST = `kind: Deployment
spec:
  template:
    spec:
      containers:
        - name: manager
          args: [--leader-elect, --leader-elect-lease-duration=30s]
          livenessProbe:
            httpGet: { path: /, port: 80 }
          env:
            - name: KAFKA_SESSION_TIMEOUT_MS
              value: "10000"
            - { name: AMQP_URL, value: "amqp://mq?heartbeat=20" }
`;

test('finds every system of a manifest, also one with defaults', () => {
  expect(detectSystemsInText(MANIFEST, 'a.yaml')).toEqual([
    ['kafka'],
    ['kubernetes'],
    ['kubernetes:liveness'],
    ['rabbitmq'],
  ]);
});

test.each([
  ['etcd.yaml', 'heartbeat-interval: 100\nelection-timeout: 1000\n', [['etcd']]],
  ['a.conf', 'ping_interval: 20\nping_max: 3\n', [['nats']]],
  ['a.ts', 'new Server(app, { pingInterval: 3000, pingTimeout: 7000 });\n', [['socket-io']]],
  ['a.yml', 'cluster.fault_detection.follower_check.timeout: 5s\n', [['elasticsearch', 'opensearch']]],
  ['opensearch.yml', 'cluster.fault_detection.follower_check.timeout: 5s\n', [['opensearch']]],
  ['a.js', "new Queue('a', { settings: { lockDuration: 30000 } });\n", [['bullmq:bull']]],
  ['nginx.conf', 'server {\n  keepalive_timeout 60;\n  proxy_read_timeout 5s;\n}\n', []],
  ['package.json', '{ "name": "a", "dependencies": { "kafkajs": "2" } }\n', []],
])('%s', (path, text, systems) => {
  expect(detectSystemsInText(text, path)).toEqual(systems);
});
