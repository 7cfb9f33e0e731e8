/**
 * The observer notes the time of each heartbeat, and periodically looks for old ones (Hadoop's
 * HeartbeatManager.java and AbstractLivelinessMonitor.java, Hazelcast's ClusterHeartbeatManager.java, Kafka's
 * QuorumController.java, Spark's HeartbeatReceiver.scala).
 */
import type { Ms } from '../../../base/model/cluster.ts';
import type { SystemTimers } from '../define.ts';
import { startHazelcastHeartbeats } from '../hazelcast-clock.ts';
import { type BlockingSender, FIXED_DELAY, FIXED_RATE, startBlockingSender } from '../senders.ts';
import type { World } from '../world.ts';

/** The default of ipc.client.rpc-timeout.ms. */
const HADOOP_RPC_TIMEOUT_MS = 120_000;

function createRecord({ now, suspect }: World, expiry: Ms) {
  let last = 0;
  return {
    refresh(): void {
      last = now();
    },
    scan(): void {
      if (now() - last > expiry) suspect();
    },
  };
}

function startScans(world: World, sender: BlockingSender, expiry: Ms, period: Ms): void {
  const { refresh, scan } = createRecord(world, expiry);
  startBlockingSender(world, sender, refresh);
  world.observer.every(period, scan);
}

export default [
  {
    models: ['hadoop'],
    warmup: 10_000,
    start(world, values) {
      const interval = values['dfs.heartbeat.interval']!;
      const recheck = values['dfs.namenode.heartbeat.recheck-interval']!;
      const { refresh, scan } = createRecord(world, 2 * recheck + 10 * interval);
      // BPServiceActor.java schedules the next heartbeat before it sends one.
      startBlockingSender(
        world,
        { interval, sleep: FIXED_RATE, requestTimeout: HADOOP_RPC_TIMEOUT_MS },
        refresh,
      );
      let lastScan = -world.between(0, recheck);
      world.observer.every(5000, () => {
        if (world.now() - lastScan <= recheck) return;
        lastScan = world.now();
        scan();
      });
    },
  },
  {
    models: ['hadoop:yarn'],
    warmup: 10_000,
    start(world, values) {
      const expiry = values['yarn.nm.liveness-monitor.expiry-interval-ms']!;
      const interval = values['yarn.resourcemanager.nodemanagers.heartbeat-interval-ms']!;
      startScans(
        world,
        { interval, sleep: FIXED_DELAY, requestTimeout: HADOOP_RPC_TIMEOUT_MS },
        expiry,
        expiry / 3,
      );
    },
  },
  {
    models: ['hazelcast'],
    start(world, values) {
      const interval = values['hazelcast.heartbeat.interval.seconds']!;
      const timeout = values['hazelcast.max.no.heartbeat.seconds']!;
      const { refresh, scan } = createRecord(world, timeout);
      startHazelcastHeartbeats(world, interval, timeout, refresh);
      world.observer.every(interval, scan);
    },
  },
  {
    models: ['kafka:broker'],
    start(world, values) {
      const session = values['broker.session.timeout.ms']!;
      const interval = values['broker.heartbeat.interval.ms']!;
      // BrokerServer.scala gives the heartbeats' channel the interval as its timeout.
      startScans(world, { interval, sleep: FIXED_DELAY, requestTimeout: interval }, session, session / 8);
    },
  },
  {
    models: ['spark'],
    start(world, values) {
      const expiry =
        values['spark.storage.blockManagerHeartbeatTimeoutMs'] || values['spark.network.timeout']!;
      const interval = values['spark.executor.heartbeatInterval']!;
      const { refresh, scan } = createRecord(world, expiry);
      world.observer.every(values['spark.network.timeoutInterval']!, scan);
      // An executor exits after 60 heartbeats in a row have timed out (Executor.scala, reportHeartBeat).
      let failures = 0;
      world.peer.every(interval, () => {
        const sentAt = world.now();
        world.observer.receive(() => {
          refresh();
          world.peer.receive(() => {
            failures = world.now() - sentAt > interval ? failures + 1 : 0;
            if (failures === 60) world.suspect();
          });
        });
      });
    },
  },
] satisfies SystemTimers[];
