import type { Ms } from '../../base/model/cluster.ts';
import {
  defineSystem,
  durationSetting,
  type ModelledCluster,
  type SettingValues,
  type SystemDetectorModel,
} from './model/define.ts';

const TTL = 'distributed.scheduler.worker-ttl';
const TCP_TIMEOUT = 'distributed.comm.timeouts.tcp';

/** The scheduler waits for at least this many heartbeat intervals. */
const MIN_INTERVALS = 10;
const KEEPALIVE_PROBES = 10;

/** Returns the heartbeat interval that the scheduler asks for (scheduler.py, heartbeat_interval). */
function getHeartbeatInterval(workers: number): Ms {
  if (workers <= 10) return 500;
  if (workers < 50) return 1000;
  if (workers < 200) return 2000;
  return 1000 * (workers / 200 + 1);
}

/** The scheduler checks for expired workers once per worker-ttl. */
function modelHeartbeats(values: SettingValues, { nodes }: ModelledCluster): SystemDetectorModel {
  const interval = getHeartbeatInterval(nodes);
  const ttl = values[TTL]!;
  return {
    interval,
    deadlineFrom: 'arrival',
    waits: 'fixed-rate',
    // The TCP timeout also limits how long data may go unacknowledged.
    maxRoundTrip: values[TCP_TIMEOUT]!,
    use: 'fixed',
    with: { timeout: Math.max(ttl, MIN_INTERVALS * interval), check: ttl },
  };
}

/**
 * The scheduler removes a worker whose connection fails. Dask sets TCP keepalive so that the idle time and all
 * probes add up to the TCP timeout (comm/tcp.py). A worker-ttl that expires sooner on average applies instead.
 */
function modelUnreachableHost(values: SettingValues, cluster: ModelledCluster): SystemDetectorModel {
  const timeout = values[TCP_TIMEOUT]!;
  const seconds = Math.floor(timeout / 1000);
  const probeGap = Math.max(
    1,
    Math.floor((seconds - Math.max(2, Math.floor(seconds / 4))) / KEEPALIVE_PROBES),
  );
  const idle = 1000 * (seconds - KEEPALIVE_PROBES * probeGap);
  const heartbeats = modelHeartbeats(values, cluster);
  const meanExpiry = Number(heartbeats.with['timeout']) + values[TTL]! / 2;
  if (meanExpiry < timeout - idle / 2) return heartbeats;
  return { interval: idle, deadlineFrom: 'arrival', waits: 'fixed-delay', use: 'fixed', with: { timeout } };
}

export default defineSystem({
  title: 'Dask workers',
  version: 'distributed 2026.11.0',
  source: 'distributed.yaml; scheduler.py check_worker_ttl, heartbeat_interval; worker.py; comm/tcp.py',
  verified: 'source',
  protocol: 'heartbeat',
  transport: 'stream',
  crash: { who: 'a worker', watcher: 'the scheduler', after: 'a hang', next: 'its tasks are rescheduled' },
  settings: {
    [TTL]: durationSetting('5m', 'Time without a heartbeat before a worker is restarted or removed.', {
      tune: ['30s', '60s', '2m', '5m', '10m', '20m'],
      path: TTL,
      off: { none: 'a dead worker is never detected', null: 'a dead worker is never detected' },
    }),
    [TCP_TIMEOUT]: durationSetting('30s', 'Time before a connection to an unreachable host is closed.', {
      path: TCP_TIMEOUT,
    }),
  },
  defaultNodes: 3,
  model: modelHeartbeats,
  conditions: {
    assumed: 'the worker hangs, but its host responds',
    others: [{ when: 'the worker’s host is unreachable', isOutage: true, model: modelUnreachableHost }],
  },
  problem: (values) =>
    values[TCP_TIMEOUT] < 1000 * (KEEPALIVE_PROBES + 1) ? `${TCP_TIMEOUT} must be at least 11 s` : undefined,
  warning: (values) =>
    values[TTL] < MIN_INTERVALS * getHeartbeatInterval(1)
      ? 'Dask always waits for at least ten heartbeat intervals (5 s or more)'
      : undefined,
  falsePositive: 'work is duplicated: the worker’s results are lost, and its tasks are rescheduled',
  note: 'Above ten workers, the heartbeat interval grows with the cluster. A task that holds Python’s GIL blocks its worker’s heartbeats.',
  file: { name: 'distributed.yaml', format: 'yaml', own: /^distributed:/m },
});
