import type { Ms } from '../../base/model/cluster.ts';
import { logLines } from './logs/lines.ts';
import {
  defineSystem,
  durationSetting,
  type SettingValues,
  type SystemDetectorModel,
} from './model/define.ts';
import { unmodelledKey } from './model/unmodelled.ts';

function modelInactivityCheck(values: SettingValues, interval: Ms): SystemDetectorModel {
  return {
    interval,
    deadlineFrom: 'arrival',
    waits: 'never',
    use: 'fixed',
    with: {
      timeout: Math.min(values['evs.suspect_timeout']!, values['evs.inactive_timeout']!),
      check: values['evs.inactive_check_period']!,
    },
  };
}

export default defineSystem({
  title: 'Galera Cluster (MariaDB, Percona XtraDB Cluster)',
  version: 'codership/galera@f47405c and 26.4.18',
  source:
    'gcomm/src/defaults.cpp l.33–43; evs_proto.cpp l.67–105, handle_retrans_timer, check_inactive; evs_node.cpp',
  verified: 'source',
  protocol: 'heartbeat',
  transport: 'stream',
  crash: { who: 'a node', watcher: 'its peers', next: 'the cluster continues without it' },
  settings: {
    'evs.suspect_timeout': durationSetting('5s', 'Time without a message before a node is suspected.', {
      tune: ['2s', '3s', '5s', '8s', '10s', '15s', '30s'],
    }),
    'evs.inactive_timeout': durationSetting(
      '15s',
      'Time without a message before a node is removed, even without consensus.',
      {
        tune: ['15s', '30s', '60s'],
      },
    ),
    'evs.keepalive_period': durationSetting('1s', 'Time between keepalives.'),
    'evs.inactive_check_period': durationSetting('500ms', 'How often peers are checked.'),
  },
  unmodelled: [
    unmodelledKey('evs.auto_evict', 'A node that is repeatedly slow is evicted before any timeout expires', {
      unless: ['0'],
    }),
    unmodelledKey('gmcast.peer_timeout', 'A connection that is silent for this long is closed and reopened', {
      unless: ['3s'],
    }),
  ],
  model: (values) => modelInactivityCheck(values, values['evs.keepalive_period']),
  conditions: {
    assumed: 'the cluster is idle',
    others: [
      {
        when: 'the cluster replicates a write every 100 ms',
        model: (values) => modelInactivityCheck(values, 100),
      },
    ],
  },
  // A running Galera node accepts a keepalive period or check period that is too long, but then fails at its
  // next start.
  problem(values) {
    const suspect = values['evs.suspect_timeout'];
    if (values['evs.keepalive_period'] > suspect / 3)
      return 'evs.keepalive_period must be at most a third of evs.suspect_timeout';
    if (values['evs.inactive_check_period'] > suspect / 2)
      return 'evs.inactive_check_period must be at most half of evs.suspect_timeout';
    return Math.min(suspect, values['evs.inactive_timeout'], values['evs.keepalive_period']) < 100
      ? 'evs.suspect_timeout, evs.inactive_timeout and evs.keepalive_period must be at least 0.1 s'
      : undefined;
  },
  warning: (values) =>
    values['evs.suspect_timeout'] > values['evs.inactive_timeout']
      ? 'evs.inactive_timeout is shorter than evs.suspect_timeout, so an unresponsive node is removed before it is suspected'
      : undefined,
  note: 'A node is removed when all other nodes suspect it. Galera uses ISO 8601 durations, such as PT5S.',
  log: logLines({
    suspicion: 'suspecting node',
    suspect: [/evs::proto\(.*\) (?:suspecting|detected inactive) node: (?<peer>[\w-]+)/],
    trust: [/connection established to (?<peer>[\w-]+)/],
    slow: { 'stood still': [/last inactive check more than \S+ ago \(PT(?<s>[\d.]+)S\)/] },
    inForce: Object.fromEntries(
      ['suspect_timeout', 'inactive_timeout', 'keepalive_period', 'inactive_check_period'].map((name) => [
        `evs.${name}`,
        [new RegExp(String.raw`\bevs\.${name} = PT(?<s>[\d.]+)S`)],
      ]),
    ),
  }),
});
