/**
 * A peer refreshes a record at a fixed interval. The record expires by itself, or the observer looks for expired
 * records on a timer of its own.
 */
import type { Ms } from '../../../base/model/cluster.ts';
import type { SystemTimers } from '../define.ts';
import { FIXED_DELAY, FIXED_RATE, sendRequests, startBlockingSender, startPushing } from '../senders.ts';
import type { World } from '../world.ts';

/** Returns the function that refreshes the record, by default with the observer's time. */
function startSweeps({ observer, now, suspect }: World, timeout: Ms, sweep: Ms): (timestamp?: Ms) => void {
  let refreshedAt: Ms | undefined;
  observer.every(sweep, () => {
    if (refreshedAt !== undefined && now() - refreshedAt > timeout) suspect();
  });
  return (timestamp = now()) => {
    refreshedAt = timestamp;
  };
}

/**
 * A job of Airflow reads its row twice, takes the time, and updates and commits the row (job.py, heartbeat).
 * @param then gets the timestamp when the commit has returned
 */
function writeJobHeartbeat(
  world: World,
  refresh: (timestamp: Ms) => void,
  then: (timestamp: Ms) => void,
): void {
  sendRequests(world, 2, () => {
    const timestamp = world.now();
    sendRequests(world, 1, () =>
      world.observer.receive(() => {
        refresh(timestamp);
        world.peer.receive(() => then(timestamp));
      }),
    );
  });
}

/** Dask's scheduler tells the workers this interval in each reply (scheduler.py, heartbeat_interval). */
function getDaskInterval(workers: number): Ms {
  if (workers >= 200) return 1000 + workers * 5;
  if (workers >= 50) return 2000;
  return workers > 10 ? 1000 : 500;
}

export default [
  {
    // supervisor.py, _monitor_subprocess; scheduler_job_runner.py, _find_task_instances_without_heartbeats.
    // A paused supervisor makes no attempts, so it counts no failed heartbeats.
    models: ['airflow'],
    start(world, values) {
      const refresh = startSweeps(
        world,
        values['task_instance_heartbeat_timeout']!,
        values['task_instance_heartbeat_timeout_detection_interval']!,
      );
      const sender = {
        interval: values['min_heartbeat_interval']!,
        sleep: FIXED_DELAY,
        requestTimeout: 5000,
      };
      startBlockingSender(world, sender, () => refresh());
    },
  },
  {
    // local_task_job_runner.py, _execute; scheduler_job_runner.py, _find_zombies
    models: ['airflow:2'],
    start(world, values) {
      const interval = values['job_heartbeat_sec']!;
      const refresh = startSweeps(
        world,
        values['scheduler_zombie_task_threshold']!,
        values['zombie_detection_interval']!,
      );
      // After each heartbeat, the job reads the state of its task.
      const beat = (): void =>
        writeJobHeartbeat(world, refresh, () =>
          sendRequests(world, 1, () => world.peer.after(interval, beat)),
        );
      world.peer.after(world.between(0, interval), beat);
    },
  },
  {
    // job.py, perform_heartbeat; scheduler_job_runner.py, adopt_or_reset_orphaned_tasks
    models: ['airflow:schedulers'],
    start(world, values) {
      const interval = values['scheduler_heartbeat_sec']!;
      const refresh = startSweeps(
        world,
        values['scheduler_health_check_threshold']!,
        values['orphaned_tasks_check_interval']!,
      );
      const beat = (): void =>
        writeJobHeartbeat(world, refresh, (timestamp) =>
          world.peer.after(FIXED_RATE(interval, world.now() - timestamp), beat),
        );
      world.peer.after(world.between(0, interval), beat);
    },
  },
  {
    // events/state.py, heartbeat_expires; worker/consumer/gossip.py, periodic
    models: ['celery:gossip'],
    start: (world, { 'heartbeat-interval': interval }) =>
      startPushing(world, interval!, startSweeps(world, 2 * interval!, 5000)),
  },
  {
    // The record is the delivery time of the current task. Every tenth tick of a 10 s timer restores old
    // deliveries (kombu/transport/redis.py, restore_visible).
    models: ['celery:redis'],
    start(world, values) {
      const refresh = startSweeps(world, values['visibility_timeout']!, 10 * 10_000);
      world.peer.every(values['longest-task']!, () => {
        const timestamp = world.now();
        world.observer.receive(() => refresh(timestamp));
      });
    },
  },
  {
    // scheduler.py, check_worker_ttl; worker.py, heartbeat; comm/tcp.py sets TCP_USER_TIMEOUT
    models: ['dask'],
    otherNodes: 10_000,
    start(world, values, workers) {
      const ttl = values['distributed.scheduler.worker-ttl']!;
      const interval = getDaskInterval(workers);
      const refresh = startSweeps(world, Math.max(ttl, 10 * interval), ttl);
      // Tornado awaits a periodic callback, and skips the ticks that it has missed.
      const sleep = (_: Ms, elapsed: Ms): Ms => interval - (elapsed % interval);
      const requestTimeout = values['distributed.comm.timeouts.tcp']!;
      startBlockingSender(world, { interval, sleep, requestTimeout }, () => refresh());
    },
  },
  {
    // src/manager.rs, _run_heartbeat; src/lighthouse.rs, _run_quorum
    models: ['pytorch:torchft'],
    start(world, values) {
      const refresh = startSweeps(world, values['heartbeat_timeout_ms']!, 100);
      startBlockingSender(world, { interval: values['heartbeat_interval']!, sleep: FIXED_DELAY }, () =>
        refresh(),
      );
    },
  },
  {
    // Each heartbeat sets the expiry of a key in Redis (lib/sidekiq/launcher.rb, redis_connection.rb).
    models: ['sidekiq'],
    start(world) {
      const { observer, suspect } = world;
      let expiry = observer.after(60_000, suspect);
      const sender = { interval: 10_000, sleep: FIXED_DELAY, requestsBefore: 2, requestTimeout: 3000 };
      startBlockingSender(world, sender, () => {
        expiry.cancel();
        expiry = observer.after(60_000, suspect);
      });
    },
  },
] satisfies SystemTimers[];
