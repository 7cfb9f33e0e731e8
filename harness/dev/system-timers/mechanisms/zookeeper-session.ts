/**
 * Each request or ping of a ZooKeeper client moves its session into the bucket of a later tick, and the leader
 * empties one bucket per tick (ClientCnxn.java, ExpiryQueue.java, Learner.java).
 */
import type { Ms } from '../../../base/model/cluster.ts';
import type { SettingValues } from '../../../catalogue/systems/model/define.ts';
import type { SystemTimers } from '../define.ts';
import { startPushing } from '../senders.ts';
import type { World } from '../world.ts';

/** Returns the function with which the leader renews the session. */
function startSession({ observer, now, between, suspect }: World, timeout: Ms, tick: Ms): () => void {
  const clockOffset = between(0, tick);
  const scheduleExpiry = () => {
    const clock = now() + clockOffset;
    return observer.after((Math.floor((clock + timeout) / tick) + 1) * tick - clock, suspect);
  };
  let expiry = scheduleExpiry();
  return () => {
    expiry.cancel();
    expiry = scheduleExpiry();
  };
}

/** A client pings after half of its read timeout, which is two thirds of the session timeout. */
function startPings(world: World, timeout: Ms, deliver: () => void): void {
  startPushing(world, Math.floor((timeout * 2) / 3) / 2, deliver);
}

function grantTimeout({ sessionTimeout, tickTime }: SettingValues): Ms {
  return Math.min(Math.max(sessionTimeout!, 2 * tickTime!), 20 * tickTime!);
}

export default [
  {
    models: ['zookeeper:session'],
    start(world, values) {
      const timeout = grantTimeout(values);
      startPings(world, timeout, startSession(world, timeout, values['tickTime']!));
    },
  },
  {
    models: ['zookeeper:session'],
    when: 'the client is on a follower',
    start(world, values) {
      const timeout = grantTimeout(values);
      const renew = startSession(world, timeout, values['tickTime']!);
      let wasHeard = false;
      startPings(world, timeout, () => {
        wasHeard = true;
      });
      world.observer.every(values['tickTime']! / 2, () => {
        if (wasHeard) renew();
        wasHeard = false;
      });
    },
  },
  {
    models: ['zookeeper:session'],
    when: 'the client sends ten requests per second',
    start(world, values) {
      startPushing(world, 100, startSession(world, grantTimeout(values), values['tickTime']!));
    },
  },
  {
    models: ['kafka:zookeeper'],
    start(world, values) {
      const timeout = values['zookeeper.session.timeout.ms']!;
      startPings(world, timeout, startSession(world, timeout, 2000));
    },
  },
] satisfies SystemTimers[];
