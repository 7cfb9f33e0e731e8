import {
  defineSystem,
  type Library,
  milliseconds,
  number,
  type System,
  seconds,
  type Values,
} from './define.ts';
import erlang from './erlang.ts';
import { logLines } from './log-lines.ts';
import { rabbitmq } from './run/rabbitmq.ts';

const ATEN = 'raft.adaptive_failure_detector';

const file = {
  name: 'rabbitmq.conf',
  format: 'properties',
  own: /^(?:listeners|loopback_users|cluster_formation|default_|management|disk_free_limit|vm_memory_high_watermark)\S*\s*=/m,
} as const;

/** Its library calls it `aten`, as advanced.config does. */
const named = (name: string) => ({ path: [`${ATEN}.${name}`, `aten.${name}`], formerly: [`aten.${name}`] });

/** The shorter heartbeat of client and broker counts, except for pika. */
const agreed = {
  names: { 'requested-heartbeat': 'heartbeat' },
  note: () => 'This file is a client’s. The shorter heartbeat of client and broker counts for both',
  doubt: ({ heartbeat }: Values) =>
    heartbeat! > 60_000
      ? `the client asks for ${heartbeat! / 1000} s, but the shorter heartbeat of client and broker counts, which is 60 s unless the broker has another one`
      : undefined,
};

const clients: readonly Library[] = [
  {
    used: /\bpika\b/,
    note: () => 'pika tells the broker to use this heartbeat, whatever the broker has itself',
  },
  {
    ...agreed,
    used: /\bamqp091-go\b|\bstreadway\/amqp\b|\bamqp\.(?:Dial|Config)/,
    defaults: { heartbeat: 10_000 },
  },
  {
    // amqp-connection-manager, also in NestJS
    ...agreed,
    used: /\bamqp-connection-manager\b|\bTransport\.RMQ\b/,
    names: { heartbeatIntervalInSeconds: 'heartbeat' },
    defaults: { heartbeat: 5000 },
  },
  {
    used: /\bAMQP\w*Connection\(/,
    doubt: (_, set) =>
      set.length > 0 ? undefined : 'the heartbeat of this client is a parameter without a name',
  },
  {
    ...agreed,
    used: /amqps?:\/\/|\bamqp(?:lib)?\.|requested.?heartbeat|spring[.:]\s*rabbitmq|\bkombu\b|\bbunny\b|["'](?:amqp|rabbitmq)["']\s*=>/i,
  },
];

export default {
  ...defineSystem({
    title: 'RabbitMQ clients (AMQP)',
    version: 'rabbitmq/rabbitmq-server@5b09e55',
    source: 'deps/rabbit/Makefile l.28; rabbit_heartbeat.erl; rabbit_reader.erl l.1321',
    verified: 'source',
    protocol: 'heartbeat',
    transport: 'stream',
    crash: { who: 'a client', next: 'its messages are redelivered' },
    prefixes: ['rabbit', 'amqp', 'amqps', 'pyamqp'],
    settings: {
      heartbeat: seconds(
        '60s',
        'The broker checks this often, and closes a connection that was silent twice.',
        {
          tune: ['5s', '10s', '15s', '20s', '30s', '60s', '90s'],
          off: { 0: 'heartbeats are off, so a silent peer is never noticed' },
        },
      ),
    },
    model: ({ heartbeat }) => ({
      interval: heartbeat / 2,
      use: 'missed',
      with: { mode: 'slot', misses: 2, period: heartbeat, grace: 0 },
    }),
    limits: 'none',
    note: 'With a value of 60, the broker waits for 120 to 180 s. Clients can ask for a shorter time. Stream clients have stream.heartbeat, and nodes among each other net_ticktime: see erlang.',
    file,
    libraries: clients,
    log: logLines({
      suspicion: 'missed heartbeats from client',
      means: ['RabbitMQ timed out a connection', 'RabbitMQ timed out connections'],
      // the line before names the client
      named: [/closing AMQP connection <\S+> \((?<peer>\S+):(?<instance>\d+) ->/],
      suspect: [/missed heartbeats from client|^\{heartbeat_timeout,running\}/],
      trust: [/accepting AMQP connection (?:<\S+> \()?(?<peer>\S+):\d+ ->/],
      inForce: { heartbeat: [/missed heartbeats from client, timeout: (?<s>\d+)s/] },
    }),
  }),
  variants: {
    nodes: defineSystem({
      title: 'RabbitMQ nodes',
      version: erlang.version,
      source: erlang.source,
      verified: erlang.verified,
      protocol: 'heartbeat',
      transport: 'stream',
      crash: { who: 'a node', next: 'its peers mark it down' },
      settings: { net_ticktime: erlang.settings['net_ticktime']! },
      model: ({ net_ticktime }) => erlang.model({ net_ticktime, net_tickintensity: 4 }),
      limits: 'none',
      note: 'If the connection closes, the node is down at once.',
      file,
      log: logLines({
        suspicion: 'node … down: net_tick_timeout',
        suspect: [/\bnode '?(?<peer>[^\s']+)'? down: /],
        trust: [/\bnode '?(?<peer>[^\s']+)'? up/],
      }),
      run: rabbitmq,
    }),
    'quorum-queues': defineSystem({
      title: 'RabbitMQ quorum queues',
      version: 'rabbitmq/rabbitmq-server@5b09e55, rabbitmq/aten@d1c1ea8',
      source: 'rabbit_prelaunch_conf.erl l.107–114; rabbit.schema l.2508–2558; aten_detector.erl',
      verified: 'source',
      protocol: 'heartbeat',
      transport: 'stream',
      crash: { who: 'a node', next: 'its queues elect new leaders' },
      settings: {
        [`${ATEN}.poll_interval`]: milliseconds('5s', 'How often nodes are checked.', {
          tune: ['500ms', '1s', '2s', '3s', '5s', '10s'],
          ...named('poll_interval'),
        }),
        [`${ATEN}.scaling_factor`]: number(1.5, 'Multiplies the gaps of the past.', {
          tune: [1.2, 1.5, 2, 3, 5, 10],
          ...named('scaling_factor'),
        }),
        [`${ATEN}.detection_threshold`]: number(
          0.99,
          'Share of past gaps that the silence must exceed.',
          named('detection_threshold'),
        ),
        [`${ATEN}.heartbeat_interval`]: milliseconds(
          '100ms',
          'Time between heartbeats.',
          named('heartbeat_interval'),
        ),
      },
      model: (values) => ({
        interval: values[`${ATEN}.heartbeat_interval`]!,
        use: 'aten',
        with: {
          scale: values[`${ATEN}.scaling_factor`]!,
          theta: values[`${ATEN}.detection_threshold`]!,
          window: 1000,
          check: values[`${ATEN}.poll_interval`]!,
        },
      }),
      limits: 'none',
      note: 'In rabbitmq.conf since 3.12; heartbeat_interval and detection_threshold since 4.3. In advanced.config, they are keys of aten.',
      file,
    }),
  },
} satisfies System;
