/**
 * A follower of etcd's Raft library counts ticks, and campaigns after a random number of them (raft.go,
 * tickElection). TiKV's raft-rs and CockroachDB's fork count in the same way.
 */
import type { Ms } from '../../../base/model/cluster.ts';
import type { SettingValues } from '../../../catalogue/systems/model/define.ts';
import type { SystemTimers } from '../define.ts';
import { startPushing } from '../senders.ts';
import type { World } from '../world.ts';

interface RaftTicks {
  readonly tick: Ms;
  readonly heartbeat: number;
  readonly election: number;
  /** The number of different election timeouts. */
  readonly spread: number;
}

function startFollower(world: World, ticks: RaftTicks, messageEvery: Ms): void {
  const { observer, between, suspect } = world;
  const limit = ticks.election + Math.floor(between(0, ticks.spread));
  let elapsed = 0;
  startPushing(world, messageEvery, () => {
    elapsed = 0;
  });
  observer.every(ticks.tick, () => {
    elapsed++;
    if (elapsed >= limit) suspect();
  });
}

/** Returns the timers with an idle leader, and with one whose log entries also reset the count. */
function listTimers(model: string, readTicks: (values: SettingValues) => RaftTicks): SystemTimers[] {
  const startWith = (messagesPerHeartbeat: number) => (world: World, values: SettingValues) => {
    const ticks = readTicks(values);
    startFollower(world, ticks, (ticks.heartbeat * ticks.tick) / messagesPerHeartbeat);
  };
  return [
    { models: [model], hasRareExtremes: true, start: startWith(1) },
    { models: [model], when: 'writes are continuous', start: startWith(15) },
  ];
}

function toEtcdTicks(heartbeatInterval: Ms, electionTimeout: Ms): RaftTicks {
  const election = Math.floor(electionTimeout / heartbeatInterval);
  return { tick: heartbeatInterval, heartbeat: 1, election, spread: election };
}

export default [
  ...listTimers('etcd', (values) => toEtcdTicks(values['heartbeat-interval']!, values['election-timeout']!)),
  ...listTimers('tikv:pd', (values) => toEtcdTicks(values['tick-interval']!, values['election-interval']!)),
  ...listTimers('tikv', (values) => ({
    tick: values['raftstore.raft-base-tick-interval']!,
    heartbeat: values['raftstore.raft-heartbeat-ticks']!,
    election: values['raftstore.raft-election-timeout-ticks']!,
    spread: values['raftstore.raft-election-timeout-ticks']!,
  })),
  ...listTimers('cockroachdb:raft', (values) => ({
    tick: values['COCKROACH_RAFT_TICK_INTERVAL']!,
    heartbeat: values['COCKROACH_RAFT_HEARTBEAT_INTERVAL_TICKS']!,
    election: values['COCKROACH_RAFT_ELECTION_TIMEOUT_TICKS']!,
    spread: values['COCKROACH_RAFT_ELECTION_TIMEOUT_JITTER_TICKS']!,
  })),
] satisfies SystemTimers[];
