import { describe, expect, test } from 'vitest';
import { systems } from '../index.ts';
import type { SettingValues } from '../model/define.ts';
import { readSystemSettings } from './read.ts';
import { applySettingChanges } from './write.ts';

const read = (name: string, text: string, choice?: string) =>
  readSystemSettings(systems[name]!, text, { path: 'settings', choice });
const change = (name: string, text: string, changes: SettingValues, choice?: string) =>
  applySettingChanges(systems[name]!, text, changes, { path: 'settings', choice });

const HOCON = `include "common.conf"
akka.cluster {
  failure-detector.threshold = 9.0
  failure-detector { # ours
    acceptable-heartbeat-pause = 4 s // since May
    heartbeat-interval = \${?BEAT}
  }
}
`;

describe.each<
  [
    format: string,
    system: string,
    text: string,
    values: SettingValues,
    changes: SettingValues,
    changed: string,
  ]
>([
  [
    'HOCON with comments and a reference',
    'akka',
    HOCON,
    { threshold: 9, 'acceptable-heartbeat-pause': 4000, 'heartbeat-interval': 1000 },
    { 'acceptable-heartbeat-pause': 6000 },
    HOCON.replace('4 s', '6 s'),
  ],
  [
    'HCL',
    'consul:wan',
    'server = true\n\ngossip_wan { # slow\n  probe_interval = "5s"\n}\n',
    { probe_interval: 5000, suspicion_mult: 6 },
    { probe_interval: 3000 },
    'server = true\n\ngossip_wan { # slow\n  probe_interval = "3s"\n}\n',
  ],
  [
    'JSON',
    'consul',
    '{ "server": true, "gossip_lan": { "suspicion_mult": 4 } }',
    { suspicion_mult: 4 },
    { suspicion_mult: 8 },
    '{ "server": true, "gossip_lan": { "suspicion_mult": 8 } }',
  ],
  [
    'YAML with an anchor and quotes',
    'patroni',
    'wait: &wait 12\nbootstrap:\n  dcs:\n    loop_wait: *wait\n    ttl: "40" # long\n',
    { loop_wait: 12_000, ttl: 40_000 },
    { ttl: 60_000 },
    'wait: &wait 12\nbootstrap:\n  dcs:\n    loop_wait: *wait\n    ttl: "60" # long\n',
  ],
  [
    'several YAML documents',
    'cassandra',
    'cluster_name: a\n---\nphi_convict_threshold: 10\n',
    { phi_convict_threshold: 10 },
    { phi_convict_threshold: 12 },
    'cluster_name: a\n---\nphi_convict_threshold: 12\n',
  ],
  [
    'YAML with dots in keys',
    'hazelcast',
    'hazelcast:\n  properties:\n    hazelcast.max.no.heartbeat.seconds: 30\n',
    { 'hazelcast.max.no.heartbeat.seconds': 30_000 },
    { 'hazelcast.max.no.heartbeat.seconds': 15_000 },
    'hazelcast:\n  properties:\n    hazelcast.max.no.heartbeat.seconds: 15\n',
  ],
  [
    'YAML that nests some keys and joins others',
    'elasticsearch',
    'cluster.fault_detection:\n  follower_check.timeout: 5s\n',
    { 'cluster.fault_detection.follower_check.timeout': 5000 },
    { 'cluster.fault_detection.follower_check.timeout': 15_000 },
    'cluster.fault_detection:\n  follower_check.timeout: 15s\n',
  ],
  [
    'properties, where the last line wins',
    'kafka',
    '#session.timeout.ms=1\nsession.timeout.ms = 10000\nsession.timeout.ms = 30000\n',
    { 'session.timeout.ms': 30_000, 'heartbeat.interval.ms': 3000 },
    { 'session.timeout.ms': 45_000 },
    '#session.timeout.ms=1\nsession.timeout.ms = 10000\nsession.timeout.ms = 45000\n',
  ],
  [
    'properties with spaces and units',
    'spark',
    'spark.master            yarn\nspark.network.timeout   800s\n',
    { 'spark.network.timeout': 800_000 },
    { 'spark.network.timeout': 600_000 },
    'spark.master            yarn\nspark.network.timeout   600s\n',
  ],
  [
    'flags',
    'kubernetes',
    'args:\n  - "--leader-elect-lease-duration=30s"\n  - --leader-elect-renew-deadline\n  - 20s\n',
    { 'lease-duration': 30_000, 'renew-deadline': 20_000, 'retry-period': 2000 },
    { 'lease-duration': 60_000, 'renew-deadline': 40_000 },
    'args:\n  - "--leader-elect-lease-duration=60s"\n  - --leader-elect-renew-deadline\n  - 40s\n',
  ],
  [
    'sentinel.conf, where the last line of a master wins',
    'redis-sentinel',
    'sentinel down-after-milliseconds a 5000\nsentinel down-after-milliseconds a 6000\n',
    { 'down-after-milliseconds': 6000 },
    { 'down-after-milliseconds': 8000 },
    'sentinel down-after-milliseconds a 5000\nsentinel down-after-milliseconds a 8000\n',
  ],
  [
    'HOCON with references to other values',
    'akka',
    `n = 5\nakka.cluster.failure-detector {\n  threshold = \${?T}\n  threshold = 7\n  acceptable-heartbeat-pause = 3s\n  acceptable-heartbeat-pause = \${n}s\n}\n`,
    { threshold: 7, 'acceptable-heartbeat-pause': 5000 },
    { 'acceptable-heartbeat-pause': 8000 },
    `n = 5\nakka.cluster.failure-detector {\n  threshold = \${?T}\n  threshold = 7\n  acceptable-heartbeat-pause = 3s\n  acceptable-heartbeat-pause = 8s\n}\n`,
  ],
  [
    'HOCON with braces in texts and lists',
    'akka',
    'a = ["}", { b = "]" }]\nc = """ } {\n " """\nakka.cluster.failure-detector.threshold = """9"""\n# end',
    { threshold: 9 },
    { threshold: 8 },
    'a = ["}", { b = "]" }]\nc = """ } {\n " """\nakka.cluster.failure-detector.threshold = """8"""\n# end',
  ],
  [
    'HCL with a text of several lines',
    'consul',
    'a = <<EOF\n} gossip_lan { suspicion_mult = 9\nEOF\ngossip_lan { suspicion_mult = 5 }\n',
    { suspicion_mult: 5 },
    { suspicion_mult: 8 },
    'a = <<EOF\n} gossip_lan { suspicion_mult = 9\nEOF\ngossip_lan { suspicion_mult = 8 }\n',
  ],
  [
    'YAML with a key twice',
    'patroni',
    'ttl: 30\nttl: 45\n',
    { ttl: 45_000 },
    { ttl: 60_000 },
    'ttl: 30\nttl: 60\n',
  ],
  [
    'a manifest that starts etcd',
    'etcd',
    'kind: Pod\nspec:\n  containers:\n    - command:\n        - etcd\n        - --election-timeout=5000\n',
    { 'election-timeout': 5000 },
    { 'election-timeout': 2000 },
    'kind: Pod\nspec:\n  containers:\n    - command:\n        - etcd\n        - --election-timeout=2000\n',
  ],
  [
    'an exponent, which is no unit',
    'redis:cluster',
    'cluster-node-timeout 2e4\n',
    { 'cluster-node-timeout': 20_000 },
    { 'cluster-node-timeout': 30_000 },
    'cluster-node-timeout 30000\n',
  ],
  [
    'a byte order mark and line ends of Windows',
    'redis:cluster',
    '\uFEFFcluster-node-timeout 5000\r\nport 6379\r\n',
    { 'cluster-node-timeout': 5000 },
    { 'cluster-node-timeout': 2000 },
    '\uFEFFcluster-node-timeout 2000\r\nport 6379\r\n',
  ],
])('%s', (_, system, text, values, changes, changed) => {
  test('is read, with defaults for what is missing', () => {
    expect(read(system, text).values).toMatchObject(values);
  });

  test('changes only the values', () => {
    const result = change(system, text, changes);
    expect(result.text).toBe(changed);
    expect(result.missing).toEqual([]);
    expect(result.replaced).toHaveLength(Object.keys(changes).length);
  });
});

describe('settings that are missing', () => {
  test.each<[where: string, system: string, text: string, changes: SettingValues, changed: string]>([
    [
      'come with the flag that others are the value of',
      'spark',
      'spark-submit \\\n  --conf spark.network.timeout=120s \\\n  job.py\n',
      { 'spark.network.timeoutInterval': 30_000 },
      'spark-submit \\\n  --conf spark.network.timeout=120s \\\n  --conf spark.network.timeoutInterval=30s \\\n  job.py\n',
    ],
    [
      'go into a property of their own',
      'hadoop',
      '<configuration>\n  <property><name>dfs.heartbeat.interval</name><value>3</value></property>\n</configuration>\n',
      { 'dfs.namenode.heartbeat.recheck-interval': 60_000 },
      '<configuration>\n  <property><name>dfs.heartbeat.interval</name><value>3</value></property>\n  <property><name>dfs.namenode.heartbeat.recheck-interval</name><value>60000</value></property>\n</configuration>\n',
    ],
    [
      'share the block that exists',
      'patroni',
      'bootstrap:\n  dcs:\n    maximum_lag_on_failover: 1048576\nname: a\n',
      { ttl: 40_000, loop_wait: 5000 },
      'bootstrap:\n  dcs:\n    ttl: 40\n    loop_wait: 5\n    maximum_lag_on_failover: 1048576\nname: a\n',
    ],
    [
      'share a new block',
      'consul',
      'server = true\n',
      { suspicion_mult: 6, probe_interval: 2000 },
      'server = true\ngossip_lan {\n  suspicion_mult = 6\n  probe_interval = "2s"\n}\n',
    ],
    [
      'go where the file has the others',
      'patroni',
      'loop_wait: 10\npostgresql: {}\n',
      { ttl: 40_000 },
      'loop_wait: 10\nttl: 40\npostgresql: {}\n',
    ],
    [
      'go into a block of one line',
      'patroni',
      'bootstrap:\n  dcs: { loop_wait: 10 } # ours\n',
      { ttl: 40_000 },
      'bootstrap:\n  dcs: { ttl: 40, loop_wait: 10 } # ours\n',
    ],
    [
      'go into JSON',
      'consul',
      '{\n  "gossip_lan": {}\n}\n',
      { suspicion_mult: 6 },
      '{\n  "gossip_lan": { "suspicion_mult": 6 }\n}\n',
    ],
    [
      'go into JSON for a system that reads HOCON',
      'akka',
      '{\n  "akka": {\n    "loglevel": "INFO"\n  }\n}\n',
      { 'acceptable-heartbeat-pause': 8000 },
      '{\n  "akka": {\n    "cluster": { "failure-detector": { "acceptable-heartbeat-pause": "8s" } },\n    "loglevel": "INFO"\n  }\n}\n',
    ],
    [
      'go into JSON for a system that reads YAML',
      'etcd',
      '{ "data-dir": "a" }\n',
      { 'election-timeout': 2000 },
      '{ "election-timeout": 2000, "data-dir": "a" }\n',
    ],
    [
      'go into JSON inside of a text',
      'consul',
      'services:\n  c:\n    environment:\n      CONSUL_LOCAL_CONFIG: "{\\"gossip_lan\\": {\\"suspicion_mult\\": 5}}"\n',
      { probe_interval: 2000 },
      'services:\n  c:\n    environment:\n      CONSUL_LOCAL_CONFIG: "{\\"gossip_lan\\": {\\"probe_interval\\": \\"2s\\", \\"suspicion_mult\\": 5}}"\n',
    ],
    [
      'go above the last line of a list with commas',
      'consul',
      '{\n  "gossip_lan": {\n    "suspicion_mult": 5\n  }\n}\n',
      { probe_interval: 2000 },
      '{\n  "gossip_lan": {\n    "probe_interval": "2s",\n    "suspicion_mult": 5\n  }\n}\n',
    ],
    [
      'go into a block of one line with a comma',
      'akka',
      'akka.cluster.failure-detector { threshold = 8 }',
      { 'acceptable-heartbeat-pause': 8000 },
      'akka.cluster.failure-detector { acceptable-heartbeat-pause = 8s, threshold = 8 }',
    ],
    [
      'go into an empty block without a comma',
      'akka',
      'akka.cluster.failure-detector {}',
      { threshold: 9 },
      'akka.cluster.failure-detector { threshold = 9 }',
    ],
    [
      'go beside the reference of a block',
      'akka',
      `ours { threshold = 9 }\nakka.cluster {\n  failure-detector = \${ours}\n}\n`,
      { threshold: 10 },
      `ours { threshold = 9 }\nakka.cluster {\n  failure-detector = \${ours} { threshold = 10 }\n}\n`,
    ],
    [
      'go into the block behind a reference',
      'akka',
      `ours { min-std-deviation = 1s }\nakka.cluster.failure-detector = \${ours} { threshold = 9 }\n`,
      { 'acceptable-heartbeat-pause': 8000 },
      `ours { min-std-deviation = 1s }\nakka.cluster.failure-detector = \${ours} { acceptable-heartbeat-pause = 8s, threshold = 9 }\n`,
    ],
    [
      'go into the map that merges another',
      'patroni',
      'ours: &ours\n  ttl: 40\nbootstrap:\n  dcs:\n    <<: *ours\n',
      { ttl: 60_000 },
      'ours: &ours\n  ttl: 40\nbootstrap:\n  dcs:\n    ttl: 60\n    <<: *ours\n',
    ],
    [
      'go beside the alias of a map',
      'patroni',
      'ours: &ours\n  ttl: 40\nbootstrap:\n  dcs: *ours\n',
      { ttl: 60_000 },
      'ours: &ours\n  ttl: 40\nbootstrap:\n  dcs: { <<: *ours, ttl: 60 }\n',
    ],
    [
      'go where the key has no value',
      'cassandra',
      'phi_convict_threshold: # default\n',
      { phi_convict_threshold: 10 },
      'phi_convict_threshold: 10 # default\n',
    ],
    [
      'go into the command of a unit file',
      'kubernetes',
      'ExecStart=/usr/bin/kube-scheduler --leader-elect-lease-duration=30s\n',
      { 'retry-period': 5000 },
      'ExecStart=/usr/bin/kube-scheduler --leader-elect-retry-period=5s --leader-elect-lease-duration=30s\n',
    ],
    [
      'go into a command that continues in the next line',
      'kubernetes',
      'ExecStart=/usr/bin/kube-scheduler \\\n  --leader-elect-lease-duration=30s \\\n  --v=2\n',
      { 'retry-period': 5000 },
      'ExecStart=/usr/bin/kube-scheduler \\\n  --leader-elect-lease-duration=30s \\\n  --leader-elect-retry-period=5s \\\n  --v=2\n',
    ],
    [
      'go into a list of one line',
      'kubernetes',
      'args: ["--leader-elect-lease-duration=30s", "--v=1"]\n',
      { 'retry-period': 5000 },
      'args: ["--leader-elect-retry-period=5s", "--leader-elect-lease-duration=30s", "--v=1"]\n',
    ],
    [
      'go into quoted flags',
      'kubernetes',
      'KUBE_ARGS="--lease-duration=30s --v=1"\n',
      { 'retry-period': 5000 },
      'KUBE_ARGS="--retry-period=5s --lease-duration=30s --v=1"\n',
    ],
    [
      'look like a flag with its value below',
      'kubernetes',
      'args:\n  - --lease-duration\n  - 30s\nimage: a\n',
      { 'retry-period': 5000 },
      'args:\n  - --lease-duration\n  - 30s\n  - --retry-period\n  - 5s\nimage: a\n',
    ],
    [
      'go into a manifest as flags',
      'etcd',
      'kind: Pod\nspec:\n  containers:\n    - command:\n        - etcd\n        - --name=a\n      image: etcd\n',
      { 'election-timeout': 2000 },
      'kind: Pod\nspec:\n  containers:\n    - command:\n        - etcd\n        - --name=a\n        - --election-timeout=2000\n      image: etcd\n',
    ],
    [
      'go into the environment',
      'kubernetes',
      'env:\n  - name: LEASE_DURATION\n    value: "30"\n',
      { 'renew-deadline': 20_000 },
      'env:\n  - name: LEASE_DURATION\n    value: "30"\n  - name: RENEW_DEADLINE\n    value: "20"\n',
    ],
    [
      'go into XML',
      'hazelcast',
      '<hazelcast>\n  <properties>\n    <property name="hazelcast.max.no.heartbeat.seconds">10</property>\n  </properties>\n</hazelcast>\n',
      { 'hazelcast.heartbeat.interval.seconds': 2000 },
      '<hazelcast>\n  <properties>\n    <property name="hazelcast.max.no.heartbeat.seconds">10</property>\n    <property name="hazelcast.heartbeat.interval.seconds">2</property>\n  </properties>\n</hazelcast>\n',
    ],
    [
      'go into Erlang terms',
      'erlang',
      '[{kernel, [{net_ticktime, 60}]}].\n',
      { net_tickintensity: 8 },
      '[{kernel, [{net_tickintensity, 8}, {net_ticktime, 60}]}].\n',
    ],
    [
      'have line ends of Windows',
      'akka',
      'akka.cluster {\r\n\tfailure-detector {\r\n\t\tthreshold = 8\r\n\t}\r\n}\r\n',
      { 'acceptable-heartbeat-pause': 8000 },
      'akka.cluster {\r\n\tfailure-detector {\r\n\t\tthreshold = 8\r\n\t\tacceptable-heartbeat-pause = 8s\r\n\t}\r\n}\r\n',
    ],
    [
      'need a space in an empty redis.conf',
      'redis:cluster',
      '',
      { 'cluster-node-timeout': 30_000 },
      'cluster-node-timeout 30000',
    ],
    [
      'look like other flags',
      'kubernetes',
      'args:\n  - "--leader-election-lease-duration=30s"\n  - --v=2\n',
      { 'retry-period': 5000 },
      'args:\n  - "--leader-election-lease-duration=30s"\n  - "--leader-election-retry-period=5s"\n  - --v=2\n',
    ],
    [
      'look like other lines',
      'redis:cluster',
      '# node a\nport 6379\n',
      { 'cluster-node-timeout': 5000 },
      '# node a\nport 6379\ncluster-node-timeout 5000\n',
    ],
    [
      'belong to a master',
      'redis-sentinel',
      'port 26379\nsentinel monitor main 10.0.0.5 6379 2\ndir /tmp\n',
      { 'down-after-milliseconds': 5000 },
      'port 26379\nsentinel monitor main 10.0.0.5 6379 2\nsentinel down-after-milliseconds main 5000\ndir /tmp\n',
    ],
    [
      'go into their section',
      'tikv',
      '[server]\naddr = "a"\n\n[raftstore]\nsync-log = true\n',
      { 'raftstore.raft-base-tick-interval': 2000 },
      '[server]\naddr = "a"\n\n[raftstore]\nraft-base-tick-interval = "2s"\nsync-log = true\n',
    ],
  ])('%s', (_, system, text, changes, changed) => {
    const result = change(system, text, changes);
    expect(result.text).toBe(changed);
    expect(result.notes).toEqual([]);
    expect(read(system, result.text).values).toMatchObject(changes);
    for (const { text: added } of result.missing) expect(changed).toContain(added);
  });

  test('are named with the line above them', () => {
    const { missing } = change('akka', 'akka.cluster {\n  failure-detector.threshold = 8\n}\n', {
      'acceptable-heartbeat-pause': 8000,
    });
    expect(missing).toEqual([{ text: '  failure-detector.acceptable-heartbeat-pause = 8s', below: 2 }]);
  });

  test('stay out of a file that has no place for them', () => {
    const text = 'kind: Deployment\nmetadata:\n  name: a\n';
    const { notes, ...result } = change('kubernetes', text, { 'lease-duration': 30_000 });
    expect(result).toEqual({ text, replaced: [], missing: [] });
    expect(notes).toEqual([expect.stringMatching(/lease-duration to 30s/)]);
  });
});

test.each([
  ['a program', 'kafka', "<?php\n$config = [\n  'session.timeout.ms' => 45 * 1000,\n];\n"],
  ['a script', 'airflow:schedulers', 'export AIRFLOW_HOME=/a\nairflow db init\n'],
])('nothing is added to %s that it would not understand', (_, name, text) => {
  const [setting] = Object.keys(systems[name]!.settings).slice(-1) as [string];
  const result = change(name, text, { [setting]: 100_000 });
  expect(result.text).toBe(text);
  expect(result.notes).toEqual([expect.stringContaining(setting)]);
});
