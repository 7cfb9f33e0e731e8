import { logLines } from './logs/lines.ts';
import { defineSystem, durationSetting, numberSetting } from './model/define.ts';
import { DISABLED, unmodelledKey } from './model/unmodelled.ts';

export default defineSystem({
  title: 'Microsoft Orleans',
  version: 'dotnet/orleans v10.2.2',
  source: 'ClusterMembershipOptions.cs; SiloHealthMonitor.cs; ClusterHealthMonitor.cs; AsyncTimer.cs',
  verified: 'source',
  protocol: 'probe',
  transport: 'stream',
  crash: { who: 'a silo', watcher: 'other silos', next: 'another silo suspects it' },
  settings: {
    NumMissedProbesLimit: numberSetting(3, 'Number of missed probes before a silo is suspected.', {
      tune: [1, 2, 3, 4, 6, 8, 10],
    }),
    ProbeTimeout: durationSetting('5s', 'Probe interval, which is also the timeout of a direct probe.', {
      tune: ['2s', '3s', '5s', '10s', '15s', '20s'],
    }),
  },
  unmodelled: [
    unmodelledKey('LivenessEnabled', 'Silos then declare no peer dead', { when: DISABLED }),
    unmodelledKey('EnableIndirectProbes', 'The last probe then waits one ProbeTimeout instead of two', {
      when: DISABLED,
    }),
  ],
  defaultNodes: 3,
  model({ NumMissedProbesLimit: misses, ProbeTimeout: period }, { nodes }) {
    // The last probe goes through a third silo if there is one, and then waits twice as long.
    const lastTimeout = nodes > 2 ? 2 * period : period;
    return {
      interval: period,
      deadlineFrom: 'probe',
      waits: 'fixed-rate',
      use: 'missed',
      with: {
        mode: 'ping',
        misses,
        period,
        grace: lastTimeout,
        answerTimeout: lastTimeout,
        // Counted pings already start at the probe. On a slow link, they gain one period, which this takes back.
        backdate: 0,
        ...(misses > 1 && { firstProbes: `${period}ms:${misses}` }),
      },
    };
  },
  limits: 'none',
  note: 'The model covers the time until one silo suspects another. The last probe goes through a third silo, whose vote is enough to evict. If that silo is unhealthy or reports the failure too late, the probe is repeated. Versions after 10.2 adapt the timeout to the network.',
  log: logLines({
    suspicion: 'Putting my vote to mark silo … as DEAD',
    means: ['A silo voted a peer dead', 'Silos voted peers dead'],
    suspect: [/(?:Going|my vote) to mark silo (?<peer>\S+) as DEAD/],
  }),
});
