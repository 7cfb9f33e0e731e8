import { defineSystem, durationSetting, type System } from './model/define.ts';

export default {
  ...defineSystem({
    title: 'Temporal services',
    version: 'temporalio/ringpop-go@303a5fe',
    source: 'swim/node.go defaultOptions, swim/ping_request_handler.go',
    verified: 'partly',
    protocol: 'gossip',
    transport: 'stream',
    crash: { who: 'a host', next: 'its peers declare it faulty' },
    settings: {},
    // The timeout of 8 s is the sum of 1.5 s for a direct ping, 1.5 s for indirect pings through three other
    // hosts, and 5 s in which the host can refute the suspicion.
    model: () => ({ interval: 200, use: 'fixed', with: { timeout: 8000, check: 200 } }),
    limits: 'none',
    note: 'The model covers Temporal server hosts, with the defaults of the ringpop library. For activity heartbeats, see temporal:activities.',
  }),
  variants: {
    activities: defineSystem({
      title: 'Temporal activities',
      version: 'temporalio/sdk-go@83fc2bc',
      source: 'internal/internal_task_handlers.go l.45, 2589–2612',
      verified: 'source',
      protocol: 'heartbeat',
      transport: 'stream',
      crash: { who: 'a worker', next: 'its activity is retried' },
      settings: {
        HeartbeatTimeout: durationSetting(
          '30s',
          'Time without a heartbeat before an activity is retried. Temporal sets no default.',
          {
            tune: ['10s', '30s', '60s', '2m', '5m', '10m'],
          },
        ),
        MaxHeartbeatThrottleInterval: durationSetting(
          '60s',
          'Upper limit on heartbeat throttling. The SDK sends at this interval or at 0.8 × HeartbeatTimeout, whichever is shorter.',
        ),
      },
      model: ({ HeartbeatTimeout: timeout, MaxHeartbeatThrottleInterval: maxInterval }) => ({
        interval: Math.min(0.8 * timeout, maxInterval),
        use: 'fixed',
        with: { timeout },
      }),
      limits: 'none',
      falsePositive: 'an activity runs twice: a second attempt starts while the first is still running',
      note: 'The SDK throttles heartbeats to one per 0.8 × HeartbeatTimeout, so a heartbeat can be late by only 20% of the timeout. A shorter MaxHeartbeatThrottleInterval widens this margin. Without HeartbeatTimeout, a dead worker is detected only after StartToCloseTimeout.',
    }),
  },
} satisfies System;
