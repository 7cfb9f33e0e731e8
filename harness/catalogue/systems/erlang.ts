import type { Ms } from '../../base/model/cluster.ts';
import { logLines } from './logs/lines.ts';
import { defineSystem, numberSetting, type SystemDetectorModel, secondsSetting } from './model/define.ts';

/**
 * A node looks at a connection once per tick, and counts the ticks at which it has read nothing.
 * @param trafficInterval the time between the peer's other messages, which replace its ticks
 */
export function modelTicks(
  tickTime: Ms,
  intensity: number,
  trafficInterval: Ms = Number.POSITIVE_INFINITY,
): SystemDetectorModel {
  const misses = Math.min(1000, Math.max(4, intensity));
  const period = tickTime / misses;
  return {
    interval: Math.min(period, trafficInterval),
    deadlineFrom: 'arrival',
    waits: 'never',
    use: 'missed',
    with: { mode: 'slot', misses, period, grace: 0 },
  };
}

export default defineSystem({
  title: 'Erlang/OTP',
  version: 'Erlang/OTP 25.2.3',
  source: 'lib/kernel/src/net_kernel.erl; dist_util.erl send_tick',
  verified: 'source',
  protocol: 'heartbeat',
  transport: 'stream',
  crash: { who: 'a node', watcher: 'its peers', next: 'its peers mark it down' },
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
  model: (values) => modelTicks(values.net_ticktime, values.net_tickintensity),
  conditions: {
    assumed: 'the connection is idle',
    others: [
      {
        when: 'the node sends a message every second',
        model: (values) => modelTicks(values.net_ticktime, values.net_tickintensity, 1000),
      },
    ],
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
