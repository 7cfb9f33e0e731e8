import { describe, expect, test } from 'vitest';
import { systems } from '../index.ts';
import type { SettingValues } from '../model/define.ts';
import { readSystemSettings } from './read.ts';
import { applySettingChanges } from './write.ts';

const read = (name: string, text: string) => readSystemSettings(systems[name]!, text, { path: 'settings' });

/**
 * Each case is a text that is not a settings file, with the values to be read from it and the expected text
 * after a change.
 */
describe.each<
  [kind: string, system: string, text: string, values: SettingValues, change: SettingValues, changed: string]
>([
  [
    'PHP',
    'kafka',
    "<?php\n$config = [\n  'session.timeout.ms' => 45 * 1000, // long\n  'heartbeat.interval.ms' => '3000',\n];\n",
    { 'session.timeout.ms': 45_000, 'heartbeat.interval.ms': 3000 },
    { 'session.timeout.ms': 60_000 },
    "=> 60000, // long\n  'heartbeat.interval.ms' => '3000',\n",
  ],
  [
    'Python',
    'celery:redis',
    'app.conf.update(\n  prefetch=1,\n  broker_transport_options={"visibility_timeout": 2 * 60 * 60},  # 2h\n)\n',
    { visibility_timeout: 7_200_000 },
    { visibility_timeout: 10_800_000 },
    '{"visibility_timeout": 10800},  # 2h\n',
  ],
  [
    'Scala',
    'zookeeper',
    'val envs = Map( "ZOO_TICK_TIME" -> "2000"\n  , "ZOO_SYNC_LIMIT" -> "5"\n)\n',
    { tickTime: 2000, syncLimit: 5 },
    { syncLimit: 8 },
    '"ZOO_TICK_TIME" -> "2000"\n  , "ZOO_SYNC_LIMIT" -> "8"\n)\n',
  ],
  [
    'C#',
    'orleans',
    'silo.Configure<ClusterMembershipOptions>(o =>\n{\n  o.ProbeTimeout = TimeSpan.FromSeconds(10);\n  o.NumMissedProbesLimit = 3;\n});\n',
    { ProbeTimeout: 10_000, NumMissedProbesLimit: 3 },
    { ProbeTimeout: 5000, NumMissedProbesLimit: 4 },
    'o.ProbeTimeout = TimeSpan.FromSeconds(5);\n  o.NumMissedProbesLimit = 4;\n',
  ],
  [
    'Java',
    'ignite',
    'cfg.setClientFailureDetectionTimeout(30000);\ncfg.setFailureDetectionTimeout(20_000);\n',
    { failureDetectionTimeout: 20_000 },
    { failureDetectionTimeout: 15_000 },
    'cfg.setClientFailureDetectionTimeout(30000);\ncfg.setFailureDetectionTimeout(15000);\n',
  ],
  [
    'TypeScript',
    'bullmq',
    'return {\n  connection: this.connection,\n  lockDuration: 180_000,\n  stalledInterval: 30000,\n};\n',
    { lockDuration: 180_000, stalledInterval: 30_000 },
    { lockDuration: 60_000 },
    'lockDuration: 60000,\n  stalledInterval: 30000,\n',
  ],
  [
    'a list in Terraform',
    'airflow:schedulers',
    'definitions = jsonencode([\n  { name = "AIRFLOW__SCHEDULER__SCHEDULER_HEALTH_CHECK_THRESHOLD", value = "30" },\n])\n',
    { scheduler_health_check_threshold: 30_000 },
    { scheduler_health_check_threshold: 60_000 },
    '_THRESHOLD", value = "60" },\n',
  ],
  [
    'variables before a command',
    'ray',
    'env A=1 \\\n  RAY_health_check_timeout_ms=30000 \\\n  RAY_health_check_failure_threshold=10 \\\n  bash train.sh "$@"\n',
    { RAY_health_check_timeout_ms: 30_000, RAY_health_check_failure_threshold: 10 },
    { RAY_health_check_timeout_ms: 5000 },
    'RAY_health_check_timeout_ms=5000 \\\n',
  ],
  [
    'sed in a script',
    'kubernetes:node',
    'sed -i -e "s/kube_controller_node_monitor_grace_period: .*/kube_controller_node_monitor_grace_period: 60s/" main.yml\n',
    { 'node-monitor-grace-period': 60_000 },
    { 'node-monitor-grace-period': 50_000 },
    '_grace_period: 50s/" main.yml\n',
  ],
  [
    'commands of WildFly',
    'infinispan:13',
    '/subsystem=jgroups/stack=udp/protocol=FD_ALL:write-attribute(name=properties.interval, value=3000)\n/subsystem=jgroups/stack=udp/protocol=FD_ALL/property=timeout:add(value=9000)\n',
    { 'FD_ALL.interval': 3000, 'FD_ALL.timeout': 9000 },
    { 'FD_ALL.timeout': 15_000 },
    'property=timeout:add(value=15000)\n',
  ],
  [
    'Go',
    'kubernetes',
    'leaderelection.LeaderElectionConfig{\n  LeaseDuration:   30 * time.Second,\n  RenewDeadline:   20 * time.Second,\n  RetryPeriod:     time.Second,\n}\n',
    { 'lease-duration': 30_000, 'renew-deadline': 20_000, 'retry-period': 1000 },
    { 'lease-duration': 45_000 },
    'LeaseDuration:   45 * time.Second,\n',
  ],
  [
    'a flag in a variable',
    'kubernetes:node',
    'ENV MONITOR_PERIOD=--node-monitor-period=4s\nENV GRACE_PERIOD=--node-monitor-grace-period=60s\n',
    { 'node-monitor-period': 4000, 'node-monitor-grace-period': 60_000 },
    { 'node-monitor-grace-period': 50_000 },
    '--node-monitor-grace-period=50s\n',
  ],
])('%s', (_, system, text, values, change, changed) => {
  test('is read', () => {
    const found = read(system, text);
    expect(Object.fromEntries(found.set.map((name) => [name, found.values[name]]))).toEqual(values);
  });

  test('keeps all but the value', () => {
    const result = applySettingChanges(systems[system]!, text, change);
    expect(result.text).toContain(changed);
    expect(result.text.split('\n')).toHaveLength(text.split('\n').length);
    expect(read(system, result.text).values).toMatchObject({ ...values, ...change });
  });
});

test.each([
  ['spring.session.timeout=30m\n', {}],
  ['server.servlet.session.timeout=30m\n', {}],
  ['kafka.consumers.orders.session.timeout.ms=20000\n', { 'session.timeout.ms': 20_000 }],
  ['config.Consumer.Group.Session.Timeout = 20 * time.Second\n', { 'session.timeout.ms': 20_000 }],
])('%s', (text, values) => {
  const found = read('kafka', text);
  expect(Object.fromEntries(found.set.map((name) => [name, found.values[name]]))).toEqual(values);
});

test.each([
  ['numbered', ' 1)  1) "name"\n     2) "a"\n    23) "down-after-milliseconds"\n    24) "5000"\n'],
  ['plain', 'name\na\ndown-after-milliseconds\n5000\ninfo-refresh\n8129\n'],
])('reads the %s output of redis-cli', (_, text) => {
  expect(read('redis-sentinel', text).values).toEqual({ 'down-after-milliseconds': 5000 });
});

test.each([
  ['a constant', 'bullmq', '{\n  connection,\n  lockDuration: LOCK_MS,\n  stalledInterval: 60_000,\n}\n', 3],
  ['a variable', 'kafka', 'props.put(ConsumerConfig.SESSION_TIMEOUT_MS_CONFIG, timeout);\n', 1],
  ['a variable of a shell', 'cassandra', 'echo "phi_convict_threshold: $phi" >> "$file"\n', 1],
])('%s has a value that only the program knows', (_, system, text, line) => {
  expect(() => read(system, text)).toThrow(
    expect.objectContaining({ code: 'invalid-file', where: `settings:${line}` }),
  );
});

test.each([
  ['comments', '// session.timeout.ms = 3\na=b # session.timeout.ms=2\n'],
  ['sentences', 'log("see session.timeout.ms and its limits")\n'],
])('ignores %s', (_, text) => {
  expect(read('kafka', text).set).toEqual([]);
});

test.each([
  ["<?php return ['amqp' => ['host' => 'a', 'heartbeat' => 50]];\n"],
  ["<?php\nreturn array(\n  'rabbitmq' => array(\n    'heartbeat' => 50,\n  ),\n);\n"],
])('an array of PHP: %j', (text) => {
  expect(readSystemSettings(systems['rabbitmq']!, text, { path: 'a.php' }).values).toEqual({
    heartbeat: 50_000,
  });
});

test.each([
  ["<?php return [\n  'host' => 'a', 'heartbeat' => 50,\n];\n", '2'],
  ["const options = { host: 'a', heartbeat: 50 };\n", '1'],
  ['BROKER = {"host": "a", "heartbeat": 50}\n', '1'],
])('a single word in a program that names no system is a question: %j', (text, choice) => {
  const read = (source?: { choice: string }) =>
    readSystemSettings(systems['rabbitmq']!, text, { path: 'a', ...source });
  expect(read).toThrow('heartbeat may belong to something other than RabbitMQ clients (AMQP)');
  expect(read({ choice }).values).toEqual({ heartbeat: 50_000 });
});

test('a value of PHP that comes from the environment is a question', () => {
  const text = "<?php return ['amqp' => ['heartbeat' => env('BEAT', 50)]];\n";
  expect(() => readSystemSettings(systems['rabbitmq']!, text, { path: 'a.php' })).toThrow(
    '50 applies only if BEAT is unset',
  );
});
