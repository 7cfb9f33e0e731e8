/**
 * The observer notes the time of each heartbeat, and periodically looks for old ones (Hadoop's
 * HeartbeatManager.java and AbstractLivelinessMonitor.java, Hazelcast's ClusterHeartbeatManager.java, Kafka's
 * QuorumController.java, Spark's HeartbeatReceiver.scala).
 */
import type { Ms } from '../../../base/model/cluster.ts';
import type { SystemTimers } from '../define.ts';
import type { World } from '../world.ts';

/** Returns the function that scans once. */
function startHeartbeats({ peer, now, suspect }: World, interval: Ms, expiry: Ms): () => void {
  let last = 0;
  peer.every(interval, () => {
    last = now();
  });
  return () => {
    if (now() - last > expiry) suspect();
  };
}

function startScans(world: World, interval: Ms, expiry: Ms, period: Ms): void {
  world.observer.every(period, startHeartbeats(world, interval, expiry));
}

export default [
  {
    models: ['hadoop'],
    otherValues: { 'dfs.namenode.heartbeat.recheck-interval': 11_000, 'dfs.heartbeat.interval': 1000 },
    warmup: 10_000,
    start(world, values) {
      const interval = values['dfs.heartbeat.interval']!;
      const recheck = values['dfs.namenode.heartbeat.recheck-interval']!;
      const scan = startHeartbeats(world, interval, 2 * recheck + 10 * interval);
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
    otherValues: {
      'yarn.nm.liveness-monitor.expiry-interval-ms': 30_000,
      'yarn.resourcemanager.nodemanagers.heartbeat-interval-ms': 5000,
    },
    warmup: 10_000,
    start(world, values) {
      const expiry = values['yarn.nm.liveness-monitor.expiry-interval-ms']!;
      startScans(
        world,
        values['yarn.resourcemanager.nodemanagers.heartbeat-interval-ms']!,
        expiry,
        expiry / 3,
      );
    },
  },
  {
    models: ['hazelcast'],
    otherValues: { 'hazelcast.max.no.heartbeat.seconds': 12_000 },
    start(world, values) {
      const interval = values['hazelcast.heartbeat.interval.seconds']!;
      startScans(world, interval, values['hazelcast.max.no.heartbeat.seconds']!, interval);
    },
  },
  {
    models: ['kafka:broker'],
    otherValues: { 'broker.session.timeout.ms': 18_000, 'broker.heartbeat.interval.ms': 500 },
    start(world, values) {
      const session = values['broker.session.timeout.ms']!;
      startScans(world, values['broker.heartbeat.interval.ms']!, session, session / 8);
    },
  },
  {
    models: ['spark'],
    otherValues: {
      'spark.storage.blockManagerHeartbeatTimeoutMs': 30_000,
      'spark.network.timeoutInterval': 10_000,
    },
    start(world, values) {
      const expiry =
        values['spark.storage.blockManagerHeartbeatTimeoutMs'] || values['spark.network.timeout']!;
      startScans(
        world,
        values['spark.executor.heartbeatInterval']!,
        expiry,
        values['spark.network.timeoutInterval']!,
      );
    },
  },
] satisfies SystemTimers[];
