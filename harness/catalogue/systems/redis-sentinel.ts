import { logLines } from './logs/lines.ts';
import { defineSystem, milliseconds, type System, withDefaults } from './model/define.ts';
import { redisSentinel } from './run/redis-sentinel.ts';

const redis = defineSystem({
  title: 'Redis Sentinel',
  version: 'redis@4f8cdc2, 2024-10',
  source: 'src/sentinel.c l.62–76, sentinelCheckSubjectivelyDown; server.c l.1509',
  verified: 'source',
  protocol: 'probe',
  transport: 'stream',
  crash: {
    who: 'the master',
    next: 'a replica takes over',
    // the others agree within a second, and one of them starts up to a second later
    takes: (noticed, luck) => noticed() + 1000 * (luck() + luck()),
  },
  recognized: /^[ \t\uFEFF]*sentinel\s+(?:monitor|down-after-milliseconds|known-sentinel)\s/im,
  settings: {
    'down-after-milliseconds': milliseconds(
      '30s',
      'Time without a valid reply before a node is marked as subjectively down.',
      {
        tune: ['1s', '2s', '3s', '5s', '10s', '15s', '20s', '30s', '45s', '60s'],
        path: ['sentinel.down-after-milliseconds', 'down-after-milliseconds'],
      },
    ),
  },
  // a Sentinel counts from the first ping without a reply, which is sent up to a second after the last reply
  model: (values) => {
    const after = values['down-after-milliseconds'];
    const interval = Math.min(1000, after);
    return { interval, use: 'fixed', with: { timeout: after + interval, check: 100 } };
  },
  limits: 'none',
  // sentinel.c reads it with atoi
  ignoresUnits: true,
  note: 'The model covers the time until one Sentinel marks the node as subjectively down. A failover also requires a quorum of Sentinels to agree.',
  file: {
    name: 'sentinel.conf',
    format: 'words',
    own: /^sentinel\s/m,
    note: 'Apply the change to every Sentinel. A running Sentinel rewrites its config file, so use redis-cli -p 26379 SENTINEL SET <master> down-after-milliseconds <ms>.',
  },
  log: logLines({
    suspicion: '+sdown',
    suspect: [/\+sdown \w+ \S+ (?<peer>\S+) (?<port>\d+)/],
    // after a failover, the old master is another instance at the same address, and has to be converted when it is back
    trust: [/(?:-sdown|\+convert-to-slave|-role-change) \w+ \S+ (?<peer>\S+) (?<port>\d+)/],
    failover: [/\+switch-master\b/],
    slow: { 'stood still, or its clock jumped': [/\+tilt\b/] },
    inForce: { 'down-after-milliseconds': [/\+set .*\bdown-after-milliseconds (?<ms>\d+)/] },
  }),
  run: redisSentinel('redis-server', {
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
    valkey: withDefaults(
      redis,
      {
        title: 'Valkey Sentinel',
        run: redisSentinel('valkey-server', {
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
