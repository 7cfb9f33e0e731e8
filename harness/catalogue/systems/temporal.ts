import { defineSystem, durationSetting, type System, type SystemDetectorModel } from './model/define.ts';
import { tabulateDelay } from './model/random-timing.ts';

// The defaults of ringpop, which Temporal does not change.
const PROTOCOL_PERIOD_MS = 200;
const PING_TIMEOUT_MS = 1500;
const SUSPECT_PERIOD_MS = 5000;

/** A judgement call: in a large cluster, the worst case leaves out the slowest of 10,000 crashes. */
const WORST_QUANTILE = 0.9999;
/** The SDK's defaultRPCTimeout. */
const RPC_TIMEOUT_MS = 10_000;

/**
 * Each host pings the others in shuffled rounds, so on average some host pings a given one once per period. The
 * wait for that ping is nearly exponential, but ends within two rounds.
 */
function modelRingpop(nodes: number): SystemDetectorModel {
  const others = Math.max(1, nodes - 1);
  // A third host repeats a failed ping, with the same timeout.
  const probes = others > 1 ? 2 : 1;
  const randomDelay = tabulateDelay((luck) => {
    const periods = Math.min(2 * others - 1, -Math.log(1 - WORST_QUANTILE * luck()));
    return Math.max(0, periods - 1) * PROTOCOL_PERIOD_MS;
  });
  return {
    interval: PROTOCOL_PERIOD_MS,
    deadlineFrom: 'probe',
    waits: 'fixed-rate',
    maxRoundTrip: PING_TIMEOUT_MS,
    probe: { timeout: probes * PING_TIMEOUT_MS, fatalRoundTrip: SUSPECT_PERIOD_MS },
    use: 'fixed',
    with: {
      timeout: PROTOCOL_PERIOD_MS + probes * PING_TIMEOUT_MS + SUSPECT_PERIOD_MS,
      randomDelay,
      firstProbes: `${PING_TIMEOUT_MS}ms:${probes}`,
    },
  };
}

export default {
  ...defineSystem({
    title: 'Temporal services',
    version: 'temporalio/ringpop-go v0.1.3, Temporal server v1.33.0',
    source: 'swim/node.go, gossip.go, ping_request_handler.go; common/membership/ringpop/factory.go',
    verified: 'source',
    protocol: 'gossip',
    transport: 'stream',
    crash: { who: 'a host', watcher: 'its peers', next: 'a peer declares it faulty' },
    settings: {},
    defaultNodes: 4,
    model: (_, { nodes }) => modelRingpop(nodes),
    limits: 'none',
    note: 'The model covers Temporal server hosts, until the first of them declares the failure. Gossip then tells the others. For activity heartbeats, see temporal:activities.',
  }),
  variants: {
    activities: defineSystem({
      title: 'Temporal activities',
      version: 'Temporal Go SDK v1.53.0, server v1.33.0',
      source: 'internal/internal_task_handlers.go; service/history/workflow/timer_sequence.go',
      verified: 'source',
      protocol: 'heartbeat',
      transport: 'stream',
      crash: { who: 'a worker', watcher: 'the server', next: 'its activity is retried' },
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
        deadlineFrom: 'arrival',
        waits: 'fixed-delay',
        // The SDK cancels an activity whose heartbeat times out.
        maxRoundTrip: Math.min(RPC_TIMEOUT_MS, Math.max(1000, Math.min(0.8 * timeout, maxInterval))),
        use: 'fixed',
        with: { timeout },
      }),
      limits: 'none',
      falsePositive: 'an activity runs twice: a second attempt starts while the first is still running',
      note: 'The model assumes that the activity heartbeats often. The SDK throttles that to one per 0.8 × HeartbeatTimeout, so a heartbeat can be late by only 20% of the timeout. A shorter MaxHeartbeatThrottleInterval widens this margin. Without HeartbeatTimeout, a dead worker is detected only after StartToCloseTimeout.',
    }),
  },
} satisfies System;
