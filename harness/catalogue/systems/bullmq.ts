import { defineSystem, milliseconds, number, type System } from './define.ts';

const settingsWith = (renewals: number) => ({
  lockDuration: milliseconds('30s', 'Time without a renewal until the lock of a job expires.', {
    tune: ['15s', '30s', '60s', '2m', '4m'],
  }),
  stalledInterval: milliseconds(
    '30s',
    'How often some worker looks for jobs without a lock. It moves those that were active at its last look.',
    {
      tune: ['5s', '15s', '30s', '60s'],
      ...(renewals === 1 && {
        off: { 0: 'nobody looks for jobs without a lock, so those of a dead worker stay' },
      }),
    },
  ),
  lockRenewTime: milliseconds(
    '0s',
    `Locks are renewed ${renewals === 2 ? 'twice in' : 'after'} this time. 0: half of lockDuration.`,
  ),
  maxStalledCount: number(1, 'A job that lost its lock more often than this fails.'),
});

/** @param renewals in each `lockRenewTime` */
function workers(
  about: Pick<System, 'title' | 'version' | 'source' | 'call' | 'note'>,
  renewals: number,
): System {
  return defineSystem({
    ...about,
    verified: 'source',
    protocol: 'lease',
    transport: 'stream',
    crash: { who: 'a worker', next: 'another worker picks up its job' },
    settings: settingsWith(renewals),
    model({ lockDuration: lock, lockRenewTime: renewed, stalledInterval: check }) {
      const interval = (renewed || lock / 2) / renewals;
      return {
        interval,
        use: 'fixed',
        // a check only moves jobs that the one before it had marked, and each renewal removes the mark
        with: { timeout: Math.max(lock, check), check },
        holder: { interval, use: 'fixed', with: { timeout: lock }, final: true },
      };
    },
    problem: ({ stalledInterval, maxStalledCount }) =>
      stalledInterval > 0 && maxStalledCount >= 0
        ? undefined
        : 'stalledInterval must be above 0, and maxStalledCount must not be below',
    warning({ lockDuration: lock, lockRenewTime: renewed, stalledInterval: check }) {
      if (renewed / renewals >= lock)
        return 'lockRenewTime is so long that locks expire before they are renewed';
      return lock < check
        ? 'lockDuration is shorter than stalledInterval, so more jobs are done twice, and none sooner after a crash'
        : undefined;
    },
    together: ({ lockDuration: lock, stalledInterval: check }, changed) =>
      changed === 'lockDuration' && lock < check ? { stalledInterval: lock } : {},
    falsePositive: 'a job runs twice: a second worker starts it while the first is still working on it',
  });
}

export default {
  ...workers(
    {
      title: 'BullMQ workers',
      version: 'taskforcesh/bullmq@352d3c7',
      source: 'classes/worker.ts l.245–289; classes/lock-manager.ts; commands/moveStalledJobsToWait-9.lua',
      call: 'new Worker',
      note: 'The usual cause is not the network, but a job that keeps the event loop of its worker busy. These are options of `new Worker()`.',
    },
    2,
  ),
  variants: {
    bull: {
      ...workers(
        {
          title: 'Bull queues',
          version: 'OptimalBits/bull@18004a0',
          source: 'lib/queue.js l.227–240, 1143–1160',
          call: 'new Queue',
          note: 'The usual cause is not the network, but a job that keeps the event loop busy. These are `settings` of `new Queue()`.',
        },
        1,
      ),
      // BullMQ has them in its workers
      recognized:
        /\bnew\s+(?:Bull|Queue)\s*\([^;]{0,2000}\bsettings:\s*\{|require\(["']bull["']\)|from\s+["']bull["']/,
    },
  },
} satisfies System;
