/**
 * A peer refreshes a record at a fixed interval. The record expires by itself, or the observer looks for expired
 * records on a timer of its own.
 */
import type { Ms } from '../../../base/model/cluster.ts';
import type { SystemTimers } from '../define.ts';
import type { World } from '../world.ts';

function startSweeps({ observer, peer, now, suspect }: World, interval: Ms, timeout: Ms, sweep: Ms): void {
  let refreshedAt: Ms | undefined;
  peer.every(interval, () => {
    refreshedAt = now();
  });
  observer.every(sweep, () => {
    if (refreshedAt !== undefined && now() - refreshedAt > timeout) suspect();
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
    otherValues: { task_instance_heartbeat_timeout: 30_000, min_heartbeat_interval: 10_000 },
    start: (world, values) =>
      startSweeps(
        world,
        values['min_heartbeat_interval']!,
        values['task_instance_heartbeat_timeout']!,
        values['task_instance_heartbeat_timeout_detection_interval']!,
      ),
  },
  {
    // local_task_job_runner.py, _execute; scheduler_job_runner.py, _find_zombies
    models: ['airflow:2'],
    otherValues: { scheduler_zombie_task_threshold: 30_000, job_heartbeat_sec: 10_000 },
    start: (world, values) =>
      startSweeps(
        world,
        values['job_heartbeat_sec']!,
        values['scheduler_zombie_task_threshold']!,
        values['zombie_detection_interval']!,
      ),
  },
  {
    // job.py, perform_heartbeat; scheduler_job_runner.py, adopt_or_reset_orphaned_tasks
    models: ['airflow:schedulers'],
    otherValues: { scheduler_health_check_threshold: 60_000, orphaned_tasks_check_interval: 20_000 },
    start: (world, values) =>
      startSweeps(
        world,
        values['scheduler_heartbeat_sec']!,
        values['scheduler_health_check_threshold']!,
        values['orphaned_tasks_check_interval']!,
      ),
  },
  {
    // events/state.py, heartbeat_expires; worker/consumer/gossip.py, periodic
    models: ['celery:gossip'],
    otherValues: { 'heartbeat-interval': 10_000 },
    start: (world, values) =>
      startSweeps(world, values['heartbeat-interval']!, 2 * values['heartbeat-interval']!, 5000),
  },
  {
    // The record is the delivery time of the current task. Every tenth tick of a 10 s timer restores old
    // deliveries (kombu/transport/redis.py, restore_visible).
    models: ['celery:redis'],
    otherValues: { visibility_timeout: 300_000, 'longest-task': 60_000 },
    start: (world, values) =>
      startSweeps(world, values['longest-task']!, values['visibility_timeout']!, 10 * 10_000),
  },
  {
    // scheduler.py, check_worker_ttl
    models: ['dask'],
    otherValues: { 'distributed.scheduler.worker-ttl': 3000 },
    otherNodes: 10_000,
    start(world, values, workers) {
      const ttl = values['distributed.scheduler.worker-ttl']!;
      const interval = getDaskInterval(workers);
      startSweeps(world, interval, Math.max(ttl, 10 * interval), ttl);
    },
  },
  {
    // src/manager.rs, _run_heartbeat; src/lighthouse.rs, _run_quorum
    models: ['pytorch:torchft'],
    otherValues: { heartbeat_timeout_ms: 500 },
    start: (world, values) =>
      startSweeps(world, values['heartbeat_interval']!, values['heartbeat_timeout_ms']!, 100),
  },
  {
    // Each heartbeat sets the expiry of a key in Redis (lib/sidekiq/launcher.rb).
    models: ['sidekiq'],
    otherValues: {},
    start({ observer, peer, suspect }) {
      let expiry = observer.after(60_000, suspect);
      peer.every(10_000, () => {
        expiry.cancel();
        expiry = observer.after(60_000, suspect);
      });
    },
  },
] satisfies SystemTimers[];
