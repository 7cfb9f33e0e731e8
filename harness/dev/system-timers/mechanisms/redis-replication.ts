/**
 * Redis runs replicationCron once a second (replication.c). The master pings in every nth run, and the replica
 * compares whole seconds since it last received anything.
 */
import type { SettingValues } from '../../../catalogue/systems/model/define.ts';
import type { SystemTimers } from '../define.ts';
import type { World } from '../world.ts';

/** Returns the function with which the master sends data. */
function startCrons({ observer, peer, now, between, suspect }: World, values: SettingValues): () => void {
  const runsPerPing = values['repl-ping-replica-period']! / 1000;
  const readSeconds = (): number => Math.floor(now() / 1000);
  let heardAt = 0;
  let runs = Math.floor(between(0, runsPerPing));
  const send = (): void =>
    observer.receive(() => {
      heardAt = readSeconds();
    });
  peer.every(1000, () => {
    if (runs++ % runsPerPing === 0) send();
  });
  observer.every(1000, () => {
    if (readSeconds() - heardAt > values['repl-timeout']! / 1000) suspect();
  });
  return send;
}

export default [
  { models: ['redis'], start: (world, values) => void startCrons(world, values) },
  {
    models: ['redis'],
    when: 'the master gets a write every second',
    start: (world, values) => void world.peer.every(1000, startCrons(world, values)),
  },
] satisfies SystemTimers[];
