import { logLines } from './logs/lines.ts';
import {
  defineSystem,
  durationSetting,
  numberSetting,
  type SettingValues,
  type System,
} from './model/define.ts';
import { DISABLED, unmodelledKey } from './model/unmodelled.ts';

const fixedProbes = defineSystem({
  title: 'Microsoft Orleans up to 10.2',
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
  note: 'The model covers the time until one silo suspects another. The last probe goes through a third silo, whose vote is enough to evict. If that silo is unhealthy or reports the failure too late, the probe is repeated.',
  log: logLines({
    suspicion: 'Putting my vote to mark silo … as DEAD',
    means: ['A silo voted a peer dead', 'Silos voted peers dead'],
    suspect: [/(?:Going|my vote) to mark silo (?<peer>\S+) as DEAD/],
  }),
});

/** The default of `MaxProbeTimeout`, in `ProbeTimeout`s (ClusterMembershipOptions.cs). */
const MAX_PROBE_TIMEOUT_FACTOR = 4;

export default {
  ...defineSystem({
    protocol: 'probe',
    transport: 'stream',
    crash: fixedProbes.crash!,
    log: fixedProbes.log!,
    defaultNodes: 3,
    title: 'Microsoft Orleans',
    version: 'dotnet/orleans v10.4.2',
    source:
      'ClusterMembershipOptions.cs; ClusterMembershipOptionsExtensions.cs; SiloHealthMonitor.cs; ClusterHealthMonitor.cs; PhiAccrualFailureDetector.cs',
    settings: {
      NumMissedProbesLimit: fixedProbes.settings['NumMissedProbesLimit']!,
      ProbeTimeout: {
        ...fixedProbes.settings['ProbeTimeout']!,
        description:
          'Initial timeout of a probe. On a fast link, the timeout and the interval settle at half of it.',
      },
      MaxProbeTimeout: durationSetting(
        '0s',
        'Longest timeout of a probe. 0 stands for the default of four ProbeTimeouts.',
      ),
    },
    unmodelled: [
      ...fixedProbes.unmodelled!,
      unmodelledKey('MinProbeTimeout', 'It sets the shortest interval between probes'),
      unmodelledKey('EnableConnectionLivenessCheck', 'A silo then votes as soon as its probes have failed', {
        when: DISABLED,
      }),
    ],
    model({ NumMissedProbesLimit: misses, ProbeTimeout, MaxProbeTimeout }, { nodes }) {
      const period = ProbeTimeout / 2;
      const longestProbe = MaxProbeTimeout || MAX_PROBE_TIMEOUT_FACTOR * ProbeTimeout;
      return {
        interval: period,
        deadlineFrom: 'arrival',
        // Even a reply after its probe's timeout counts as a sign of life.
        waits: 'never',
        roundTrip: true,
        use: 'fixed',
        // A silo votes only when a probe fails, and one through a third silo takes two periods.
        with: { timeout: misses * longestProbe, check: nodes > 2 ? 2 * period : period },
      };
    },
    problem: ({ ProbeTimeout, MaxProbeTimeout }) =>
      MaxProbeTimeout > 0 && MaxProbeTimeout < ProbeTimeout
        ? 'ProbeTimeout must not exceed MaxProbeTimeout'
        : undefined,
    together: ({ ProbeTimeout, MaxProbeTimeout }): SettingValues =>
      MaxProbeTimeout > 0 && MaxProbeTimeout < ProbeTimeout ? { MaxProbeTimeout: ProbeTimeout } : {},
    besides: 'Versions up to 10.2 tolerate much shorter pauses. For those, use --system orleans:10.2.',
    note: 'The model covers the time until one silo suspects another. A silo withholds its vote while an open connection has heard anything within NumMissedProbesLimit times MaxProbeTimeout. A process that crashes closes its connections, and is suspected much sooner.',
  }),
  variants: { '10.2': fixedProbes },
} satisfies System;
