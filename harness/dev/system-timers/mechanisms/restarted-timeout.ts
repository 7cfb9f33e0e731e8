/**
 * A timer that each message from the peer restarts (Kafka's GroupMetadataManager.java and FollowerState.java,
 * Flink's DefaultHeartbeatMonitor.java, the socket timeout in ZooKeeper's LearnerHandler.java).
 */
import type { Ms } from '../../../base/model/cluster.ts';
import type { SystemTimers } from '../define.ts';
import { FIXED_RATE, sendPing, startBlockingSender } from '../senders.ts';
import type { World } from '../world.ts';

/** Returns the function that restarts the timer. */
function startTimeout({ observer, suspect }: World, timeout: Ms): () => void {
  let timer = observer.after(timeout, suspect);
  return () => {
    timer.cancel();
    timer = observer.after(timeout, suspect);
  };
}

function startPings(world: World, interval: Ms, timeout: Ms): void {
  const restart = startTimeout(world, timeout);
  world.observer.every(interval, () => sendPing(world, restart));
}

/** A request to a peer that is down fails at once, and Flink gives up after two such failures in a row. */
function startRefusedRequests(world: World, interval: Ms, timeout: Ms): void {
  const { observer, sendRefusable, suspect } = world;
  const restart = startTimeout(world, timeout);
  let failures = 0;
  observer.every(interval, () => {
    sendPing(world, restart);
    sendRefusable((isDelivered) => {
      failures = isDelivered ? 0 : failures + 1;
      if (failures >= 2) suspect();
    });
  });
}

/** The default of a consumer's request.timeout.ms. */
const KAFKA_REQUEST_TIMEOUT_MS = 30_000;

/** At each ping, ZooKeeper's leader looks at its oldest unacknowledged proposal (LearnerHandler.java). */
function startProposals(world: World, pingInterval: Ms, timeout: Ms): void {
  const restart = startTimeout(world, timeout);
  const unacknowledged: Ms[] = [];
  world.observer.every(100, () => {
    unacknowledged.push(world.now());
    sendPing(world, () => {
      unacknowledged.shift();
      restart();
    });
  });
  world.observer.every(pingInterval, () => {
    if (world.now() - (unacknowledged[0] ?? world.now()) >= timeout) world.suspect();
  });
}

export default [
  {
    // The consumer's heartbeat thread looks every 100 ms whether a heartbeat is due (AbstractCoordinator.java).
    models: ['kafka', 'kafka:2.8'],
    start(world, values) {
      const nextInterval = (): Ms => values['heartbeat.interval.ms']! + world.between(0, 100);
      const restart = startTimeout(world, values['session.timeout.ms']!);
      world.peer.every(nextInterval, () => {
        const sentAt = world.now();
        // After a request has timed out, so do those that would find the coordinator again.
        world.observer.receive(() => 2 * (world.now() - sentAt) <= KAFKA_REQUEST_TIMEOUT_MS && restart());
      });
    },
  },
  {
    models: ['kafka:new-protocol'],
    start(world, values) {
      const restart = startTimeout(world, values['group.consumer.session.timeout.ms']!);
      const interval = values['group.consumer.heartbeat.interval.ms']!;
      // Only one request is in flight at a time (RequestState.java).
      startBlockingSender(
        world,
        { interval, sleep: FIXED_RATE, requestTimeout: KAFKA_REQUEST_TIMEOUT_MS },
        restart,
      );
    },
  },
  {
    // The leader holds a fetch for 500 ms if it has no news, and the follower sends the next one at once.
    models: ['kafka:quorum'],
    start(world, values) {
      const restart = startTimeout(world, values['controller.quorum.fetch.timeout.ms']!);
      const fetchRecords = (): void => {
        restart();
        const sentAt = world.now();
        const readReply = (): void => {
          // A follower drops a fetch after controller.quorum.request.timeout.ms. Only the link counts here.
          if (world.now() - sentAt <= 2000 || world.wasPeerSilent()) fetchRecords();
        };
        world.peer.receive(() => world.peer.after(500, () => world.observer.receive(readReply)));
      };
      fetchRecords();
    },
  },
  {
    models: ['flink'],
    start: (world, values) => startPings(world, values['heartbeat.interval']!, values['heartbeat.timeout']!),
  },
  {
    models: ['flink'],
    when: 'its host refuses connections',
    start: (world, values) =>
      startRefusedRequests(world, values['heartbeat.interval']!, values['heartbeat.timeout']!),
  },
  {
    models: ['zookeeper'],
    start: (world, { tickTime, syncLimit }) => startPings(world, tickTime! / 2, tickTime! * syncLimit!),
  },
  {
    models: ['zookeeper'],
    when: 'writes are continuous',
    start: (world, { tickTime, syncLimit }) => startProposals(world, tickTime! / 2, tickTime! * syncLimit!),
  },
] satisfies SystemTimers[];
