import type { Ms } from '../../base/model/cluster.ts';
import { logLines } from './logs/lines.ts';
import type { CrashRecovery } from './model/crash-effect.ts';
import {
  defineSystem,
  deriveSystemWithDefaults,
  millisecondsSetting,
  type SettingValues,
  type System,
  type SystemConditions,
  type SystemDetectorModel,
} from './model/define.ts';
import type { UnmodelledKey } from './model/unmodelled.ts';
import { unmodelledKey } from './model/unmodelled.ts';

type SystemMetadata = Pick<System, 'title' | 'version' | 'source' | 'note'>;

const crash: CrashRecovery = {
  who: 'a member',
  watcher: 'its peers',
  next: 'the cluster continues without it',
  // After the suspicion, the final probe of VERIFY_SUSPECT2 adds 1 to 1.5 s.
  takes: (detectionTime, random) => detectionTime() + 1000 + 500 * random(),
};

const unmodelledVerification = unmodelledKey(
  ['VERIFY_SUSPECT2.timeout', 'VERIFY_SUSPECT.timeout'],
  'A suspected member has this long to answer a final probe, for which the model assumes 1 to 1.5 s',
  { unless: ['1s', '1.5s'] },
);

function unmodelledProtocols(...protocols: readonly string[]): UnmodelledKey {
  return unmodelledKey(
    [...protocols, 'FD', 'FD_ALL2', 'FD_HOST'].map((protocol) => `${protocol}.timeout`),
    'This protocol detects failures with its own timeout',
  );
}

/** The parser for JGroups' log. JGroups writes these lines only at debug level. */
const log = logLines({
  suspicion: 'haven’t received a heartbeat from',
  each: /([^\s,]+)/g,
  suspect: [
    /haven't received a heartbeat from (?<peer>\S+) (?:in|for) /,
    /: suspecting \[(?<peers>[^\]]+)\]/,
  ],
  trust: [/: unsuspecting (?<peer>\S+)/],
});

/** Any message counts as a heartbeat, and a member that has multicast one skips its next heartbeat. */
function describeTraffic(model: (values: SettingValues) => SystemDetectorModel): SystemConditions {
  const withInterval = (values: SettingValues, change: (interval: Ms) => Ms): SystemDetectorModel => {
    const idle = model(values);
    return { ...idle, interval: change(idle.interval) };
  };
  return {
    assumed: 'the member is idle',
    others: [
      {
        when: 'the member sends ten messages per second',
        model: (values) => withInterval(values, (interval) => Math.min(interval, 100)),
      },
      {
        when: 'a multicast suppresses every other heartbeat',
        model: (values) => withInterval(values, (interval) => 2 * interval),
      },
    ],
  };
}

function modelFdAll3(values: SettingValues): SystemDetectorModel {
  const interval = values['FD_ALL3.interval']!;
  const misses = Math.ceil(values['FD_ALL3.timeout']! / interval);
  return {
    interval,
    deadlineFrom: 'arrival',
    waits: 'never',
    use: 'missed',
    with: { mode: 'bitmap', misses, period: interval, grace: 0 },
  };
}

function modelFdAll(values: SettingValues): SystemDetectorModel {
  return {
    interval: values['FD_ALL.interval']!,
    deadlineFrom: 'arrival',
    waits: 'never',
    use: 'fixed',
    with: { timeout: values['FD_ALL.timeout']!, check: values['FD_ALL.timeout_check_interval']! },
  };
}

/** Defines the model of JGroups' FD_ALL3 protocol. Infinispan uses JGroups with the same values. */
export function defineFdAll3System(about: SystemMetadata): System {
  return defineSystem({
    ...about,
    verified: 'source',
    protocol: 'heartbeat',
    transport: 'oneshot',
    crash,
    log,
    settings: {
      'FD_ALL3.timeout': millisecondsSetting(
        '40s',
        'Time without a heartbeat before a member is suspected.',
        {
          tune: ['8s', '16s', '24s', '32s', '40s', '64s', '80s', '120s'],
        },
      ),
      'FD_ALL3.interval': millisecondsSetting(
        '8s',
        'Interval between heartbeats, and between timeout checks.',
      ),
    },
    unmodelled: [unmodelledVerification, unmodelledProtocols('FD_ALL')],
    model: modelFdAll3,
    conditions: describeTraffic(modelFdAll3),
    problem: (values) =>
      values['FD_ALL3.timeout'] <= values['FD_ALL3.interval']
        ? 'FD_ALL3.timeout must be longer than FD_ALL3.interval'
        : undefined,
  });
}

/** Defines the model of JGroups' FD_ALL protocol, which Infinispan used up to version 13. */
export function defineFdAllSystem(about: SystemMetadata): System {
  return defineSystem({
    ...about,
    verified: 'source',
    protocol: 'heartbeat',
    transport: 'oneshot',
    crash,
    log,
    settings: {
      'FD_ALL.timeout': millisecondsSetting('10s', 'Time without a heartbeat before a member is suspected.', {
        tune: ['4s', '6s', '8s', '10s', '15s', '20s', '30s', '60s'],
      }),
      'FD_ALL.interval': millisecondsSetting('2s', 'Heartbeat interval.'),
      // Infinispan's stacks set 1 s. A stack that omits the setting gets JGroups' default.
      'FD_ALL.timeout_check_interval': millisecondsSetting('1s', 'Interval between timeout checks.', {
        absent: '2s',
      }),
    },
    unmodelled: [unmodelledVerification, unmodelledProtocols('FD_ALL3')],
    model: modelFdAll,
    conditions: describeTraffic(modelFdAll),
    warning: (values) =>
      values['FD_ALL.interval'] >= values['FD_ALL.timeout']
        ? 'FD_ALL.interval is not shorter than FD_ALL.timeout, so healthy members are suspected between heartbeats'
        : undefined,
  });
}

const VERSION = 'JGroups 5.4.8';
const note =
  'The model covers the time until FD_ALL3 suspects a member. VERIFY_SUSPECT2 then sends a final probe, which adds 1 to 1.5 s.';
const jgroups = defineFdAll3System({
  title: 'JGroups',
  version: VERSION,
  source: 'FailureDetection.java l.29–32, 162–181, 330; FD_ALL3.java; VERIFY_SUSPECT2.java l.36',
  note: `${note} The tcp.xml that ships with JGroups uses different values (see jgroups:tcp).`,
});

export default {
  ...jgroups,
  variants: {
    tcp: deriveSystemWithDefaults(
      jgroups,
      {
        title: 'JGroups with its tcp.xml',
        source: 'conf/tcp.xml l.27–28; FailureDetection.java; FD_ALL3.java',
        transport: 'stream',
        note,
      },
      { 'FD_ALL3.interval': '5s' },
    ),
  },
} satisfies System;
