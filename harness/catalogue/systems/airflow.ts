import type { Ms } from '../../base/model/cluster.ts';
import { logLines } from './logs/lines.ts';
import { defineSystem, numberSetting, type System, secondsSetting } from './model/define.ts';
import type { LinkTiming } from './model/link-timing.ts';
import { unmodelledKey } from './model/unmodelled.ts';

const VERSION = 'apache-airflow-core 3.4.1, apache-airflow-task-sdk 1.4.1';
const file = { name: 'airflow.cfg', format: 'properties', own: /^(?:dags_folder|executor)\s*=/m } as const;

/**
 * Returns the paths of a setting in the `[scheduler]` section of airflow.cfg. Some settings have a different
 * name in Airflow 2.
 */
const schedulerKey = (name: string, formerName?: string) => ({
  path: [name, ...(formerName === undefined ? [] : [formerName])].map((key) => `scheduler.${key}`),
  ...(formerName !== undefined && { formerly: [formerName] }),
});

/** The default of `execution_api_timeout`, after which an unanswered heartbeat fails. */
const REQUEST_TIMEOUT_MS = 5000;
/** A job's timestamp is visible when its UPDATE has returned, and its COMMIT has arrived. */
const ROUND_TRIPS_UNTIL_COMMIT = 1.5;

/**
 * A scheduler's heartbeat takes four requests, and its interval starts after the second. Returns whichever of the two
 * limits the round trip first.
 */
function describeSchedulerWait(interval: Ms, threshold: Ms): Pick<LinkTiming, 'waits' | 'requests'> {
  const isIntervalFirst =
    (threshold - interval) / (2 + ROUND_TRIPS_UNTIL_COMMIT) < threshold / (4 + ROUND_TRIPS_UNTIL_COMMIT);
  return isIntervalFirst ? { waits: 'fixed-delay', requests: 2 } : { waits: 'fixed-rate', requests: 4 };
}

/**
 * Returns the shortest and the longest time from the last heartbeat until a task terminates itself because the
 * API server does not respond. After a failure, the supervisor waits for one interval, but the task's output
 * wakes it as soon as an interval has passed since the previous attempt began.
 */
function timeToSelfTermination(
  failures: number,
  interval: Ms,
): { readonly shortest: Ms; readonly longest: Ms } {
  return {
    shortest: interval + (failures - 1) * Math.max(interval, REQUEST_TIMEOUT_MS) + REQUEST_TIMEOUT_MS,
    longest: failures * (interval + REQUEST_TIMEOUT_MS),
  };
}

export default {
  ...defineSystem({
    title: 'Airflow tasks',
    version: VERSION,
    source:
      'config_templates/config.yml; scheduler_job_runner.py; task-sdk execution_time/supervisor.py, api/client.py',
    verified: 'source',
    protocol: 'heartbeat',
    // A heartbeat that fails is not retried, and the next one uses a new connection.
    transport: 'oneshot',
    crash: { who: 'a worker', watcher: 'the scheduler', next: 'its tasks fail and are retried' },
    settings: {
      task_instance_heartbeat_timeout: secondsSetting(
        '300s',
        'Time without a heartbeat before a task is marked as failed.',
        {
          tune: ['30s', '60s', '120s', '300s', '600s', '900s', '1800s'],
          ...schedulerKey('task_instance_heartbeat_timeout', 'scheduler_zombie_task_threshold'),
        },
      ),
      max_failed_heartbeats: numberSetting(
        30,
        'Number of consecutive failed heartbeats before a task terminates itself.',
        {
          tune: [10, 20, 30, 60, 120],
          path: 'workers.max_failed_heartbeats',
        },
      ),
      task_instance_heartbeat_timeout_detection_interval: secondsSetting(
        '10s',
        'How often the scheduler checks for tasks whose heartbeat has timed out.',
        schedulerKey('task_instance_heartbeat_timeout_detection_interval', 'zombie_detection_interval'),
      ),
      min_heartbeat_interval: secondsSetting('5s', 'Heartbeat interval.', {
        path: ['workers.min_heartbeat_interval', 'scheduler.job_heartbeat_sec'],
        formerly: ['job_heartbeat_sec'],
      }),
    },
    unmodelled: [
      unmodelledKey(
        'execution_api_timeout',
        'It sets how long a failed heartbeat takes, and so when a task terminates itself',
        { unless: ['5'] },
      ),
    ],
    model(values) {
      const interval = values.min_heartbeat_interval;
      const timeout = values.task_instance_heartbeat_timeout;
      const check = values.task_instance_heartbeat_timeout_detection_interval;
      const { shortest, longest } = timeToSelfTermination(values.max_failed_heartbeats, interval);
      const holderTimeout = Math.min(shortest, timeout);
      return {
        interval,
        deadlineFrom: 'arrival',
        waits: 'fixed-delay',
        maxRoundTrip: REQUEST_TIMEOUT_MS,
        use: 'fixed',
        with: { timeout, check },
        holder: {
          interval,
          use: 'fixed',
          with: { timeout: holderTimeout, check: Math.min(longest, timeout + check) - holderTimeout },
        },
      };
    },
    warning: (values) =>
      values.min_heartbeat_interval >= values.task_instance_heartbeat_timeout
        ? 'min_heartbeat_interval is not shorter than task_instance_heartbeat_timeout, so healthy tasks time out between heartbeats'
        : undefined,
    falsePositive: 'a task fails and is retried from the beginning',
    besides:
      'Airflow 3.0 to 3.3 default to a max_failed_heartbeats of 3 and try each heartbeat five times, so a task terminates itself after about 90 s without a response, and sooner if the API server refuses connections.',
    note: 'A separate process sends the heartbeats, so a long task does not miss any. Heartbeats are missed when memory runs out, the host is overloaded or the API server is slow. Before Airflow 3, tasks did not terminate themselves this early (see airflow:2).',
    file,
    log: logLines({
      suspicion: 'Detected a task instance without a heartbeat',
      means: ['Airflow failed a task for missing heartbeats', 'Airflow failed tasks for missing heartbeats'],
      // The pattern captures the DAG and the task as `peer`, and tells runs of the same task apart by
      // `instance`. Up to Airflow 2.3, the log separates the DAG from the task with a dot.
      suspect: [
        /Detected (?:zombie job|a task instance without a heartbeat)(?:.*?(?:'DAG Id': '|<TaskInstance: )(?<peer>[^'\s]+)(?:', 'Task Id': '(?<port>[^']+)')?(?:'?,? (?<instance>[^>}]*?))?(?: \[\w+\]|, 'Hostname'|[>}]))?/,
      ],
    }),
  }),
  variants: {
    '2': defineSystem({
      title: 'Airflow 2 tasks',
      version: 'apache-airflow 2.11.0',
      source: 'config_templates/config.yml; local_task_job_runner.py; scheduler_job_runner.py',
      verified: 'source',
      protocol: 'heartbeat',
      transport: 'stream',
      crash: { who: 'a worker', watcher: 'the scheduler', next: 'its tasks fail and are retried' },
      settings: {
        scheduler_zombie_task_threshold: secondsSetting(
          '300s',
          'Time without a heartbeat before a task is marked as failed.',
          {
            tune: ['30s', '60s', '120s', '300s', '600s', '900s', '1800s'],
            ...schedulerKey('scheduler_zombie_task_threshold'),
          },
        ),
        zombie_detection_interval: secondsSetting(
          '10s',
          'How often the scheduler checks for tasks whose heartbeat has timed out.',
          schedulerKey('zombie_detection_interval'),
        ),
        job_heartbeat_sec: secondsSetting('5s', 'Heartbeat interval.', schedulerKey('job_heartbeat_sec')),
      },
      unmodelled: [
        unmodelledKey(
          'local_task_job_heartbeat_sec',
          'A task terminates itself when its heartbeats have failed for this long',
          { unless: ['0'] },
        ),
      ],
      model: (values) => ({
        interval: values.job_heartbeat_sec,
        deadlineFrom: 'timestamp',
        waits: 'fixed-delay',
        requests: 5,
        use: 'fixed',
        with: {
          timeout: values.scheduler_zombie_task_threshold,
          check: values.zombie_detection_interval,
          backdate: ROUND_TRIPS_UNTIL_COMMIT,
        },
      }),
      warning: (values) =>
        values.job_heartbeat_sec >= values.scheduler_zombie_task_threshold
          ? 'job_heartbeat_sec is not shorter than scheduler_zombie_task_threshold, so healthy tasks time out between heartbeats'
          : undefined,
      falsePositive:
        'work is duplicated: the task fails, and its retry can start while the first attempt is still running',
      file,
    }),
    schedulers: defineSystem({
      title: 'Airflow schedulers',
      version: VERSION,
      source:
        'config_templates/config.yml; jobs/job.py; scheduler_job_runner.py adopt_or_reset_orphaned_tasks',
      verified: 'source',
      protocol: 'heartbeat',
      transport: 'stream',
      crash: {
        who: 'a scheduler',
        watcher: 'the other schedulers',
        next: 'other schedulers adopt its tasks',
      },
      settings: {
        scheduler_health_check_threshold: secondsSetting(
          '30s',
          'Time without a heartbeat before other schedulers adopt a scheduler’s tasks.',
          {
            tune: ['15s', '30s', '60s', '120s', '300s'],
            ...schedulerKey('scheduler_health_check_threshold'),
          },
        ),
        orphaned_tasks_check_interval: secondsSetting(
          '300s',
          'How often schedulers check for orphaned tasks.',
          schedulerKey('orphaned_tasks_check_interval'),
        ),
        scheduler_heartbeat_sec: secondsSetting(
          '5s',
          'Heartbeat interval.',
          schedulerKey('scheduler_heartbeat_sec'),
        ),
      },
      model: (values) => ({
        interval: values.scheduler_heartbeat_sec,
        deadlineFrom: 'timestamp',
        ...describeSchedulerWait(values.scheduler_heartbeat_sec, values.scheduler_health_check_threshold),
        use: 'fixed',
        with: {
          timeout: values.scheduler_health_check_threshold,
          check: values.orphaned_tasks_check_interval,
          backdate: ROUND_TRIPS_UNTIL_COMMIT,
        },
      }),
      warning: (values) =>
        values.scheduler_heartbeat_sec >= values.scheduler_health_check_threshold
          ? 'scheduler_heartbeat_sec is not shorter than scheduler_health_check_threshold, so healthy schedulers time out between heartbeats'
          : undefined,
      note: 'The model covers one surviving scheduler. Each checks on its own timer, so several adopt the tasks sooner on average. The tolerated round trip is an upper bound, because the queries of the scheduling loop also delay heartbeats.',
      file,
    }),
  },
} satisfies System;
