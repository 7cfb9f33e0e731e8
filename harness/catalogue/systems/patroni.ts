import { logLines } from './logs/lines.ts';
import { defineSystem, type SettingValues, secondsSetting } from './model/define.ts';
import { tabulateDelay } from './model/random-timing.ts';
import { ENABLED, unmodelledKey } from './model/unmodelled.ts';
import { realPatroniSystem } from './run/patroni.ts';

/**
 * Lists the paths at which a setting can appear: under `bootstrap.dcs` in patroni.yml, and at the top level
 * in the output of `patronictl show-config`.
 * @param others the setting's names in Crunchy Data's operator
 */
const settingPaths = (name: string, ...others: readonly string[]): string[] => [
  `bootstrap.dcs.${name}`,
  name,
  ...others,
];

/** Applies the adjustments that Patroni makes to out-of-range values since version 3.2.0. */
function effectiveValues(values: SettingValues): { ttl: number; wait: number; retry: number } {
  const ttl = Math.max(20_000, values['ttl']!);
  const retry = Math.max(3000, values['retry_timeout']!);
  const wait = Math.max(1000, values['loop_wait']!);
  if (1000 + 2 * retry > ttl) return { ttl, wait: 1000, retry: 1000 * Math.floor((ttl - 1000) / 2000) };
  return { ttl, retry, wait: Math.min(wait, ttl - 2 * retry) };
}

/** How often etcd revokes expired leases (lease/lessor.go). */
const ETCD_EXPIRY_CHECK_MS = 500;
/** The defaults of etcd. */
const ETCD_HEARTBEAT_MS = 100;
const ETCD_ELECTION_MS = 1000;

export default defineSystem({
  title: 'Patroni (PostgreSQL)',
  version: 'patroni 4.1.6, etcd 3.7.5',
  source: 'patroni/config.py, __main__.py, ha.py, dcs/etcd3.py, dcs/etcd.py; etcd’s lease/lessor.go',
  verified: 'source',
  protocol: 'lease',
  transport: 'stream',
  crash: {
    who: 'the primary',
    watcher: 'etcd or Consul, through its lock',
    next: 'a replica takes over',
    needs: 'etcd or Consul',
    // A replica asks the others for their positions, and then creates the lock.
    election: { roundTrips: 2 },
    // Within 1 to 4 s after the lease expires, the replicas compare their positions and one replica is
    // promoted.
    takes: (detectionTime, random) => detectionTime() + 1000 + 3000 * random(),
  },
  // Measured (docs/failovers.md).
  lossMitigations: {
    'split-brain':
      'Set synchronous_mode: true, so that the primary acknowledges a write only when a replica has it. Write downtime can be longer.',
  },
  prefixes: ['dcs'],
  settings: {
    ttl: secondsSetting('30s', 'Time without a renewal before the leader lock expires and failover starts.', {
      tune: ['20s', '30s', '45s', '60s', '90s', '120s'],
      path: settingPaths('ttl', 'leaderLeaseDurationSeconds'),
    }),
    retry_timeout: secondsSetting(
      '10s',
      'How long the leader retries a failed renewal before it demotes itself.',
      {
        tune: ['3s', '5s', '10s', '15s', '20s', '30s', '45s'],
        path: settingPaths('retry_timeout'),
      },
    ),
    loop_wait: secondsSetting('10s', 'Time between renewals.', {
      path: settingPaths('loop_wait', 'syncPeriodSeconds'),
    }),
    primary_race_backoff: secondsSetting(
      '0s',
      'Extra delay before the leader race while replicas are still receiving WAL from the primary. Patroni 4.1 does not have it.',
      { path: settingPaths('primary_race_backoff') },
    ),
    primary_start_timeout: secondsSetting(
      '300s',
      'Time before failover if PostgreSQL crashes but Patroni keeps running.',
      { path: [...settingPaths('primary_start_timeout'), ...settingPaths('master_start_timeout')] },
    ),
  },
  unmodelled: [
    unmodelledKey('pause', 'In maintenance mode, Patroni does not fail over', { when: ENABLED }),
    unmodelledKey('nofailover', 'This node is never promoted', { when: ENABLED }),
    unmodelledKey('failover_priority', 'With 0, this node is never promoted', { when: ['0'] }),
    unmodelledKey(
      'failsafe_mode',
      'A leader that cannot renew its lock keeps running while all other members respond',
      { when: ENABLED },
    ),
    unmodelledKey(
      'watchdog.safety_margin',
      'It sets how long before the lock expires the watchdog resets a stalled leader',
      { unless: ['5'] },
    ),
  ],
  model(values) {
    const { ttl, wait, retry } = effectiveValues(values);
    return {
      interval: wait,
      deadlineFrom: 'arrival',
      waits: 'fixed-rate',
      // The client divides retry_timeout among the three members of etcd.
      maxRoundTrip: retry / 3,
      use: 'fixed',
      with: { timeout: ttl, check: ETCD_EXPIRY_CHECK_MS },
      // Once a renewal is due, the leader keeps retrying it for retry_timeout.
      holder: {
        interval: 1000,
        use: 'fixed',
        with: { timeout: retry, check: wait },
        renewals: { interval: wait, use: 'fixed', with: { timeout: wait + retry } },
      },
    };
  },
  conditions: {
    assumed: 'etcd keeps its leader',
    others: [
      {
        when: 'the primary’s host also leads etcd',
        // The first of two followers to time out becomes the leader, and gives each lease its full ttl plus one
        // election timeout.
        model: (values) => ({
          interval: ETCD_HEARTBEAT_MS,
          deadlineFrom: 'arrival',
          waits: 'never',
          use: 'fixed',
          with: {
            timeout: ETCD_ELECTION_MS + effectiveValues(values).ttl + ETCD_ELECTION_MS,
            randomDelay: tabulateDelay((random) => ETCD_ELECTION_MS * Math.min(random(), random())),
            check: ETCD_EXPIRY_CHECK_MS,
          },
        }),
      },
    ],
  },
  warning(values) {
    const { ttl, wait, retry } = effectiveValues(values);
    const changes = Object.entries({ ttl, retry_timeout: retry, loop_wait: wait }).flatMap(([name, used]) =>
      used === values[name as 'ttl'] ? [] : [`${name} ${used / 1000}`],
    );
    return changes.length > 0
      ? `ttl must be at least 20, and at least loop_wait + 2 × retry_timeout. Patroni uses ${changes.join(' and ')} instead. Versions before 3.2 do not enforce this rule`
      : undefined;
  },
  besides:
    'If PostgreSQL crashes but Patroni keeps running, primary_start_timeout applies instead. If the failed host was also the etcd leader, the ttl starts again after etcd’s election.',
  note: 'A leader that cannot renew its lock stops accepting writes before a replica is promoted. The tolerated round trip is for three members of etcd, which share retry_timeout: five tolerate three fifths of it. With failsafe_mode, it keeps accepting writes as long as all other members respond. If a watchdog is available, it resets a stalled leader 5 s before the lock expires.',
  file: {
    name: 'patroni.yml',
    format: 'yaml',
    own: /^(?:restapi:|bootstrap:\s|\s+dcs:)/m,
    note: 'Change a running cluster with: patronictl edit-config',
    initial: {
      found: /^[ \t]*bootstrap:/m,
      why: 'Patroni reads bootstrap.dcs only when it creates a cluster',
      inForce: 'patronictl show-config',
    },
  },
  log: logLines({
    suspicion: 'Demoting self (immediate-nolock)',
    means: ['A Patroni leader stepped down', 'Patroni leaders stepped down'],
    heartbeats: 'loop_wait',
    named: [/Lock owner: .*; I am (?<peer>\S+)/, /no action\. I am \((?<peer>[^)]+)\)/],
    suspect: [
      /Demoting self \((?:immediate-nolock|offline)\)/,
      /demoted self because (?:failed to update|DCS)/,
    ],
    // Owning the lock is not enough to count as trusted, because a leader that has demoted itself can still
    // own it for a while.
    trust: [/no action\..* leader with the lock/, /promoted self to leader/],
    // Every node, leader or not, logs one of these lines after it has reached the store that holds the lock.
    heartbeat: [
      /\bno action\.|promoted self to leader|following (?:a different|new) leader|not healthy enough for leader race|updated leader lock/,
    ],
    started: [/No PostgreSQL configuration items changed, nothing to reload/],
  }),
  run: realPatroniSystem,
});
