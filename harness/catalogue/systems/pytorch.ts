import {
  defineSystem,
  millisecondsSetting,
  numberSetting,
  type System,
  secondsSetting,
} from './model/define.ts';
import { unmodelledKey } from './model/unmodelled.ts';

/** An agent reads the state of the rendezvous whenever its cache has expired (dynamic_rendezvous.py, sync). */
const STATE_CACHE_MS = 1000;

/** The default of `quorum_tick_ms`, at which torchft's lighthouse looks for a quorum. */
const QUORUM_TICK_MS = 100;

export default {
  ...defineSystem({
    title: 'PyTorch elastic agent (torchrun)',
    version: 'torch 2.16.0',
    source:
      'torch/distributed/elastic/rendezvous/dynamic_rendezvous.py, registry.py, utils.py; elastic/agent/server/api.py; torch/distributed/run.py',
    verified: 'source',
    protocol: 'heartbeat',
    transport: 'stream',
    crash: { who: 'a node', watcher: 'its peers', next: 'it is removed from the rendezvous' },
    settings: {
      keep_alive_max_attempt: numberSetting(3, 'Number of missed heartbeats before a node is removed.', {
        tune: [2, 3, 4, 6, 10, 20],
      }),
      keep_alive_interval: secondsSetting('5s', 'Heartbeat interval.'),
    },
    unmodelled: [
      unmodelledKey('rdzv-backend', 'This backend sends no heartbeats', { when: ['static'] }),
      unmodelledKey('monitor-interval', 'Above 1 s, it sets how often an agent looks for expired nodes', {
        unless: ['0.1'],
      }),
    ],
    model: ({ keep_alive_max_attempt: misses, keep_alive_interval: interval }) => ({
      interval,
      deadlineFrom: 'timestamp',
      waits: 'fixed-delay',
      // An agent reads the shared state, and then writes it.
      requests: 2,
      use: 'fixed',
      with: { timeout: misses * interval, check: Math.min(interval, STATE_CACHE_MS) },
    }),
    warning: ({ keep_alive_max_attempt: misses }) =>
      misses < 2
        ? 'keep_alive_max_attempt is below 2, so healthy nodes are removed between heartbeats'
        : undefined,
    falsePositive: 'a node loses its place in the rendezvous, although its workers keep running',
    besides:
      'Removing a node restarts nobody: workers restart only when one of them fails or a new node waits to join. The default backend for several nodes, static, sends no heartbeats.',
    note: 'Both settings are keys of --rdzv-conf, and need --rdzv-backend=c10d or etcd-v2. Processes that are blocked on a dead node detect the failure only when their collective operation times out, by default after 10 minutes with NCCL.',
  }),
  variants: {
    torchft: defineSystem({
      title: 'torchft replicas',
      version: 'meta-pytorch/torchft@7eb7087',
      source: 'src/lighthouse.rs, manager.rs; torchft/manager.py',
      verified: 'source',
      protocol: 'heartbeat',
      transport: 'stream',
      crash: { who: 'a replica', watcher: 'the lighthouse', next: 'the cluster continues without it' },
      settings: {
        heartbeat_timeout_ms: millisecondsSetting(
          '5s',
          'Time without a heartbeat before a replica is excluded.',
          {
            tune: ['1s', '2s', '3s', '5s', '10s', '20s', '30s'],
          },
        ),
        heartbeat_interval: millisecondsSetting('100ms', 'Heartbeat interval.'),
      },
      model: ({ heartbeat_timeout_ms: timeout, heartbeat_interval: interval }) => ({
        interval,
        deadlineFrom: 'arrival',
        waits: 'fixed-delay',
        use: 'fixed',
        with: { timeout, check: QUORUM_TICK_MS },
      }),
      warning: ({ heartbeat_timeout_ms: timeout, heartbeat_interval: interval }) =>
        interval >= timeout
          ? 'heartbeat_interval is not shorter than heartbeat_timeout_ms, so healthy replicas are excluded between heartbeats'
          : undefined,
      falsePositive: 'a replica’s training is wasted until it rejoins and copies another replica’s state',
    }),
  },
} satisfies System;
