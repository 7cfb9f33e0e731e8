import { logLines } from './logs/lines.ts';
import { defineSystem, millisecondsSetting, type System } from './model/define.ts';

const VERSION = 'scylladb/scylladb@f4a4091, 2026-08';
const file = { name: 'scylla.yaml', format: 'yaml', own: /^(?:cluster_name|endpoint_snitch):/m } as const;

export default {
  ...defineSystem({
    title: 'ScyllaDB',
    version: VERSION,
    source: 'gms/gossiper.cc l.948–989; db/config.cc l.907',
    verified: 'source',
    protocol: 'probe',
    transport: 'stream',
    crash: { who: 'a node', watcher: 'its peers', next: 'its peers mark it down' },
    settings: {
      failure_detector_timeout_in_ms: millisecondsSetting(
        '20s',
        'Time without a reply before a node is marked as down.',
        {
          tune: ['5s', '10s', '15s', '20s', '30s', '45s', '60s'],
        },
      ),
    },
    // A node sends the next echo 2 s after a reply, and waits 2 s longer than the setting for its answer.
    model({ failure_detector_timeout_in_ms: silence }) {
      const interval = 2000;
      const answerTimeout = interval + silence;
      return {
        interval,
        deadlineFrom: 'probe',
        waits: 'fixed-delay',
        use: 'fixed',
        with: { timeout: interval + answerTimeout, answerTimeout },
      };
    },
    limits: 'none',
    note: 'ScyllaDB no longer uses φ. It still accepts phi_convict_threshold, which has no effect.',
    file,
    log: logLines({
      suspicion: 'InetAddress … is now DOWN',
      // The patterns capture only the host id, because some DOWN lines omit the address that UP lines have. A
      // node that stops on purpose is logged with "status = shutdown", which is not a suspicion.
      suspect: [/InetAddress \/?(?<peer>[^\s/]+)\S* is now DOWN(?!, status = shutdown)/],
      trust: [/InetAddress \/?(?<peer>[^\s/]+)\S* is now UP/],
      slow: {
        'stood still': [
          /[Rr]eactor stalled for (?<ms>\d+) ms/,
          /due to local pause of (?<ms>\d+) > \d+ \(milliseconds\)/,
        ],
      },
    }),
  }),
  variants: {
    raft: defineSystem({
      title: 'ScyllaDB Raft group 0',
      version: VERSION,
      source:
        'service/direct_failure_detector/failure_detector.cc l.543–603; raft_group_registry.cc l.279; main.cc l.1845',
      verified: 'source',
      protocol: 'probe',
      transport: 'stream',
      crash: { who: 'a node', watcher: 'its peers', next: 'its peers mark it down' },
      settings: {
        direct_failure_detector_ping_timeout_in_ms: millisecondsSetting(
          '600ms',
          'Timeout of one ping. A node whose replies always take longer is marked as down.',
        ),
      },
      model({ direct_failure_detector_ping_timeout_in_ms: answerTimeout }) {
        const interval = 100;
        // The node is marked as down as soon as the last ping that could be answered within 2 s has failed.
        const timeout = 2000 - Math.max(0, interval - answerTimeout);
        // The last ping is useless if less than a round trip is left, which costs up to a second one. Only a
        // timeout of under half of the 2 s leaves time for a second ping.
        const lastPing = 2 * answerTimeout < timeout && { replyWait: '0%:2' };
        return {
          interval,
          deadlineFrom: 'arrival',
          waits: 'fixed-rate',
          use: 'fixed',
          with: { timeout, answerTimeout, ...lastPing },
        };
      },
      limits: 'none',
      note: 'A node is marked as down after 2 s without a reply. This timeout is not configurable.',
      file,
    }),
  },
} satisfies System;
