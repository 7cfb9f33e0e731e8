import { defineSystem, durationSetting, numberSetting } from './model/define.ts';
import { unmodelledKey } from './model/unmodelled.ts';

export default defineSystem({
  title: 'Apache Mesos agents',
  version: 'apache/mesos@c1b42f7',
  source: 'src/master/constants.hpp l.69–72; flags.cpp l.527–557; master.cpp SlaveObserver',
  verified: 'source',
  protocol: 'probe',
  transport: 'stream',
  crash: { who: 'an agent', watcher: 'the master', next: 'the master marks it unreachable' },
  settings: {
    max_agent_ping_timeouts: numberSetting(
      5,
      'Number of missed pings before an agent is marked as unreachable.',
      {
        tune: [2, 3, 4, 5, 8, 10, 20],
        path: ['max_agent_ping_timeouts', 'max_slave_ping_timeouts'],
      },
    ),
    agent_ping_timeout: durationSetting('15s', 'Ping interval, which is also the timeout of each ping.', {
      path: ['agent_ping_timeout', 'slave_ping_timeout'],
    }),
  },
  unmodelled: [
    unmodelledKey(
      ['agent_removal_rate_limit', 'slave_removal_rate_limit'],
      'It delays the removal of agents if several fail together',
    ),
  ],
  model: ({ max_agent_ping_timeouts: misses, agent_ping_timeout: period }) => ({
    interval: period,
    roundTrip: true,
    deadlineFrom: 'arrival',
    waits: 'never',
    use: 'missed',
    with: { mode: 'ping', misses, period, grace: period },
  }),
  problem({ max_agent_ping_timeouts: misses, agent_ping_timeout: period }) {
    if (misses < 1) return 'max_agent_ping_timeouts must be at least 1';
    return period < 1000 || period > 900_000 ? 'agent_ping_timeout must be from 1s to 15mins' : undefined;
  },
});
