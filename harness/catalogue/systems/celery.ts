import type { Ms } from '../../base/model/cluster.ts';
import { logLines } from './logs/lines.ts';
import {
  defineSystem,
  durationSetting,
  numberSetting,
  type SettingValues,
  type System,
  secondsSetting,
} from './model/define.ts';
import { unmodelledKey, unmodelledStatement } from './model/unmodelled.ts';
import { modelAmqpHeartbeats } from './rabbitmq.ts';

const file = { name: 'celeryconfig.py', format: 'properties', own: /^broker_url\s*=/m } as const;

const HEARTBEATS_OFF =
  'heartbeats are disabled, so RabbitMQ cannot use them to detect an unresponsive worker';

/** The shorter of Celery's and RabbitMQ's timeouts applies, unless RabbitMQ's is 0 (amqp, connection.py). */
function negotiateTimeout({ broker_heartbeat: requested, heartbeat: offered }: SettingValues): Ms {
  return offered === 0 ? requested! : Math.min(requested!, offered!);
}

/**
 * A worker's timer fires `broker_heartbeat_checkrate` times per timeout. It takes its own heartbeat for
 * traffic, so an idle worker sends one at every second tick.
 */
function getIdleInterval(values: SettingValues): Ms {
  return (2 * negotiateTimeout(values)) / values['broker_heartbeat_checkrate']!;
}

export default {
  ...defineSystem({
    title: 'Celery workers with RabbitMQ',
    version: 'celery 5.7.0, amqp 5.4.2, rabbitmq/rabbitmq-server@5b09e55',
    source:
      'celery/app/defaults.py, worker/loops.py; amqp/connection.py heartbeat_tick; rabbit_heartbeat.erl',
    verified: 'source',
    protocol: 'heartbeat',
    transport: 'stream',
    crash: { who: 'a worker', watcher: 'RabbitMQ', next: 'its unacknowledged tasks are redelivered' },
    besides:
      'By default, tasks are acknowledged before they start, so a crash loses running tasks. With task_acks_late, they are redelivered.',
    settings: {
      broker_heartbeat: secondsSetting(
        '120s',
        'Heartbeat timeout. RabbitMQ closes a connection after two such periods without traffic.',
        {
          tune: ['10s', '20s', '30s', '60s', '120s'],
          // If the client disables heartbeats, the broker's value is ignored (amqp 5.4.2, connection.py
          // l.442).
          off: { 0: HEARTBEATS_OFF, none: HEARTBEATS_OFF },
        },
      ),
      heartbeat: secondsSetting(
        '60s',
        'Heartbeat timeout configured in RabbitMQ. The shorter of the two applies, unless this value is 0.',
      ),
      broker_heartbeat_checkrate: numberSetting(
        3,
        'Number of times per timeout that a worker checks its connection. An idle worker sends a heartbeat at every second check.',
      ),
    },
    model: (values) => modelAmqpHeartbeats(negotiateTimeout(values), getIdleInterval(values)),
    conditions: {
      assumed: 'the worker acknowledges no tasks',
      others: [
        {
          when: 'the worker acknowledges a task every second',
          model: (values) =>
            modelAmqpHeartbeats(negotiateTimeout(values), Math.min(1000, getIdleInterval(values))),
        },
      ],
    },
    problem: ({ broker_heartbeat_checkrate: rate }) =>
      rate > 0 ? undefined : 'broker_heartbeat_checkrate must be above 0',
    warning({ broker_heartbeat: requested, heartbeat: offered, broker_heartbeat_checkrate: rate }) {
      if (rate <= 1)
        return 'broker_heartbeat_checkrate is not above 1, so RabbitMQ can disconnect an idle worker between heartbeats';
      return offered > 0 && requested > offered
        ? 'broker_heartbeat is longer than RabbitMQ’s heartbeat, so RabbitMQ’s value applies'
        : undefined;
    },
    falsePositive:
      'unacknowledged tasks run twice: they are redelivered while the first worker is still running them',
    note: 'Without acks_late, a task is acknowledged before it starts, so it never runs twice but is lost if its worker crashes.',
    file,
  }),
  variants: {
    gossip: defineSystem({
      title: 'Celery workers among themselves',
      version: 'celery 5.7.0',
      source:
        'celery/events/state.py HEARTBEAT_EXPIRE_WINDOW; celery/worker/heartbeat.py, consumer/gossip.py',
      verified: 'source',
      protocol: 'heartbeat',
      transport: 'stream',
      crash: {
        who: 'a worker',
        watcher: 'the other workers',
        next: 'other workers report a missed heartbeat',
      },
      settings: {
        'heartbeat-interval': secondsSetting(
          '2s',
          'Heartbeat interval. A worker is considered lost after two intervals.',
          {
            tune: ['2s', '5s', '10s', '30s'],
          },
        ),
      },
      unmodelled: [
        unmodelledStatement(
          '--without-gossip',
          /--without-gossip\b/,
          'This worker does not watch other workers',
        ),
        unmodelledStatement(
          '--without-heartbeat',
          /--without-heartbeat\b/,
          'This worker sends no heartbeat events',
        ),
      ],
      model: ({ 'heartbeat-interval': interval }) => ({
        interval,
        deadlineFrom: 'arrival',
        waits: 'never',
        use: 'fixed',
        with: { timeout: 2 * interval, check: 5000 },
      }),
      limits: 'none',
      note: 'Gossip has no effect on tasks. broker_heartbeat determines when RabbitMQ redelivers them.',
      file: { name: 'celery.service', format: 'flags' },
      log: logLines({
        suspicion: 'missed heartbeat from',
        means: ['A Celery worker missed a peer’s heartbeat', 'Celery workers missed their peers’ heartbeats'],
        suspect: [/missed heartbeat from (?<peer>\S+)/],
        trust: [/sync with (?<peer>\S+)/, /(?<peer>\S+) joined the party/],
      }),
    }),
    redis: defineSystem({
      title: 'Celery tasks with Redis',
      version: 'kombu 5.7.0',
      source: 'kombu/transport/redis.py restore_visible, register_with_event_loop',
      verified: 'source',
      protocol: 'lease',
      transport: 'stream',
      crash: {
        who: 'a worker',
        watcher: 'the other workers, through the age of its task',
        next: 'its task is redelivered',
      },
      redelivery: 'visibility_timeout',
      recognized: /^[^#\n]*broker(?:(?!backend|:\/\/)[^#\n])*?\b(?:rediss?|redis\+socket|sentinel):\/\//im,
      besides:
        'This assumes task_acks_late. By default, a crash loses running tasks, and a task runs twice only if it waits in a worker past the timeout, as with a countdown.',
      settings: {
        visibility_timeout: secondsSetting(
          '3600s',
          'Time after delivery before an unacknowledged task is redelivered.',
          {
            path: ['broker_transport_options.visibility_timeout', 'visibility_timeout'],
          },
        ),
        'longest-task': durationSetting(
          '10m',
          'Duration of your longest task, including its countdown. This is a model input, not a Celery setting.',
        ),
      },
      unmodelled: [
        unmodelledKey(
          ['unacked_restore_interval', 'unacked_restore_throttle'],
          'It sets how often a worker looks for tasks to redeliver',
          { unless: ['10'] },
        ),
      ],
      // A worker never extends the visibility timeout. The model therefore treats the end of a task as the
      // worker's only heartbeat.
      model: ({ visibility_timeout: timeout, 'longest-task': task }) => ({
        interval: task,
        deadlineFrom: 'timestamp',
        waits: 'never',
        use: 'fixed',
        with: { timeout, check: 100_000 },
      }),
      warning: ({ visibility_timeout: timeout, 'longest-task': task }) =>
        task >= timeout
          ? 'visibility_timeout is not longer than your longest task, so that task is redelivered repeatedly'
          : undefined,
      falsePositive: 'a task runs twice',
      note: 'Workers never extend the visibility timeout, so make it longer than your longest task, including countdown and eta. With SQS, the default is 30 minutes and the maximum is 12 hours.',
      file,
    }),
  },
} satisfies System;
