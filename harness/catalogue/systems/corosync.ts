import type { Ms } from '../../base/model/cluster.ts';
import { logLines } from './logs/lines.ts';
import {
  defineSystem,
  type ModelledCluster,
  millisecondsSetting,
  numberSetting,
  type SettingValues,
  type System,
  type SystemDetectorModel,
} from './model/define.ts';
import { unmodelledKey } from './model/unmodelled.ts';

/** The default and the documented minimum of `consensus`, in token timeouts (corosync.conf(5)). */
const CONSENSUS_PER_TOKEN_TIMEOUT = 1.2;
const DEFAULT_RETRANSMITS = 4;
/** MINIMUM_TIMEOUT in exec/totemconfig.c. */
const MIN_RETRANSMIT_INTERVAL_MS = 30;
const HOLD_PER_RETRANSMIT = 0.8;
const BUSY_INTERVAL_MS = 100;
/** knet pings four times per token timeout, and takes its link down after half of one (totemconfig.c). */
const KNET_PINGS_PER_TOKEN_TIMEOUT = 4;
const NOTE =
  'The model covers the time until the token is declared lost. By default, the nodes then need another 1.2 token timeouts to agree on a new membership. A pause that takes the knet link down can lose the token, because the link needs three pings to come up again. The ring then usually forms again with all nodes. Later versions of knet than 1.25 can bring the link up sooner. All hops of a ring share one timeout, so a large ring with packet loss on every link loses its token more often.';

/** @param size `fixed` if the model keeps `nodes` in a cluster of another size */
function defineCluster(title: string, nodes: number, size: 'default' | 'fixed'): System {
  const countHops = (cluster: ModelledCluster): number =>
    Math.max(2, size === 'fixed' ? nodes : cluster.nodes);
  const tokenTimeout = (values: SettingValues, cluster: ModelledCluster = { nodes }): Ms =>
    values['token']! + (countHops(cluster) - 2) * values['token_coefficient']!;
  const retransmitsPerTimeout = (values: SettingValues): number =>
    (values['token_retransmits_before_loss_const'] || DEFAULT_RETRANSMITS) + 0.2;
  // An idle ring passes the token on after 80% of the time between its retransmissions. The model uses the
  // longer time, unless both let the ring survive as many losses.
  const modelToken = (
    values: SettingValues,
    cluster: ModelledCluster,
    longestInterval: Ms,
  ): SystemDetectorModel => {
    const timeout = tokenTimeout(values, cluster);
    const retransmit = Math.floor(timeout / retransmitsPerTimeout(values));
    const hold = HOLD_PER_RETRANSMIT * retransmit;
    const addsChance = Math.floor(timeout / hold) > Math.floor(timeout / retransmit);
    const interval = Math.min(longestInterval, addsChance ? retransmit : Math.floor(hold));
    return {
      interval,
      deadlineFrom: 'arrival',
      waits: 'fixed-delay',
      // Each hop takes half a round trip.
      requests: countHops(cluster) / 2,
      use: 'fixed',
      with: { timeout },
    };
  };
  // Like the holder of a lease, knet gives up first. A pause takes its link down if it lasts from one ping to the
  // next. Whether the link is up again before the token's last retransmission is a matter of luck.
  const modelKnet = (
    values: SettingValues,
    cluster: ModelledCluster,
    longestInterval: Ms,
  ): SystemDetectorModel => {
    const token = modelToken(values, cluster, longestInterval);
    const { interval } = token;
    const timeout = interval + tokenTimeout(values, cluster) / KNET_PINGS_PER_TOKEN_TIMEOUT;
    return { ...token, holder: { interval, final: true, waits: 'never', use: 'fixed', with: { timeout } } };
  };
  return defineSystem({
    title,
    version: 'corosync@65235a8, libknet 1.25',
    source:
      'exec/totemconfig.c l.68–92, 322–347, 401–420, totem_calc_knet_ping_timers; exec/totemsrp.c message_handler_orf_token; libknet/threads_heartbeat.c, threads_rx.c',
    verified: 'source',
    protocol: 'token',
    transport: 'oneshot',
    crash: {
      who: 'a node',
      watcher: 'the other nodes of its ring',
      next: 'the cluster continues without it',
      // After the token timeout, the other nodes wait for the consensus timeout before they form a membership.
      takes: (detectionTime, _, { consensus }) =>
        consensus ? detectionTime() + consensus : (1 + CONSENSUS_PER_TOKEN_TIMEOUT) * detectionTime(),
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
      consensus: millisecondsSetting(
        '0s',
        'Time that the nodes wait for a silent node before they form a new membership. 0 means 1.2 token timeouts.',
      ),
      token_retransmits_before_loss_const: numberSetting(
        DEFAULT_RETRANSMITS,
        'Number of times that the token is retransmitted within the token timeout.',
      ),
    },
    unmodelled: [
      {
        kind: 'statement',
        name: 'nodelist',
        pattern: /\bnode\s*\{/,
        assumedCount: nodes,
        effect: `The model assumes ${nodes} nodes, and each node beyond two adds token_coefficient to the token timeout. To evaluate your cluster, pass --system corosync:token=… with the sum`,
      },
      unmodelledKey(
        ['knet_ping_interval', 'knet_ping_timeout', 'knet_pong_count'],
        'It changes the pause that takes a link down',
      ),
      unmodelledKey('token_retransmit', 'It sets the time between retransmissions of the token'),
      unmodelledKey(
        ['device.timeout', 'device.sync_timeout'],
        'A new membership waits this long for the vote of the quorum device',
      ),
    ],
    ...(size === 'fixed' ? { maxPeers: nodes } : { defaultNodes: nodes }),
    model: (values, cluster) => modelKnet(values, cluster, Number.POSITIVE_INFINITY),
    conditions: {
      assumed: 'the ring is idle and uses knet',
      others: [
        {
          when: `a node sends a message every ${BUSY_INTERVAL_MS} ms`,
          model: (values, cluster) => modelKnet(values, cluster, BUSY_INTERVAL_MS),
        },
        {
          when: 'the transport is udp or udpu',
          model: (values, cluster) => modelToken(values, cluster, Number.POSITIVE_INFINITY),
        },
      ],
    },
    problem(values) {
      const minTimeout = Math.round(MIN_RETRANSMIT_INTERVAL_MS * retransmitsPerTimeout(values));
      return tokenTimeout(values) < minTimeout ? `token must be at least ${minTimeout}` : undefined;
    },
    together(values): SettingValues {
      const minConsensus = Math.round(CONSENSUS_PER_TOKEN_TIMEOUT * tokenTimeout(values));
      return values.consensus > 0 && values.consensus < minConsensus ? { consensus: minConsensus } : {};
    },
    note: NOTE,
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
  ...defineCluster('Corosync', 2, 'default'),
  variants: { '16-nodes': defineCluster('Corosync with sixteen nodes', 16, 'fixed') },
} satisfies System;
