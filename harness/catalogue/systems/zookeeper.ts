import type { Ms } from '../../base/model/cluster.ts';
import { formatDelayQuantiles } from '../../base/stats/delays.ts';
import { formatDurationExact } from '../../base/util/format-time.ts';
import { logLines } from './logs/lines.ts';
import { CONTINUOUS_WRITES, withContinuousTraffic } from './model/busy-peer.ts';
import {
  defineSystem,
  millisecondsSetting,
  numberSetting,
  type SettingValues,
  type System,
  type SystemDetectorModel,
} from './model/define.ts';
import { FROM_PROBE_TO_ARRIVAL } from './model/link-timing.ts';
import { realZookeeperSystem } from './run/zookeeper.ts';
import { zookeeperClientLibraries } from './zookeeper-clients.ts';

const VERSION = 'Apache ZooKeeper 3.9.4';
const file = {
  name: 'zoo.cfg',
  format: 'properties',
  own: /^(?:dataDir|clientPort|server\.\d+)\s*=/m,
  note: 'Use the same values on all servers.',
} as const;

/**
 * ZooKeeper uses a tickTime of 3 s if zoo.cfg sets none. The model's default is 2 s, because nearly every
 * zoo.cfg is a copy of zoo_sample.cfg, which sets that value.
 */
const tick = { absent: '3s' };

/** The leader pings twice per tick. Each ping, proposal or acknowledgement restarts the socket's timeout. */
function modelServer(values: SettingValues): SystemDetectorModel {
  const tickTime = values['tickTime']!;
  const timeout = tickTime * values['syncLimit']!;
  return {
    interval: tickTime / 2,
    roundTrip: true,
    deadlineFrom: 'arrival',
    waits: 'never',
    use: 'fixed',
    with: { timeout },
  };
}

/** The leader also drops a follower that has not acknowledged a proposal within the timeout. */
function modelWritingServer(values: SettingValues): SystemDetectorModel {
  const busy = withContinuousTraffic(modelServer(values));
  // It looks only when it pings, so the socket's timeout can come first.
  return { ...busy, deadlineFrom: 'probe', with: { ...busy.with, ...FROM_PROBE_TO_ARRIVAL } };
}

/** Returns the session timeout that the servers grant: the requested timeout, within their limits. */
function negotiateSessionTimeout(values: SettingValues): Ms {
  const minTimeout = values['minSessionTimeout'] || 2 * values['tickTime']!;
  const maxTimeout = values['maxSessionTimeout'] || 20 * values['tickTime']!;
  return Math.max(minTimeout, Math.min(values['sessionTimeout'] ?? 0, maxTimeout));
}

/** Clients ping three times per session timeout, and the leader checks for expired sessions once per tick. */
function modelSession(values: SettingValues): SystemDetectorModel {
  const timeout = negotiateSessionTimeout(values);
  return {
    interval: Math.floor(timeout / 3),
    deadlineFrom: 'arrival',
    waits: 'never',
    use: 'fixed',
    with: { timeout, check: values['tickTime']! },
  };
}

/**
 * A follower tells the leader about its clients only when it answers a ping, twice per tick. A client must be
 * heard before the last such report within the session timeout, and its last ping is reported late.
 */
function modelFollowerSession(values: SettingValues): SystemDetectorModel {
  const direct = modelSession(values);
  const session = negotiateSessionTimeout(values);
  const reportInterval = values['tickTime']! / 2;
  const remainder = session > reportInterval ? session % reportInterval : 0;
  const randomDelay = formatDelayQuantiles([
    { quantile: 0, delay: 0 },
    { quantile: 1, delay: remainder + reportInterval },
  ]);
  return { ...direct, with: { ...direct.with, timeout: session - remainder, randomDelay } };
}

export default {
  ...defineSystem({
    title: 'ZooKeeper servers',
    version: VERSION,
    source:
      'Leader.java l.778; LearnerHandler.java l.641; Learner.java l.815; conf/zoo_sample.cfg; ZooKeeperServer.java l.198',
    verified: 'source',
    protocol: 'probe',
    transport: 'stream',
    crash: { who: 'a server', watcher: 'the leader', next: 'the leader drops it' },
    prefixes: ['zoo', 'zk'],
    settings: {
      syncLimit: numberSetting(5, 'Number of ticks without a response before a server is dropped.', {
        tune: [2, 3, 4, 5, 8, 10, 15, 20],
      }),
      tickTime: millisecondsSetting('2s', 'Length of a tick. The leader sends two pings per tick.', tick),
      initLimit: numberSetting(
        10,
        'Number of ticks allowed for a follower to connect and sync with the leader.',
      ),
    },
    model: modelServer,
    conditions: {
      assumed: 'there are no writes',
      others: [{ when: CONTINUOUS_WRITES, model: modelWritingServer }],
    },
    problem: ({ tickTime, syncLimit, initLimit }) =>
      tickTime > 0 && syncLimit > 0 && initLimit > 0
        ? undefined
        : 'tickTime, syncLimit and initLimit must be above 0',
    file,
    log: logLines({
      suspicion: 'closing socket to learner',
      suspect: [
        /closing socket to learner (?<peer>\d+)/,
        // Up to version 3.6, the leader names a dropped follower by its address.
        /\*{7} GOODBYE [^/ ]*\/(?<peer>\S+):\d+ \*{8}/,
        /Disconnected from leader \(with address: [^/]*\/(?<peer>[\d.:]+)/,
      ],
      trust: [
        /\[LearnerHandler-[^/ ]*\/(?<peer>[^\s\]]+?):\d+:\S* - Follower sid: \d+ /,
        // A vote from a peer shows that the peer is back, or is looking for a leader itself.
        /Notification: my state:.* n\.sid:(?<peer>\d+)/,
        /connected to leader, using address: [^/]*\/(?<peer>[\d.:]+)/,
      ],
      // Lines about client sessions are not suspicions of servers. Sessions have separate timeouts.
      routine: [/\bsession(?:id)?:? 0x[\da-f]+/i],
      slow: { 'waited for its disk': [/fsync-ing the write ahead log in .* took (?<ms>\d+)ms/] },
      inForce: {
        tickTime: [/tickTime set to (?<ms>\d+)/],
        syncLimit: [/syncLimit set to (?<number>\d+)/],
      },
    }),
    run: realZookeeperSystem,
  }),
  variants: {
    session: defineSystem({
      title: 'ZooKeeper sessions',
      version: VERSION,
      source:
        'ClientCnxn.java l.1263, 1419; ZooKeeperServer.java l.1394, 1403; ExpiryQueue.java l.53; Learner.java l.893',
      verified: 'source',
      protocol: 'lease',
      transport: 'stream',
      crash: { who: 'a client', watcher: 'the leader of the servers', next: 'its session expires' },
      settings: {
        tickTime: millisecondsSetting(
          '2s',
          'Length of a tick. By default, the minimum session timeout is two ticks.',
          {
            ...tick,
            tune: ['500ms', '1s', '2s', '3s', '4s', '5s', '10s'],
          },
        ),
        minSessionTimeout: millisecondsSetting('0s', 'Minimum session timeout. 0 means 2 ticks.'),
        maxSessionTimeout: millisecondsSetting('0s', 'Maximum session timeout. 0 means 20 ticks.'),
        sessionTimeout: millisecondsSetting(
          '0s',
          'Session timeout that the client requests. 0 means the minimum.',
          { path: 'zookeeper.session.timeout' },
        ),
      },
      model: modelSession,
      conditions: {
        assumed: 'the client is idle, on the leader or a standalone server',
        others: [
          { when: 'the client is on a follower', model: modelFollowerSession },
          {
            when: 'the client sends ten requests per second',
            model: (values) => ({ ...modelSession(values), interval: 100 }),
          },
        ],
      },
      problem: ({ tickTime, minSessionTimeout: minTimeout, maxSessionTimeout: maxTimeout }) =>
        (minTimeout || 2 * tickTime) > (maxTimeout || 20 * tickTime)
          ? 'minSessionTimeout must not be longer than maxSessionTimeout'
          : undefined,
      warning(values) {
        const granted = negotiateSessionTimeout(values);
        if (values.sessionTimeout > 0 && granted !== values.sessionTimeout)
          return `sessionTimeout is outside the limits of the servers, so they grant ${formatDurationExact(granted)} instead`;
        return values.minSessionTimeout && !values.sessionTimeout
          ? 'minSessionTimeout is set, so tickTime does not determine the minimum session timeout'
          : undefined;
      },
      libraries: zookeeperClientLibraries,
      note: 'Without sessionTimeout, the model uses the minimum session timeout. Clients can request any timeout from 2 to 20 ticks.',
      file,
    }),
  },
} satisfies System;
