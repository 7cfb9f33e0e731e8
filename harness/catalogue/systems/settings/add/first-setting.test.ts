import { describe, expect, test } from 'vitest';
import { systems } from '../../index.ts';
import type { SettingValues } from '../../model/define.ts';
import { applySettingChanges } from '../write.ts';

const change = (name: string, text: string, changes: SettingValues, choice?: string) =>
  applySettingChanges(systems[name]!, text, changes, { path: 'settings', choice });

const SPRING = 'spring:\n  kafka:\n    consumer:\n      group-id: billing\nserver:\n  port: 8080\n';
const FLAGS = (name: string) =>
  `containers:\n  - name: ${name}\n    args:\n      - --leader-elect\n      - --port=8081\n`;

/** An edit must never produce a file that the program rejects, or a line that it ignores. */
describe('a first setting', () => {
  test.each<
    [
      where: string,
      system: string,
      text: string,
      changes: SettingValues,
      choice: string | undefined,
      added: string,
    ]
  >([
    [
      'is below the properties of Spring in YAML',
      'kafka',
      SPRING,
      { 'session.timeout.ms': 90_000 },
      undefined,
      'consumer:\n      properties:\n        session.timeout.ms: 90000\n      group-id',
    ],
    [
      'is no name that Spring does not have',
      'kafka',
      'spring:\n  kafka:\n    consumer:\n      heartbeat-interval: 5s\n',
      { 'session.timeout.ms': 90_000 },
      undefined,
      'consumer:\n      properties:\n        session.timeout.ms: 90000\n      heartbeat-interval: 5s\n',
    ],
    [
      'has its whole name in the properties of Spring',
      'kafka',
      'spring.kafka.consumer.group-id=billing\nserver.port=8080\n',
      { 'session.timeout.ms': 90_000 },
      undefined,
      'server.port=8080\nspring.kafka.consumer.properties.session.timeout.ms=90000\n',
    ],
    [
      'is a flag of a program that has it',
      'kubernetes',
      FLAGS('kube-scheduler'),
      { 'lease-duration': 45_000 },
      undefined,
      '- --leader-elect\n      - --leader-elect-lease-duration=45s\n',
    ],
    [
      'is for the master that was chosen',
      'redis-sentinel',
      'sentinel monitor a h 1 2\nsentinel down-after-milliseconds a 5000\nsentinel monitor b h 2 2\n',
      { 'down-after-milliseconds': 9000 },
      'b',
      'sentinel monitor b h 2 2\nsentinel down-after-milliseconds b 9000\n',
    ],
    [
      'of a call comes with a comma',
      'bullmq',
      "new Worker('a', f, {\n  maxStalledCount: 3\n});\n",
      { lockDuration: 60_000 },
      undefined,
      '{\n  lockDuration: 60000,\n  maxStalledCount: 3\n}',
    ],
  ])('%s', (_, system, text, changes, choice, added) => {
    const result = change(system, text, changes, choice);
    expect(result.text).toContain(added);
    expect(result.notes).toEqual([]);
  });

  test.each<[place: string, system: string, text: string, says: string]>([
    [
      'the options of a call',
      'bullmq',
      "const w = new Worker('a', f, {\n  connection,\n});\n",
      'new Worker()',
    ],
    [
      'a program that calls others',
      'kafka',
      "const k = new Kafka({\n  brokers: ['a'],\n});\n",
      'no safe place',
    ],
    [
      'the flags of a program that may lack it',
      'kubernetes',
      FLAGS('manager'),
      '--leader-elect-lease-duration=',
    ],
    ['YAML that the system does not read', 'kafka', 'replicas: 2\nimage: a\n', 'no safe place'],
    ['a Spring file of other things', 'zookeeper', 'spring:\n  application:\n    name: a\n', 'no safe place'],
    [
      'a Dockerfile',
      'redis-sentinel',
      'FROM redis:7\nCMD ["redis-sentinel", "/etc/sentinel.conf"]\n',
      'no safe place',
    ],
    ['a script', 'redis-sentinel', '#!/bin/sh\nredis-server --port 6379\n', 'no safe place'],
    ['commands without a first line', 'redis', 'docker run redis redis-server\n', 'no safe place'],
    ['Compose', 'hazelcast', 'services:\n  cache:\n    image: hazelcast\n', 'no safe place'],
    ['Terraform', 'redis-sentinel', 'resource "aws_instance" "redis" {\n  count = 3\n}\n', 'no safe place'],
    [
      'Terraform with the syntax of HCL',
      'consul',
      'provider "consul" {\n  address = "a"\n}\n',
      'no safe place',
    ],
    [
      'a unit of systemd',
      'kafka',
      '[Service]\nExecStart=/opt/kafka/start.sh\nRestart=always\n',
      'no safe place',
    ],
    ['variables of an environment', 'kafka', 'KAFKA_HEAP_OPTS=-Xmx4g\nLOG_LEVEL=info\n', 'no safe place'],
    [
      'another section of my.cnf',
      'galera',
      '[mysqld]\nwsrep_provider_options="gcache.size=1G"\n[client]\nport=3306\n',
      'no safe place',
    ],
    [
      'a program with a block of HOCON',
      'akka',
      'object Main extends App {\n  val c = ConfigFactory.parseString("akka { loglevel = INFO }")\n}\n',
      'no safe place',
    ],
    [
      'variables of Ansible',
      'hazelcast',
      'hazelcast_port: 5701\nhazelcast_cluster_name: a\n',
      'no safe place',
    ],
    [
      'values of Helm',
      'hazelcast',
      'hazelcast:\n  enabled: true\n  yaml:\n    hazelcast:\n      network: {}\n',
      'no safe place',
    ],
    ['JSON of another program', 'etcd', '{ "name": "a", "version": "1.0.0" }\n', 'no safe place'],
    ['the server of nginx', 'nomad', 'server {\n  listen 80;\n}\n', 'no safe place'],
    ['a pod of another program', 'etcd', FLAGS('kube-apiserver'), 'no safe place'],
    ['a file of Akka', 'pekko', 'akka.loglevel = INFO\n', 'no safe place'],
    ['a Spring file without Kafka', 'kafka', 'spring.application.name=a\n', 'no safe place'],
    ['properties of another program', 'hazelcast', 'cas.server.name=https://a\n', 'no safe place'],
    [
      'one of two masters',
      'redis-sentinel',
      'sentinel monitor a h 1 2\nsentinel monitor b h 2 2\n',
      'no safe place',
    ],
  ])('is never put into %s', (_, name, text, says) => {
    const [setting] = Object.keys(systems[name]!.settings) as [string];
    const result = change(name, text, { [setting]: 60_000 });
    expect(result).toEqual({ text, replaced: [], missing: [], notes: [expect.stringContaining(says)] });
  });
});
