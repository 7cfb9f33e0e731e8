import { defineSystem, duration, type System } from './define.ts';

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
    // a ping and the pings of three other hosts fail after 1.5 s each, and then the host has 5 s to refute the suspicion
    model: () => ({ interval: 200, use: 'fixed', with: { timeout: 8000, check: 200 } }),
    limits: 'none',
    note: 'For hosts of the Temporal server, with the defaults of its library ringpop. For heartbeats of activities, see temporal:activities.',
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
        HeartbeatTimeout: duration(
          '30s',
          'Time without a heartbeat until an activity is tried again. It has no default.',
          {
            tune: ['10s', '30s', '60s', '2m', '5m', '10m'],
          },
        ),
        MaxHeartbeatThrottleInterval: duration(
          '60s',
          'Heartbeats are sent no more often than this, and than every 0.8 × HeartbeatTimeout.',
        ),
      },
      model: ({ HeartbeatTimeout: timeout, MaxHeartbeatThrottleInterval: longest }) => ({
        interval: Math.min(0.8 * timeout, longest),
        use: 'fixed',
        with: { timeout },
      }),
      limits: 'none',
      falsePositive: 'an activity runs twice: a second attempt starts while the first is still running',
      note: 'However often the activity reports, the SDK sends after 0.8 × HeartbeatTimeout, so heartbeats can be late by a fifth of it only. A shorter MaxHeartbeatThrottleInterval gives more time. Without HeartbeatTimeout, a dead worker is noticed after StartToCloseTimeout.',
    }),
  },
} satisfies System;
