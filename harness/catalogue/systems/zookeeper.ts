import { logLines } from './logs/lines.ts';
import { defineSystem, milliseconds, number, type System } from './model/define.ts';
import { zookeeper } from './run/zookeeper.ts';

const VERSION = 'apache/zookeeper@53a78e3';
const file = {
  name: 'zoo.cfg',
  format: 'properties',
  own: /^(?:dataDir|clientPort|server\.\d+)\s*=/m,
  note: 'Use the same values on all servers.',
} as const;

/** Nearly all files are copies of zoo_sample.cfg, which sets 2 s. */
const tick = { absent: '3s' };

export default {
  ...defineSystem({
    title: 'ZooKeeper servers',
    version: VERSION,
    source: 'Leader.java l.778; Learner.java l.815; conf/zoo_sample.cfg; ZooKeeperServer.java l.198',
    verified: 'source',
    protocol: 'heartbeat',
    transport: 'stream',
    crash: { who: 'a server', next: 'the leader drops it' },
    prefixes: ['zoo', 'zk'],
    settings: {
      syncLimit: number(5, 'Number of ticks without a response before a server is dropped.', {
        tune: [2, 3, 4, 5, 8, 10, 15, 20],
      }),
      tickTime: milliseconds('2s', 'Length of a tick. The leader sends two pings per tick.', tick),
      initLimit: number(10, 'Number of ticks allowed for a follower to connect and sync with the leader.'),
    },
    model: ({ tickTime, syncLimit }) => ({
      interval: tickTime / 2,
      use: 'fixed',
      with: { timeout: tickTime * syncLimit },
    }),
    problem: ({ tickTime, syncLimit, initLimit }) =>
      tickTime > 0 && syncLimit > 0 && initLimit > 0
        ? undefined
        : 'tickTime, syncLimit and initLimit must be above 0',
    file,
    log: logLines({
      suspicion: 'closing socket to learner',
      suspect: [
        /closing socket to learner (?<peer>\d+)/,
        // up to version 3.6, by address
        /\*{7} GOODBYE [^/ ]*\/(?<peer>\S+):\d+ \*{8}/,
        /Disconnected from leader \(with address: [^/]*\/(?<peer>[\d.:]+)/,
      ],
      trust: [
        /\[LearnerHandler-[^/ ]*\/(?<peer>[^\s\]]+?):\d+:\S* - Follower sid: \d+ /,
        // a vote: it has come back, or looks for a leader itself
        /Notification: my state:.* n\.sid:(?<peer>\d+)/,
        /connected to leader, using address: [^/]*\/(?<peer>[\d.:]+)/,
      ],
      // sessions of clients, which have timeouts of their own
      routine: [/\bsession(?:id)?:? 0x[\da-f]+/i],
      slow: { 'waited for its disk': [/fsync-ing the write ahead log in .* took (?<ms>\d+)ms/] },
      inForce: {
        tickTime: [/tickTime set to (?<ms>\d+)/],
        syncLimit: [/syncLimit set to (?<number>\d+)/],
      },
    }),
    run: zookeeper,
  }),
  variants: {
    session: defineSystem({
      title: 'ZooKeeper sessions',
      version: VERSION,
      source: 'ClientCnxn.java l.446, 1252; QuorumPeerConfig.java l.464–468; ExpiryQueue.java l.53',
      verified: 'source',
      protocol: 'lease',
      transport: 'stream',
      crash: { who: 'a client', next: 'its session expires' },
      settings: {
        tickTime: milliseconds(
          '2s',
          'Length of a tick. By default, the minimum session timeout is two ticks.',
          {
            ...tick,
            tune: ['500ms', '1s', '2s', '3s', '4s', '5s', '10s'],
          },
        ),
        minSessionTimeout: milliseconds('0s', 'Minimum session timeout. 0 means 2 ticks.'),
        maxSessionTimeout: milliseconds('0s', 'Maximum session timeout. 0 means 20 ticks.'),
      },
      // clients ping three times per session, and servers look for expired sessions once per tick
      model({ tickTime, minSessionTimeout: least }) {
        const session = least || 2 * tickTime;
        return {
          interval: Math.floor(session / 3),
          use: 'fixed',
          with: { timeout: session, check: tickTime },
        };
      },
      problem: ({ tickTime, minSessionTimeout: least, maxSessionTimeout: most }) =>
        (least || 2 * tickTime) > (most || 20 * tickTime)
          ? 'minSessionTimeout must not be longer than maxSessionTimeout'
          : undefined,
      warning: ({ minSessionTimeout: least }) =>
        least
          ? 'minSessionTimeout is set, so tickTime does not determine the minimum session timeout'
          : undefined,
      note: 'The model uses the minimum session timeout. Clients can request any timeout from 2 to 20 ticks.',
      file,
    }),
  },
} satisfies System;
