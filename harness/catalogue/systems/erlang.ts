import { defineSystem, number, seconds } from './define.ts';
import { logLines } from './log-lines.ts';

export default defineSystem({
  title: 'Erlang/OTP',
  version: 'documentation of the kernel application',
  source: 'net_ticktime, net_tickintensity',
  verified: 'second-hand',
  protocol: 'heartbeat',
  transport: 'stream',
  crash: { who: 'a node', next: 'its peers mark it down' },
  prefixes: ['kernel'],
  settings: {
    net_ticktime: seconds('60s', 'Silence after which a node is down, more or less one tick.', {
      tune: ['8s', '15s', '30s', '45s', '60s', '90s', '120s'],
    }),
    net_tickintensity: number(4, 'Number of ticks in that time, from 4 to 1000.'),
  },
  model({ net_ticktime: total, net_tickintensity: ticks }) {
    const interval = total / ticks;
    return {
      interval,
      use: 'missed',
      with: { mode: 'slot', misses: ticks, period: interval, grace: 0 },
    };
  },
  warning: ({ net_tickintensity: ticks }) =>
    ticks < 4 || ticks > 1000
      ? 'Erlang replaces a net_tickintensity that is not from 4 to 1000, without a word'
      : undefined,
  note: 'This is about nodes that do not answer. If the connection closes, the node is down at once.',
  log: logLines({
    suspicion: '** Node … not responding **',
    suspect: [/\*\* Node '?(?<peer>[^\s']+)'? not responding/],
    // RabbitMQ
    trust: [/rabbit on node '?(?<peer>[^\s']+)'? up/],
  }),
});
