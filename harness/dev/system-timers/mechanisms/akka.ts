/**
 * Akka and Pekko ping on one timer and look for unreachable peers on another (ClusterHeartbeat.scala,
 * ClusterDaemon.scala, RemoteWatcher.scala). Hazelcast has the same φ, but its heartbeats go one way
 * (ClusterHeartbeatManager.java).
 */
import type { Ms } from '../../../base/model/cluster.ts';
import type { SystemTimers } from '../define.ts';
import { startHazelcastHeartbeats } from '../hazelcast-clock.ts';
import { sendPing, startPushing } from '../senders.ts';
import type { World } from '../world.ts';

interface Monitor {
  heard(): void;
  isAvailable(): boolean;
}

interface PhiSettings {
  readonly interval: Ms;
  readonly pause: Ms;
  readonly threshold: number;
  readonly minDeviation: Ms;
}

/** The gaps of a calm network are all alike, so the window holds only the interval, and no deviation. */
function createPhiMonitor({ now }: World, settings: PhiSettings): Monitor {
  let last = 0;
  return {
    heard() {
      last = now();
    },
    isAvailable() {
      const deviations = (now() - last - settings.interval - settings.pause) / settings.minDeviation;
      const odds = Math.exp(deviations * (1.5976 + 0.070566 * deviations ** 2));
      return Math.log10(1 + odds) < settings.threshold;
    },
  };
}

function createDeadlineMonitor({ now }: World, timeout: Ms): Monitor {
  let last = 0;
  return {
    heard() {
      last = now();
    },
    isAvailable: () => now() < last + timeout,
  };
}

function startReaper({ observer, suspect }: World, period: Ms, monitor: Monitor): void {
  observer.every(period, () => {
    if (!monitor.isAvailable()) suspect();
  });
}

function startPings(world: World, interval: Ms, reaperPeriod: Ms, monitor: Monitor): void {
  world.observer.every(interval, () => sendPing(world, monitor.heard));
  startReaper(world, reaperPeriod, monitor);
}

/** The scheduler adds about this much to each period. */
const SCHEDULER_LATENESS_MS = 5;

/** Both timers start in the watcher's constructor. With different periods, they drift apart. */
function startRemoteWatch(world: World, interval: Ms, monitor: Monitor): void {
  const { observer, between, suspect } = world;
  const drift = interval === 1000 ? 0 : between(0, 1000);
  const repeat = (period: Ms, work: () => void) => (): void => {
    observer.after(period + SCHEDULER_LATENESS_MS, repeat(period, work));
    work();
  };
  const startedAt = between(0, interval);
  observer.after(
    startedAt,
    repeat(interval, () => sendPing(world, monitor.heard)),
  );
  observer.after(
    startedAt + drift,
    repeat(1000, () => monitor.isAvailable() || suspect()),
  );
}

const HAZELCAST_PHI = 'hazelcast.heartbeat.phiaccrual.failuredetector';

export default [
  {
    models: ['akka', 'pekko'],
    start(world, values) {
      const interval = values['heartbeat-interval']!;
      const monitor = createPhiMonitor(world, {
        interval,
        pause: values['acceptable-heartbeat-pause']!,
        threshold: values['threshold']!,
        minDeviation: values['min-std-deviation']!,
      });
      startPings(world, interval, values['unreachable-nodes-reaper-interval']!, monitor);
    },
  },
  {
    models: ['akka:remote-watch', 'pekko:remote-watch'],
    start(world, values) {
      const interval = values['heartbeat-interval']!;
      const monitor = createPhiMonitor(world, {
        interval,
        pause: values['acceptable-heartbeat-pause']!,
        threshold: values['threshold']!,
        minDeviation: 100,
      });
      startRemoteWatch(world, interval, monitor);
    },
  },
  {
    models: ['akka:cross-dc', 'pekko:cross-dc'],
    start(world, values) {
      const interval = values['heartbeat-interval']!;
      const monitor = createDeadlineMonitor(world, interval + values['acceptable-heartbeat-pause']!);
      startPings(world, interval, 1000, monitor);
    },
  },
  {
    // Each end sends and checks on one timer of its own (PekkoProtocolTransport.scala).
    models: ['pekko:classic-transport'],
    start(world) {
      const monitor = createDeadlineMonitor(world, 4000 + 120_000);
      startPushing(world, 4000, monitor.heard);
      startReaper(world, 4000, monitor);
    },
  },
  {
    models: ['hazelcast:phi'],
    start(world, values) {
      const interval = values['hazelcast.heartbeat.interval.seconds']!;
      const monitor = createPhiMonitor(world, {
        interval,
        pause: values['hazelcast.max.no.heartbeat.seconds']!,
        threshold: values[`${HAZELCAST_PHI}.threshold`]!,
        minDeviation: values[`${HAZELCAST_PHI}.min.std.dev.millis`]!,
      });
      startHazelcastHeartbeats(world, interval, values['hazelcast.max.no.heartbeat.seconds']!, monitor.heard);
      startReaper(world, interval, monitor);
    },
  },
] satisfies SystemTimers[];
