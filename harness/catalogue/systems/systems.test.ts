import { describe, expect, test } from 'vitest';
import * as z from 'zod';
import { detectors } from '../../../detectors/index.ts';
import { detectorWrappers } from '../../../detectors/wrappers/index.ts';
import { parseDuration } from '../../base/util/units.ts';
import { systems } from './index.ts';
import { getDefaultSettingValues, listOtherConditions } from './model/define.ts';
import { predictFigures } from './model/figures.ts';

/**
 * For each system, the longest time from the last heartbeat to a suspicion. The values are derived from the
 * system's source code, independently of its model.
 */
const TOLERATED_SILENCE: Record<string, string> = {
  airflow: '310s',
  'airflow:2': '310s',
  'airflow:schedulers': '330s',
  akka: '5.523s',
  'akka:cross-dc': '14s',
  'akka:remote-watch': '12s',
  bullmq: '90s',
  'bullmq:bull': '90s',
  cassandra: '21.85s',
  celery: '180s',
  'celery:gossip': '9s',
  'celery:redis': '3700s',
  cockroachdb: '3.1s',
  'cockroachdb:node-liveness': '6s',
  'cockroachdb:raft': '3.5s',
  'cockroachdb:rpc': '7s',
  consul: '7.75s',
  'consul:wan': '48.7s',
  'consul:dev': '675ms',
  'consul:servers': '15s',
  corosync: '3s',
  'corosync:16-nodes': '12.1s',
  dask: '600s',
  elasticsearch: '33s',
  'elasticsearch:leader-check': '33s',
  erlang: '75s',
  etcd: '1.9s',
  'etcd:grpc': '7220s',
  flink: '50s',
  frr: '900ms',
  'frr:bgp': '180s',
  'frr:bgp-datacenter': '9s',
  galera: '5.5s',
  grpc: '7220s',
  hadoop: '935s',
  'hadoop:yarn': '800s',
  'hashicorp-raft': '3s',
  hazelcast: '65s',
  'hazelcast:phi': '70.58s',
  ignite: '10s',
  infinispan: '48s',
  'infinispan:13': '11s',
  jgroups: '48s',
  'jgroups:tcp': '45s',
  kafka: '45s',
  'kafka:2.8': '10s',
  'kafka:new-protocol': '45s',
  'kafka:broker': '10.125s',
  'kafka:quorum': '2s',
  'kafka:zookeeper': '20s',
  keepalived: '3609.375ms',
  kubernetes: '23.8s',
  'kubernetes:cert-manager': '126s',
  'kubernetes:csi-sidecar': '37s',
  'kubernetes:flux': '57s',
  'kubernetes:knative': '104s',
  'kubernetes:openshift': '251.4s',
  'kubernetes:node': '55s',
  'kubernetes:node-1.31': '45s',
  'kubernetes:liveness': '31s',
  'kubernetes:client-http2': '45s',
  memberlist: '7.75s',
  'memberlist:wan': '48.7s',
  'memberlist:local': '6.75s',
  mesos: '90s',
  mongodb: '11.5s',
  nats: '8m',
  'nats:route': '90s',
  'nats:gateway': '45s',
  'nats:jetstream': '9s',
  nomad: '30s',
  'nomad:servers': '3s',
  opensearch: '33s',
  'opensearch:leader-check': '33s',
  orleans: '65s',
  'orleans:10.2': '25s',
  patroni: '30.5s',
  pekko: '5.523s',
  'pekko:cross-dc': '14s',
  'pekko:remote-watch': '12s',
  'pekko:classic-transport': '128s',
  pytorch: '16s',
  'pytorch:torchft': '5.1s',
  rabbitmq: '180s',
  'rabbitmq:nodes': '75s',
  'rabbitmq:quorum-queues': '11.15s',
  rapid: '12s',
  ray: '65s',
  redis: '62s',
  'redis:cluster': '22.5s',
  'redis-sentinel': '31.1s',
  'redis-sentinel:valkey': '31.1s',
  scylladb: '24s',
  'scylladb:raft': '2s',
  sidekiq: '60s',
  'socket-io': '45s',
  spark: '180s',
  'swift-cluster-membership': '7.85s',
  temporal: '9s',
  'temporal:activities': '30s',
  tikv: '19s',
  'tikv:store-disconnected': '20s',
  'tikv:store-down': '30m',
  'tikv:pd': '5.5s',
  zookeeper: '10s',
  'zookeeper:session': '6s',
};

/**
 * The timeout of a single probe, for each system that has one. All other systems accept replies however late
 * they are.
 */
const PROBE_TIMEOUTS: Record<string, string> = {
  'cockroachdb:rpc': '6s',
  elasticsearch: '10s',
  'elasticsearch:leader-check': '10s',
  'etcd:grpc': '20s',
  grpc: '20s',
  'kubernetes:liveness': '1s',
  'kubernetes:client-http2': '15s',
  opensearch: '10s',
  'opensearch:leader-check': '10s',
  'orleans:10.2': '10s',
  rapid: '1s',
  ray: '10s',
  scylladb: '22s',
  'scylladb:raft': '600ms',
  'socket-io': '20s',
};

test('every system is in the table', () => {
  expect(Object.keys(TOLERATED_SILENCE)).toEqual(Object.keys(systems));
});

describe.each(Object.entries(systems))('%s', (name, system) => {
  const { interval, use, with: written, holder } = system.model(getDefaultSettingValues(system));

  test('tolerates the stated silence with its defaults', () => {
    expect(predictFigures(system).worstDetection / parseDuration(TOLERATED_SILENCE[name]!)!).toBeCloseTo(
      1,
      2,
    );
    expect(interval).toBeGreaterThan(0);
  });

  test('accepts answers that take as long as the system waits', () => {
    const longest = PROBE_TIMEOUTS[name];
    expect(written['answerTimeout']).toBe(longest && parseDuration(longest));
  });

  test('says how its heartbeats travel, and what a crash leads to', () => {
    expect(system).toMatchObject({ transport: expect.any(String), crash: { who: expect.any(String) } });
  });

  test('says where its deadline starts and whether its sender waits, in every state and library', () => {
    const others = [
      ...listOtherConditions(system).map((other) => other.system),
      ...(system.libraries ?? []).flatMap(({ client }) => (client?.model ? [client] : [])),
    ];
    for (const { model } of [system, ...others])
      expect(model(getDefaultSettingValues(system))).toMatchObject({
        deadlineFrom: expect.any(String),
        waits: expect.any(String),
      });
  });

  test('accepts its own defaults, which are among the values to compare', () => {
    expect(system.problem?.(getDefaultSettingValues(system))).toBeUndefined();
    for (const { values, default: usual } of Object.values(system.settings)) {
      if (values.length > 0) expect(values).toContain(usual);
    }
  });

  test('has a model of existing parameters with every duration, so that it can be scaled', () => {
    for (const model of [{ use, with: written }, ...(holder ? [holder] : [])]) {
      const { params } = detectors[model.use]!;
      const { properties = {} } = z.toJSONSchema(params, { io: 'input' });
      const durations = Object.entries(properties).filter(
        ([, field]) => (field as { unit?: string }).unit === 'ms',
      );
      expect(Object.keys(model.with)).toEqual(expect.arrayContaining(durations.map(([param]) => param)));
      const known = [...Object.keys(params.shape), ...detectorWrappers.map((wrapper) => wrapper.name)];
      expect(known).toEqual(expect.arrayContaining(Object.keys(model.with)));
    }
  });
});

test('gRPC’s keepalive limits what a long timeout of CockroachDB’s heartbeat tolerates', () => {
  const figures = predictFigures(systems['cockroachdb:rpc']!, { COCKROACH_RPC_HEARTBEAT_TIMEOUT: 30_000 });
  expect(figures).toMatchObject({ toleratedPause: 19_000, worstDetection: 20_000 });
});

test.each([
  // Corosync 3.1.7 with libknet 1.25 lost its token after these pauses, in 1 of 15 and 3 of 12 tries.
  [3000, 1000],
  [12_100, 4500],
])('Corosync with a token timeout of %d ms tolerates less than a pause of %d ms', (token, fatalPause) => {
  const system = systems['corosync']!;
  const { toleratedPause } = predictFigures(system, { ...getDefaultSettingValues(system), token });
  expect(toleratedPause).toBeLessThan(fatalPause);
});
