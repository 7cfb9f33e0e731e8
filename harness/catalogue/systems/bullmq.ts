import type { Ms } from '../../base/model/cluster.ts';
import {
  defineSystem,
  type ModelledCluster,
  millisecondsSetting,
  numberSetting,
  type SettingValues,
  type System,
  type SystemConditions,
  type SystemDetectorModel,
} from './model/define.ts';
import { tabulateDelay } from './model/random-timing.ts';
import { ENABLED, unmodelledKey } from './model/unmodelled.ts';

const defineWorkerSettings = (renewals: number) => ({
  lockDuration: millisecondsSetting('30s', 'Time without a renewal before a job’s lock expires.', {
    tune: ['15s', '30s', '60s', '2m', '4m'],
  }),
  stalledInterval: millisecondsSetting(
    '30s',
    'How often a worker checks for stalled jobs. It requeues jobs that have no lock and were already active at the previous check.',
    {
      tune: ['5s', '15s', '30s', '60s'],
      ...(renewals === 1 && {
        off: { 0: 'the check for stalled jobs is disabled, so a dead worker’s jobs are never requeued' },
      }),
    },
  ),
  lockRenewTime: millisecondsSetting(
    '0s',
    `Locks are renewed ${renewals === 2 ? 'twice' : 'once'} in this period. 0 means half of lockDuration.`,
  ),
  maxStalledCount: numberSetting(1, 'Number of times a job can stall without being marked as failed.'),
});

const getRenewTime = (values: SettingValues): Ms => values['lockRenewTime'] || values['lockDuration']! / 2;

/**
 * The first check for stalled jobs after a renewal marks the job, and a later one requeues it once its lock has
 * expired. Redis admits one check per stalledInterval, so the same worker keeps running them. If that worker
 * crashes, the checks stop until the timer of another one fires.
 */
function modelRenewals(
  schedule: Pick<SystemDetectorModel, 'interval' | 'jitter'>,
  values: SettingValues,
  { nodes }: ModelledCluster,
): SystemDetectorModel {
  const lock = values['lockDuration']!;
  const period = values['stalledInterval']!;
  const workers = Math.max(2, nodes);
  const timeout = Math.max(lock, period);
  const randomDelay = tabulateDelay((random) => {
    const nextCheck = random() * period;
    const ranChecks = random() > 1 - 1 / workers;
    // The earliest of the other workers' timers, each at a uniform phase.
    const handover = ranChecks ? period * (1 - (1 - random()) ** (1 / (workers - 1))) : 0;
    const markedAt = nextCheck + handover;
    return markedAt + period * Math.max(1, Math.ceil((lock - markedAt) / period)) - timeout;
  });
  return {
    ...schedule,
    deadlineFrom: 'arrival',
    waits: 'fixed-delay',
    use: 'fixed',
    // Each check awaits its reply too. The first comes half a round trip later on average, and the second a whole one.
    with: { timeout, randomDelay, backdate: -1.5 },
    holder: { interval: schedule.interval, use: 'fixed', with: { timeout: lock }, final: true },
  };
}

/**
 * BullMQ's timer skips a job that is younger than one period, so the first renewal comes after one to two
 * periods.
 */
const conditions: SystemConditions = {
  assumed: 'the job’s lock has been renewed before',
  others: [
    {
      when: 'the job has just started',
      model: (values, cluster) =>
        modelRenewals({ interval: 0.75 * getRenewTime(values), jitter: 1 / 3 }, values, cluster),
    },
  ],
};

/**
 * Defines the model of BullMQ or Bull workers.
 * @param renewals the number of lock renewals per `lockRenewTime`
 */
function defineWorkers(
  about: Pick<System, 'title' | 'version' | 'source' | 'call' | 'note' | 'conditions'>,
  renewals: number,
): System {
  return defineSystem({
    ...about,
    verified: 'source',
    protocol: 'lease',
    transport: 'stream',
    crash: {
      who: 'a worker',
      watcher: 'the other workers, through the lock of its job',
      next: 'another worker picks up its job',
    },
    settings: defineWorkerSettings(renewals),
    unmodelled: [
      unmodelledKey(
        'skipStalledCheck',
        'This worker requeues no stalled jobs, so recovery depends on other workers',
        { when: ENABLED },
      ),
      unmodelledKey('skipLockRenewal', 'Every job that runs longer than lockDuration loses its lock', {
        when: ENABLED,
      }),
    ],
    defaultNodes: 3,
    model: (values, cluster) => modelRenewals({ interval: getRenewTime(values) / renewals }, values, cluster),
    problem: ({ stalledInterval, maxStalledCount }) =>
      stalledInterval > 0 && maxStalledCount >= 0
        ? undefined
        : 'stalledInterval must be above 0, and maxStalledCount must not be negative',
    warning({ lockDuration: lock, lockRenewTime: renewTime, stalledInterval: check }) {
      if (renewTime / renewals >= lock)
        return 'lockRenewTime is so long that locks expire before they are renewed';
      return lock < check
        ? 'lockDuration is shorter than stalledInterval, so more jobs run twice, and recovery from a crash is no faster'
        : undefined;
    },
    together: ({ lockDuration: lock, stalledInterval: check }, changed) =>
      changed === 'lockDuration' && lock < check ? { stalledInterval: lock } : {},
    falsePositive: 'a job runs twice: a second worker starts it while the first is still working on it',
  });
}

export default {
  ...defineWorkers(
    {
      title: 'BullMQ workers',
      version: 'bullmq 6.9.0',
      source: 'classes/worker.js, lock-manager.js; commands/moveStalledJobsToWait-9.lua, extendLocks-1.lua',
      call: 'new Worker',
      conditions,
      note: 'Jobs usually stall because they block the worker’s event loop, not because of the network. The settings are options of `new Worker()`.',
    },
    2,
  ),
  variants: {
    bull: {
      ...defineWorkers(
        {
          title: 'Bull queues',
          version: 'bull 4.16.5',
          source: 'lib/queue.js; lib/commands/moveStalledJobsToWait-7.lua, extendLock-2.lua',
          call: 'new Queue',
          note: 'Jobs usually stall because they block the event loop, not because of the network. Set these values in the `settings` option of `new Queue()`.',
        },
        1,
      ),
      // This pattern tells Bull from BullMQ. Bull takes these options in a queue's `settings`, whereas BullMQ
      // takes them in its workers.
      recognized:
        /\bnew\s+(?:Bull|Queue)\s*\([^;]{0,2000}\bsettings:\s*\{|require\(["']bull["']\)|from\s+["']bull["']/,
    },
  },
} satisfies System;
