import { logLines } from './logs/lines.ts';
import { defineSystem, millisecondsSetting, type System } from './model/define.ts';

/** Corosync retransmits the token this many times per token timeout, but at most once every 30 ms. */
const RETRANSMITS_PER_TIMEOUT = 4.2;

function defineCluster(title: string, nodes: number, note: string): System {
  return defineSystem({
    title,
    version: 'corosync@65235a8',
    source: 'exec/totemconfig.c l.68–92, 322–344, 401–420',
    verified: 'source',
    protocol: 'token',
    transport: 'oneshot',
    crash: {
      who: 'a node',
      next: 'the cluster continues without it',
      // After the token timeout, reaching consensus takes another 1.2 token timeouts.
      takes: (detectionTime) => 2.2 * detectionTime(),
    },
    prefixes: ['runtime', 'totem'],
    settings: {
      token: millisecondsSetting('3s', 'Time before the token is declared lost in a two-node cluster.', {
        tune: ['1s', '2s', '3s', '5s', '8s', '10s', '20s', '30s'],
      }),
      token_coefficient: millisecondsSetting(
        '650ms',
        'Time added to the token timeout for each node beyond two.',
      ),
    },
    model: ({ token, token_coefficient: perNode }) => ({
      interval: Math.floor((token + (nodes - 2) * perNode) / RETRANSMITS_PER_TIMEOUT),
      use: 'fixed',
      with: { timeout: token + (nodes - 2) * perNode },
    }),
    problem: ({ token, token_coefficient: perNode }) =>
      (token + (nodes - 2) * perNode) / RETRANSMITS_PER_TIMEOUT < 30
        ? 'token must be at least 126'
        : undefined,
    note,
    log: logLines({
      suspicion: 'Failed to receive the leave message',
      each: /(\d+)/g,
      suspect: [/Failed to receive the leave message\. failed:(?<peers>[ \d]+)/],
      trust: [/A new membership .* was formed\. Members joined:(?<peers>[ \d]+)/],
      slow: { 'stood still': [/was not scheduled .*for (?<ms>[\d.]+) ms/] },
    }),
  });
}

export default {
  ...defineCluster(
    'Corosync with two nodes',
    2,
    'The model covers the time until the token is declared lost. The nodes then need another 3.6 s to agree on a new membership.',
  ),
  variants: {
    '16-nodes': defineCluster(
      'Corosync with sixteen nodes',
      16,
      'The model covers the time until the token is declared lost. The nodes then need another 14.5 s to agree on a new membership.',
    ),
  },
} satisfies System;
