/**
 * Checks of which only one is under way at a time. Each has a timeout, and what follows depends on its outcome
 * (Elasticsearch's and OpenSearch's FollowersChecker.java and LeaderChecker.java, ScyllaDB's gossiper.cc and
 * failure_detector.cc, Ignite's ServerImpl.java).
 */
import type { Ms } from '../../../base/model/cluster.ts';
import type { SystemTimers } from '../define.ts';
import { sendPing } from '../senders.ts';
import type { World } from '../world.ts';

/** Sends one request. A reply after the timeout is discarded. */
function request(world: World, timeout: Ms, done: (answered: boolean) => void): void {
  let isOpen = true;
  const finish = (answered: boolean): void => {
    if (!isOpen) return;
    isOpen = false;
    timer.cancel();
    done(answered);
  };
  const timer = world.observer.after(timeout, () => finish(false));
  sendPing(world, () => finish(true));
}

function listElasticsearchTimers(kind: string, models: readonly string[]): SystemTimers {
  const prefix = `cluster.fault_detection.${kind}`;
  return {
    models,
    start(world, values) {
      let failures = 0;
      const check = (): void =>
        request(world, values[`${prefix}.timeout`]!, (answered) => {
          failures = answered ? 0 : failures + 1;
          if (failures >= values[`${prefix}.retry_count`]!) world.suspect();
          else world.observer.after(values[`${prefix}.interval`]!, check);
        });
      check();
    },
  };
}

function startScyllaEchoes(world: World, setting: Ms): void {
  const limit = 2000 + setting;
  let lastReply = 0;
  const echo = (): void =>
    request(world, limit, (answered) => {
      if (answered) lastReply = world.now();
      else if (world.now() - lastReply > limit) return world.suspect();
      world.observer.after(2000, echo);
    });
  echo();
}

function startScyllaRaftPings(world: World, pingTimeout: Ms): void {
  let deadline = 2000;
  const ping = (): void => {
    const nextPing = world.now() + 100;
    request(world, Math.min(pingTimeout, deadline - world.now()), (answered) => {
      if (answered) deadline = world.now() + 2000;
      else if (deadline <= Math.max(nextPing, world.now())) return world.suspect();
      world.observer.after(Math.max(0, nextPing - world.now()), ping);
    });
  };
  ping();
}

/** The first address has what is left of the timeout since the last acknowledgement, and each other all of it. */
function startIgniteRing(world: World, timeout: Ms, addresses: number): void {
  const interval = Math.min(timeout / 3, 500);
  const send = (address: number): void =>
    request(world, address === 1 ? timeout - interval : timeout, (answered) => {
      if (answered) world.observer.after(interval, () => send(1));
      else if (address < addresses) send(address + 1);
      else world.suspect();
    });
  send(1);
}

export default [
  listElasticsearchTimers('follower_check', ['elasticsearch', 'opensearch']),
  listElasticsearchTimers('leader_check', ['elasticsearch:leader-check', 'opensearch:leader-check']),
  {
    models: ['scylladb'],
    start: (world, values) => startScyllaEchoes(world, values['failure_detector_timeout_in_ms']!),
  },
  {
    models: ['scylladb:raft'],
    start: (world, values) =>
      startScyllaRaftPings(world, values['direct_failure_detector_ping_timeout_in_ms']!),
  },
  {
    models: ['ignite'],
    start: (world, values) => startIgniteRing(world, values['failureDetectionTimeout']!, 1),
  },
  {
    models: ['ignite'],
    when: 'the node has two addresses',
    start: (world, values) => startIgniteRing(world, values['failureDetectionTimeout']!, 2),
  },
] satisfies SystemTimers[];
