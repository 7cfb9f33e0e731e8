import type { Ask, Endpoint, RealSystemDefinition } from './shared/define.ts';

const STOMP_PORT = 61_613;

export const realRabbitmqSystem: RealSystemDefinition = {
  install: {
    program: 'rabbitmq-server',
    version: '4.2.5',
    oldest: '3.8',
    asked: ['rabbitmqctl', 'version'],
    conda: 'rabbitmq-server',
    megabytes: 125,
    debian: 'rabbitmq-server',
  },
  members: 3,
  start: ({ name, folder }, nodes) => [
    {
      command: ['rabbitmq-server'],
      environment: {
        // HOME is where Erlang keeps the cookie that all nodes need.
        HOME: folder,
        RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: '-setcookie flatline',
        RABBITMQ_NODENAME: `rabbit@${name}`,
        RABBITMQ_CONFIG_FILE: `${folder}/rabbitmq.conf`,
        RABBITMQ_ENABLED_PLUGINS_FILE: `${folder}/plugins`,
        RABBITMQ_MNESIA_BASE: `${folder}/data`,
        RABBITMQ_LOG_BASE: folder,
        RABBITMQ_LOGS: '-',
      },
      files: {
        plugins: '[rabbitmq_stomp].\n',
        'rabbitmq.conf': [
          'loopback_users = none',
          'cluster_formation.peer_discovery_backend = classic_config',
          ...nodes.map(
            (peer) => `cluster_formation.classic_config.nodes.${peer.number} = rabbit@${peer.name}`,
          ),
          '',
        ].join('\n'),
      },
      ready: /Server startup complete/,
    },
  ],
  settle: 5000,
  // RabbitMQ has a leader for each quorum queue. Failover is measured for the queue to which the client
  // writes.
  leads: [/queue 'flatline' in vhost '\/': \w+ -> leader in term: (?<term>\d+)/],
  stepsDown: [/queue 'flatline' in vhost '\/': leader -> (?!leader)/],
  /** The client uses STOMP, a text protocol that ships with RabbitMQ. */
  client: {
    concurrent: true,
    find: async (nodes) => ({ address: nodes[0]!.address, port: STOMP_PORT }),
    async write(number, to, ask) {
      await send(ask, to, `write ${number}`);
    },
    // The queue is read only once, because RabbitMQ drops messages that are redelivered too often.
    readsOnce: true,
    async read(from, ask) {
      // The queue preserves order, so this marker is the last message that the subscription delivers.
      await send(ask, from, 'end');
      const subscribe = `SUBSCRIBE\nid:0\nack:client\nprefetch-count:${MAX_PREFETCH}\n${QUEUE_HEADERS}\n\n\0`;
      const messages = await talk(ask, from, subscribe, (answer) => answer.includes('\n\nend\0'));
      return Array.from(messages.matchAll(/\n\nwrite (\d+)\0/g), ([, number]) => Number(number));
    },
  },
};

/**
 * The largest prefetch count that AMQP allows. Without one, a quorum queue stops after 2,000 unacknowledged
 * messages. The reader acknowledges none, so that a failed read can be repeated.
 */
const MAX_PREFETCH = 65_535;

/** The STOMP headers for a quorum queue, which is replicated with Raft so that messages survive a crash. */
const QUEUE_HEADERS = 'destination:/queue/flatline\ndurable:true\nauto-delete:false\nx-queue-type:quorum';

/** Publishes a message, and resolves when a majority of the nodes have it. */
async function send(ask: Ask, to: Endpoint, text: string): Promise<void> {
  const message = `SEND\n${QUEUE_HEADERS}\npersistent:true\nreceipt:stored\n\n${text}\0`;
  await talk(ask, to, message, (answer) => answer.includes('receipt-id:stored'));
}

async function talk(
  ask: Ask,
  to: Endpoint,
  frame: string,
  isWhole: (answer: string) => boolean,
): Promise<string> {
  const connect = 'CONNECT\naccept-version:1.2\nhost:/\nlogin:guest\npasscode:guest\n\n\0';
  const decode = (answer: Uint8Array): string => new TextDecoder().decode(answer);
  const answer = decode(
    await ask(to, connect + frame, (bytes) => isWhole(decode(bytes)) || decode(bytes).startsWith('ERROR')),
  );
  const [, problem] = /^ERROR\nmessage:(.*)/m.exec(answer) ?? [];
  if (problem !== undefined) throw new Error(problem);
  return answer;
}
