/**
 * RabbitMQ compares the bytes received on a connection once per heartbeat timeout, and closes it at the second
 * comparison in a row without a change (rabbit_heartbeat.erl).
 */
import type { Ms } from '../../../base/model/cluster.ts';
import type { SettingValues } from '../../../catalogue/systems/model/define.ts';
import type { SystemTimers } from '../define.ts';
import type { World } from '../world.ts';

/** Starts the broker's timer, and returns the function with which the client sends a frame. */
function startBroker({ observer, suspect }: World, timeout: Ms): () => void {
  let frames = 0;
  let framesSeen = 0;
  let unchanged = 0;
  observer.every(timeout, () => {
    unchanged = frames === framesSeen ? unchanged + 1 : 0;
    framesSeen = frames;
    if (unchanged === 2) suspect();
  });
  return () => observer.receive(() => frames++);
}

/**
 * Celery's timer notices one tick late that a frame was sent, even its own heartbeat, and only then starts to
 * wait (celery/worker/loops.py; amqp/connection.py, heartbeat_tick). Returns the function that sends a frame.
 */
function startCelery(world: World, values: SettingValues): () => void {
  const timeout = Math.min(values['broker_heartbeat']!, values['heartbeat']!);
  const period = timeout / values['broker_heartbeat_checkrate']!;
  const deliver = startBroker(world, timeout);
  let frames = 0;
  let framesSeen = 0;
  let sentAt = Number.NEGATIVE_INFINITY;
  const send = (): void => {
    frames++;
    deliver();
  };
  // The timer is set again after each tick, so a period is always a little longer than asked.
  world.peer.every(period + 1, () => {
    if (frames !== framesSeen) sentAt = world.now();
    framesSeen = frames;
    if (world.now() <= sentAt + period) return;
    send();
    sentAt = world.now();
  });
  return send;
}

export default [
  {
    // pika/heartbeat.py
    models: ['rabbitmq'],
    start: (world, { heartbeat }) => void world.peer.every(heartbeat! / 2, startBroker(world, heartbeat!)),
  },
  {
    models: ['rabbitmq'],
    when: 'the client sends a message every second',
    start: (world, { heartbeat }) => void world.peer.every(1000, startBroker(world, heartbeat!)),
  },
  {
    models: ['celery'],
    start: (world, values) => void startCelery(world, values),
  },
  {
    models: ['celery'],
    when: 'the worker acknowledges a task every second',
    start: (world, values) => void world.peer.every(1000, startCelery(world, values)),
  },
] satisfies SystemTimers[];
