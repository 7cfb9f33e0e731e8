import { defineSystem } from './model/define.ts';

export default defineSystem({
  title: 'Sidekiq processes',
  version: 'sidekiq/sidekiq@1bb4aa0',
  source: 'lib/sidekiq/launcher.rb start_heartbeat; redis_connection.rb',
  verified: 'source',
  protocol: 'heartbeat',
  transport: 'stream',
  crash: { who: 'a process', watcher: 'Redis, through the expiry of its key', next: 'it is considered dead' },
  besides:
    'With super_fetch (Sidekiq Pro), a later check for orphaned jobs requeues the jobs of dead processes. Without super_fetch, those jobs are lost.',
  settings: {},
  model: () => ({
    interval: 10_000,
    deadlineFrom: 'arrival',
    waits: 'fixed-delay',
    requests: 3,
    // The timeout of Sidekiq's connections to Redis.
    maxRoundTrip: 3000,
    use: 'fixed',
    with: { timeout: 60_000 },
  }),
  limits: 'none',
  falsePositive: 'jobs run twice if you use super_fetch, which requeues the jobs of a dead process',
  note: 'The interval and the timeout are not configurable. Without super_fetch (Sidekiq Pro), the jobs of a dead process are lost.',
});
