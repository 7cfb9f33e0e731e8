import { logLines } from './logs/lines.ts';
import { defineSystem, deriveSystemWithDefaults, millisecondsSetting, type System } from './model/define.ts';
import { unmodelledKey } from './model/unmodelled.ts';
import { defineRealSentinelSystem } from './run/redis-sentinel.ts';

const redis = defineSystem({
  title: 'Redis Sentinel',
  version: 'redis/redis@4f8cdc2',
  source: 'src/sentinel.c sentinelSendPeriodicCommands, sentinelCheckSubjectivelyDown, sentinelTimer',
  verified: 'source',
  protocol: 'probe',
  transport: 'stream',
  crash: {
    who: 'the master',
    watcher: 'the Sentinels',
    next: 'a replica takes over',
    // sentinel.c, sentinelStartFailoverIfNeeded.
    splitVote: 'A split vote adds twice failover-timeout, which makes 6 min by default.',
    // A Sentinel asks the others whether the master is down, and then for their votes.
    election: { roundTrips: 2 },
    // The other Sentinels agree within a second, and one Sentinel starts the failover up to a second after
    // that.
    takes: (detectionTime, random) => detectionTime() + 1000 * (random() + random()),
  },
  recognized: /^[ \t]*sentinel\s+(?:monitor|down-after-milliseconds|known-sentinel)\s/im,
  settings: {
    'down-after-milliseconds': millisecondsSetting(
      '30s',
      'Time without a valid reply before a node is marked as subjectively down.',
      {
        tune: ['1s', '2s', '3s', '5s', '10s', '15s', '20s', '30s', '45s', '60s'],
        path: ['sentinel.down-after-milliseconds', 'down-after-milliseconds'],
      },
    ),
  },
  unmodelled: [
    unmodelledKey(['replica-priority', 'slave-priority'], 'With 0, this replica is never promoted', {
      when: ['0'],
    }),
  ],
  // A Sentinel measures from the first unanswered ping, which it sends up to a second after the last reply.
  model: (values) => {
    const downAfter = values['down-after-milliseconds'];
    const interval = Math.min(1000, downAfter);
    return {
      interval,
      deadlineFrom: 'probe',
      waits: 'fixed-delay',
      // It closes a connection whose ping is older than half of the timeout. The new one needs two round trips.
      maxRoundTrip: downAfter / 2,
      use: 'fixed',
      with: { timeout: downAfter + interval, check: 100 },
    };
  },
  limits: 'none',
  // Sentinel parses the timeout with `atoi` (sentinel.c), so `5s` means 5 ms.
  ignoresUnits: true,
  note: 'The model covers the time until one Sentinel marks the node as subjectively down. A failover also requires a quorum of Sentinels to agree.',
  // Both were measured with Redis (docs/failovers.md).
  lossMitigations: {
    'split-brain':
      'Set min-replicas-to-write 1 and min-replicas-max-lag 2 on every data server. A master that has lost its replicas then rejects writes after a few seconds, which limits the loss but does not prevent it.',
    'restart-without-data':
      'Set appendonly yes on every data server, so that a restarted master still has its data.',
  },
  file: {
    name: 'sentinel.conf',
    format: 'words',
    own: /^sentinel\s/m,
    note: 'Apply the change to every Sentinel. A running Sentinel rewrites its config file, so use redis-cli -p 26379 SENTINEL SET <master> down-after-milliseconds <ms>.',
  },
  log: logLines({
    suspicion: '+sdown',
    suspect: [/\+sdown \w+ \S+ (?<peer>\S+) (?<port>\d+)/],
    // After a failover, Sentinel tracks the old master as a new instance at the same address, and converts it
    // to a replica when it returns.
    trust: [/(?:-sdown|\+convert-to-slave|-role-change) \w+ \S+ (?<peer>\S+) (?<port>\d+)/],
    failover: [/\+switch-master\b/],
    // A data server may write to the same log. Its lines have the role M, S or C, where a Sentinel's have X.
    routine: [/\b\d+:[MSC] \d\d \w{3} /],
    slow: { 'stalled or had a clock jump': [/\+tilt\b/] },
    resumes: [/-tilt #tilt mode exited/],
    inForce: { 'down-after-milliseconds': [/\+set .*\bdown-after-milliseconds (?<ms>\d+)/] },
  }),
  run: defineRealSentinelSystem('redis-server', {
    version: '8.8.0',
    oldest: '6.0',
    conda: 'redis-server',
    megabytes: 25,
    debian: 'redis-server',
  }),
});

export default {
  ...redis,
  variants: {
    valkey: deriveSystemWithDefaults(
      redis,
      {
        title: 'Valkey Sentinel',
        version: 'valkey-io/valkey@55bbbe0',
        run: defineRealSentinelSystem('valkey-server', {
          version: '9.1.0',
          oldest: '7.2',
          conda: 'valkey-server',
          megabytes: 17,
        }),
      },
      {},
    ),
  },
} satisfies System;
