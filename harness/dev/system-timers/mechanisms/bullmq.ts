/**
 * A worker of BullMQ or Bull renews the lock of its job. Every worker also tries to check for stalled jobs, but
 * a key in Redis admits one check per interval. A check requeues a job without a lock if the previous check
 * marked it, and a renewal removes the mark (lock-manager.ts, extendLocks.lua, moveStalledJobsToWait.lua).
 */
import type { Ms } from '../../../base/model/cluster.ts';
import type { SettingValues } from '../../../catalogue/systems/model/define.ts';
import type { SystemTimers } from '../define.ts';
import { FIXED_DELAY, startBlockingSender } from '../senders.ts';
import type { World } from '../world.ts';

/** The time that a call to Redis takes. The next timer starts after it. */
const CALL_MS = 1;

/** Starts the checks of all workers, and returns the function with which Redis takes or renews the peer's lock. */
function startQueue(world: World, values: SettingValues, workers: number): () => void {
  const { observer, now, suspect } = world;
  const stalledInterval = values['stalledInterval']!;
  let lockedUntil = Number.POSITIVE_INFINITY;
  let checkedUntil = 0;
  let isMarked = false;
  const check = (): void => {
    if (now() < checkedUntil) return;
    checkedUntil = now() + stalledInterval;
    if (isMarked && now() > lockedUntil) suspect();
    isMarked = true;
  };
  // The worst case needs extreme phases, which are not drawn at time 0.
  observer.after(CALL_MS, () => {
    const sender = { interval: stalledInterval + CALL_MS, sleep: FIXED_DELAY };
    startBlockingSender(world, sender, check);
    // The other workers are as far from Redis as the peer, but never fail.
    const healthy = { ...world, peer: observer };
    for (let other = 1; other < workers; other++) startBlockingSender(healthy, sender, check);
  });
  return () => {
    // The worker cannot renew an expired lock, nor finish its job.
    if (now() > lockedUntil) suspect();
    lockedUntil = now() + values['lockDuration']!;
    isMarked = false;
  };
}

const getRenewTime = (values: SettingValues): Ms => values['lockRenewTime'] || values['lockDuration']! / 2;

export default [
  {
    models: ['bullmq'],
    otherNodes: 2,
    start(world, values, workers) {
      const interval = getRenewTime(values) / 2 + CALL_MS;
      startBlockingSender(world, { interval, sleep: FIXED_DELAY }, startQueue(world, values, workers));
    },
  },
  {
    // The timer belongs to the worker, and skips a job that is younger than one period. Each job here ends at its
    // first renewal, and the next one starts at another phase of the timer.
    models: ['bullmq'],
    when: 'the job has just started',
    otherNodes: 2,
    start(world, values, workers) {
      const lock = startQueue(world, values, workers);
      const period = getRenewTime(values) / 2;
      const takeLock = (): void =>
        world.observer.receive(() => {
          lock();
          world.peer.receive(startJob);
        });
      const startJob = (): void => {
        const startedAt = world.now();
        const timer = world.peer.every(period, () => {
          if (startedAt + period >= world.now()) return;
          timer.cancel();
          takeLock();
        });
      };
      takeLock();
    },
  },
  {
    // Bull has one timer for each job (lib/queue.js, processJob).
    models: ['bullmq:bull'],
    otherNodes: 2,
    start(world, values, workers) {
      const interval = getRenewTime(values) + CALL_MS;
      startBlockingSender(world, { interval, sleep: FIXED_DELAY }, startQueue(world, values, workers));
    },
  },
] satisfies SystemTimers[];
