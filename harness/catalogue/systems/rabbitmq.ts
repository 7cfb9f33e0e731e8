import type { Ms } from '../../base/model/cluster.ts';
import erlang, { modelTicks } from './erlang.ts';
import { logLines } from './logs/lines.ts';
import { recoveryByElection } from './model/crash-effect.ts';
import {
  defineSystem,
  millisecondsSetting,
  numberSetting,
  type SettingValues,
  type System,
  type SystemClientLibrary,
  type SystemDetectorModel,
  secondsSetting,
} from './model/define.ts';
import { unmodelledKey } from './model/unmodelled.ts';
import { realRabbitmqSystem } from './run/rabbitmq.ts';

const ATEN = 'raft.adaptive_failure_detector';

/** By default, aten sends a heartbeat to every connected node this often (aten_emitter.erl). */
const ATEN_INTERVAL_MS = 100;

/** The random part of the election timeout that follows a suspicion by aten (ra_server_proc.erl). */
const ELECTION_SPREAD_MS = 1000;

/**
 * The broker looks at a connection once per timeout, and closes it when it has twice in a row received nothing.
 * @param interval the time between the client's frames
 */
export function modelAmqpHeartbeats(timeout: Ms, interval: Ms): SystemDetectorModel {
  return {
    interval,
    deadlineFrom: 'arrival',
    waits: 'never',
    use: 'missed',
    with: { mode: 'slot', misses: 2, period: timeout, grace: 0 },
  };
}

const file = {
  name: 'rabbitmq.conf',
  format: 'properties',
  own: /^(?:listeners|loopback_users|cluster_formation|default_|management|disk_free_limit|vm_memory_high_watermark)\S*\s*=/m,
} as const;

/**
 * Returns the paths of a setting of RabbitMQ's adaptive failure detector. In advanced.config, the prefix is
 * `aten`, the name of the library that implements the detector.
 */
const atenKey = (name: string) => ({ path: [`${ATEN}.${name}`, `aten.${name}`], formerly: [`aten.${name}`] });

/**
 * The common description of client libraries that negotiate the heartbeat timeout with the broker, so that
 * the shorter value applies. The pika library does not negotiate.
 */
const negotiatingClient = {
  names: { 'requested-heartbeat': 'heartbeat' },
  note: () =>
    'This file configures a client. The client and the broker negotiate the shorter of their heartbeat timeouts',
  doubt: ({ heartbeat }: SettingValues) =>
    heartbeat! > 60_000
      ? `the client requests ${heartbeat! / 1000} s, but the broker’s heartbeat timeout (60 s by default) applies if it is shorter`
      : undefined,
};

const clients: readonly SystemClientLibrary[] = [
  {
    used: /\bpika\b/,
    note: () => 'pika overrides the broker’s heartbeat timeout with this value',
  },
  {
    ...negotiatingClient,
    used: /\bamqp091-go\b|\bstreadway\/amqp\b|\bamqp\.(?:Dial|Config)/,
    defaults: { heartbeat: 10_000 },
  },
  {
    // This entry covers amqp-connection-manager, which NestJS also uses.
    ...negotiatingClient,
    used: /\bamqp-connection-manager\b|\bTransport\.RMQ\b/,
    names: { heartbeatIntervalInSeconds: 'heartbeat' },
    defaults: { heartbeat: 5000 },
  },
  {
    used: /\bAMQP\w*Connection\(/,
    doubt: (_, set) =>
      set.length > 0 ? undefined : 'this client takes its heartbeat as a positional argument',
  },
  {
    ...negotiatingClient,
    used: /amqps?:\/\/|\bamqp(?:lib)?\.|requested.?heartbeat|spring[.:]\s*rabbitmq|\bkombu\b|\bbunny\b|["'](?:amqp|rabbitmq)["']\s*=>/i,
  },
];

export default {
  ...defineSystem({
    title: 'RabbitMQ clients (AMQP)',
    version: 'rabbitmq/rabbitmq-server@5b09e55, pika 1.5.2',
    source: 'deps/rabbit/Makefile l.28; rabbit_heartbeat.erl; rabbit_reader.erl; pika/heartbeat.py',
    verified: 'source',
    protocol: 'heartbeat',
    transport: 'stream',
    crash: { who: 'a client', watcher: 'the broker', next: 'its messages are redelivered' },
    prefixes: ['rabbit', 'amqp', 'amqps', 'pyamqp'],
    settings: {
      heartbeat: secondsSetting(
        '60s',
        'Heartbeat timeout. The broker closes a connection after two such periods without traffic.',
        {
          tune: ['5s', '10s', '15s', '20s', '30s', '60s', '90s'],
          off: { 0: 'heartbeats are disabled, so an unresponsive peer is never detected' },
        },
      ),
    },
    model: ({ heartbeat }) => modelAmqpHeartbeats(heartbeat, heartbeat / 2),
    conditions: {
      assumed: 'the client is idle',
      others: [
        {
          when: 'the client sends a message every second',
          model: ({ heartbeat }) => modelAmqpHeartbeats(heartbeat, Math.min(1000, heartbeat / 2)),
        },
      ],
    },
    limits: 'none',
    note: 'With a value of 60, the broker closes an unresponsive connection after 120 to 180 s. Clients can request a shorter timeout. Stream clients use stream.heartbeat instead, and cluster nodes use net_ticktime (see erlang).',
    file,
    libraries: clients,
    log: logLines({
      suspicion: 'missed heartbeats from client',
      means: ['RabbitMQ timed out a connection', 'RabbitMQ timed out connections'],
      // The "missed heartbeats" line has no client address, so the address is taken from the preceding line.
      named: [/closing AMQP connection <\S+> \((?<peer>\S+):(?<instance>\d+) ->/],
      suspect: [/missed heartbeats from client|^\{heartbeat_timeout,running\}/],
      trust: [/accepting AMQP connection (?:<\S+> \()?(?<peer>\S+):\d+ ->/],
      inForce: { heartbeat: [/missed heartbeats from client, timeout: (?<s>\d+)s/] },
    }),
  }),
  variants: {
    nodes: defineSystem({
      title: 'RabbitMQ nodes',
      version: `${erlang.version}, rabbitmq/aten@d1c1ea8`,
      source: `${erlang.source}; aten_emitter.erl`,
      verified: erlang.verified,
      protocol: 'heartbeat',
      transport: 'stream',
      crash: { who: 'a node', watcher: 'its peers', next: 'its peers mark it down' },
      settings: { net_ticktime: erlang.settings['net_ticktime']! },
      unmodelled: [
        unmodelledKey(
          'net_tickintensity',
          'It sets the number of ticks per net_ticktime. To evaluate it, use --system erlang',
          { unless: ['4'] },
        ),
      ],
      // The heartbeats of aten keep every connection between nodes busy.
      model: ({ net_ticktime }) => modelTicks(net_ticktime, 4, ATEN_INTERVAL_MS),
      limits: 'none',
      note: 'If the connection closes, the node is marked as down immediately. RabbitMQ nodes send each other ten heartbeats a second. For a trace with fewer, use erlang, which assumes an idle connection.',
      file,
      log: logLines({
        suspicion: 'node … down: net_tick_timeout',
        suspect: [/\bnode '?(?<peer>[^\s']+)'? down: /],
        trust: [/\bnode '?(?<peer>[^\s']+)'? up/],
      }),
      run: realRabbitmqSystem,
    }),
    'quorum-queues': defineSystem({
      title: 'RabbitMQ quorum queues',
      version: 'rabbitmq/rabbitmq-server@5b09e55, rabbitmq/aten@d1c1ea8, rabbitmq/ra@78c4ec8',
      source:
        'rabbit_prelaunch_conf.erl l.107–114; rabbit.schema l.2508–2558; aten_detector.erl; ra_server_proc.erl',
      verified: 'source',
      protocol: 'heartbeat',
      transport: 'stream',
      crash: {
        ...recoveryByElection('a node', { roundTrips: 2 }),
        watcher: 'its peers',
        next: 'its queues elect new leaders',
      },
      settings: {
        [`${ATEN}.poll_interval`]: millisecondsSetting(
          '5s',
          'How often nodes are checked. An election starts if two checks in a row suspect the leader’s node.',
          {
            tune: ['500ms', '1s', '2s', '3s', '5s', '10s'],
            ...atenKey('poll_interval'),
          },
        ),
        [`${ATEN}.scaling_factor`]: numberSetting(1.5, 'Factor applied to the sampled heartbeat gaps.', {
          tune: [1.2, 1.5, 2, 3, 5, 10],
          ...atenKey('scaling_factor'),
        }),
        [`${ATEN}.detection_threshold`]: numberSetting(
          0.99,
          'Fraction of sampled gaps that the current silence must exceed.',
          atenKey('detection_threshold'),
        ),
        [`${ATEN}.heartbeat_interval`]: millisecondsSetting(
          '100ms',
          'Heartbeat interval.',
          atenKey('heartbeat_interval'),
        ),
      },
      model(values) {
        const poll = values[`${ATEN}.poll_interval`]!;
        const scale = values[`${ATEN}.scaling_factor`]!;
        // A follower's election timeout outlasts the next poll, which cancels it if the node is back. With a scale
        // of 1 or less, that poll can suspect the node as well.
        const election = scale > 1 && { randomDelay: `${poll}ms:${poll + ELECTION_SPREAD_MS}ms` };
        return {
          interval: values[`${ATEN}.heartbeat_interval`]!,
          deadlineFrom: 'arrival',
          waits: 'never',
          use: 'aten',
          with: {
            scale,
            theta: values[`${ATEN}.detection_threshold`]!,
            window: 1000,
            check: poll,
            ...election,
          },
        };
      },
      limits: 'none',
      note: 'rabbitmq.conf supports these settings since 3.12, and heartbeat_interval and detection_threshold since 4.3. In advanced.config, set them under aten.',
      file,
    }),
  },
} satisfies System;
