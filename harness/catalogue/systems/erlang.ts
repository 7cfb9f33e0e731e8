import { logLines } from './logs/lines.ts';
import { defineSystem, numberSetting, secondsSetting } from './model/define.ts';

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
    net_ticktime: secondsSetting(
      '60s',
      'Time without traffic before a node is considered down, plus or minus one tick.',
      {
        tune: ['8s', '15s', '30s', '45s', '60s', '90s', '120s'],
      },
    ),
    net_tickintensity: numberSetting(4, 'Number of ticks per net_ticktime, from 4 to 1000.'),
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
      ? 'Erlang silently replaces a net_tickintensity outside the range 4 to 1000'
      : undefined,
  note: 'The model covers unresponsive nodes. If the connection closes, the node is marked as down immediately.',
  log: logLines({
    suspicion: '** Node … not responding **',
    suspect: [/\*\* Node '?(?<peer>[^\s']+)'? not responding/],
    // RabbitMQ writes this line when a node is back.
    trust: [/rabbit on node '?(?<peer>[^\s']+)'? up/],
  }),
});
