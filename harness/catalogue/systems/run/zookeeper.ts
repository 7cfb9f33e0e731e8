import { encodeInt, readIntAt, withLengthPrefix } from './shared/big-endian.ts';
import type { Ask, Endpoint, RealSystemDefinition } from './shared/define.ts';

const CLIENT_PORT = 2181;

export const realZookeeperSystem: RealSystemDefinition = {
  install: {
    program: 'zookeeper',
    version: '3.9.3',
    maven: [
      'org.apache.zookeeper:zookeeper:3.9.3',
      // ZooKeeper does not start without the following libraries, and does not pull them in itself.
      'io.dropwizard.metrics:metrics-core:4.1.12.1',
      'org.xerial.snappy:snappy-java:1.1.10.5',
      'org.slf4j:slf4j-simple:1.7.30',
    ],
    megabytes: 13,
  },
  members: 3,
  start: ({ number }, nodes) => [
    {
      command: [
        'zookeeper',
        '-Xmx256m',
        '-XX:+UseSerialGC',
        '-XX:TieredStopAtLevel=1',
        '-Dzookeeper.admin.enableServer=false',
        '-Dorg.slf4j.simpleLogger.showDateTime=true',
        '-Dorg.slf4j.simpleLogger.dateTimeFormat=HH:mm:ss.SSS',
        'org.apache.zookeeper.server.quorum.QuorumPeerMain',
        'zoo.cfg',
      ],
      files: {
        'zoo.cfg': [
          'tickTime=2000',
          'initLimit=10',
          'syncLimit=5',
          'dataDir=data',
          // The client opens a session for each write. Without local sessions, the servers would vote on
          // every session.
          'localSessionsEnabled=true',
          `clientPort=${CLIENT_PORT}`,
          ...nodes.map((peer) => `server.${peer.number}=${peer.address}:2888:3888`),
          '',
        ].join('\n'),
        'data/myid': `${number}\n`,
      },
      ready: /Have quorum of supporters|Learner received UPTODATE/,
    },
  ],
  settle: 3000,
  idOf: (line) => /Starting quorum peer, myid=(\d+)/.exec(line)?.[1],
  judges: 'both',
  // The epoch is the upper half of a zxid.
  leads: [/Have quorum of supporters(?:.* zxid: (?<term>0x[\da-f]+)[\da-f]{8})?/],
  stepsDown: [/Peer state changed: looking/],
  client: {
    concurrent: true,
    // Like ZooKeeper's own client, this client uses any node, and switches to another node after a failure.
    find: async ([first]) => ({ address: first!.address, port: CLIENT_PORT }),
    async write(number, to, ask) {
      // Each write creates a persistent znode without data.
      await call(ask, to, CREATE, [
        ...encodeString(`/write-${number}`),
        ...encodeString(''),
        ...OPEN_ACL,
        ...encodeInt(0),
      ]);
    },
    async read(from, ask) {
      // The sync makes this node catch up on writes that other nodes have acknowledged.
      await call(ask, from, SYNC, encodeString('/'));
      const names = new TextDecoder('latin1').decode(
        await call(ask, from, GET_CHILDREN, [...encodeString('/'), 0]),
      );
      return Array.from(names.matchAll(/write-(\d+)/g), ([, number]) => Number(number));
    },
  },
};

/** The opcodes of ZooKeeper's requests. */
const CREATE = 1;
const GET_CHILDREN = 8;
const SYNC = 9;
const CLOSE = -11;

/** An encoded ACL with a single entry, which grants all permissions to `world:anyone`. */
const OPEN_ACL = [...encodeInt(1), ...encodeInt(31), ...encodeString('world'), ...encodeString('anyone')];

/** The connect request of a new client, which has seen no transaction and has no session yet. */
const CONNECT_REQUEST = [
  ...encodeInt(0),
  ...encodeInt(0, 8),
  ...encodeInt(10_000),
  ...encodeInt(0, 8),
  ...encodeString('\0'.repeat(16)),
];

/** Sends one request in a new session, and resolves with the server's response to that request. */
async function call(ask: Ask, to: Endpoint, type: number, request: readonly number[]): Promise<Uint8Array> {
  const messages = [
    CONNECT_REQUEST,
    [...encodeInt(1), ...encodeInt(type), ...request],
    [...encodeInt(2), ...encodeInt(CLOSE)],
  ];
  // The server closes the connection after its last response, which marks the end of the data.
  const [, answer] = splitMessages(await ask(to, Uint8Array.from(messages.flatMap(withLengthPrefix))));
  if (!answer) throw new Error('no response');
  // The error code follows the request id (4 bytes) and the id of the last transaction (8 bytes).
  const problem = readIntAt(answer, 12);
  if (problem !== 0) throw new Error(`error ${problem}`);
  return answer;
}

function splitMessages(answer: Uint8Array): Uint8Array[] {
  if (answer.length < 4) return [];
  const end = 4 + readIntAt(answer, 0);
  return end > answer.length ? [] : [answer.subarray(4, end), ...splitMessages(answer.subarray(end))];
}

function encodeString(value: string): number[] {
  return withLengthPrefix([...new TextEncoder().encode(value)]);
}
