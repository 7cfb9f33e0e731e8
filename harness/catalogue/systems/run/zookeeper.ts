import { int, intAt, sized } from './shared/big-endian.ts';
import type { Ask, Endpoint, RealSystem } from './shared/define.ts';

const CLIENTS = 2181;

export const zookeeper: RealSystem = {
  install: {
    program: 'zookeeper',
    version: '3.9.3',
    maven: [
      'org.apache.zookeeper:zookeeper:3.9.3',
      // it does not start without these, and does not bring them
      'io.dropwizard.metrics:metrics-core:4.1.12.1',
      'org.xerial.snappy:snappy-java:1.1.10.5',
      'org.slf4j:slf4j-simple:1.7.30',
    ],
    megabytes: 13,
  },
  members: 3,
  start: ({ number }, all) => [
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
          // the client has a session for each write, which members would vote on
          'localSessionsEnabled=true',
          `clientPort=${CLIENTS}`,
          ...all.map((one) => `server.${one.number}=${one.address}:2888:3888`),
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
  leads: [/Have quorum of supporters/],
  client: {
    // as its own client does: any member, and another one after a failure
    find: async ([first]) => ({ address: first!.address, port: CLIENTS }),
    async write(number, to, ask) {
      // without data, and not ephemeral
      await call(ask, to, CREATE, [...text(`/write-${number}`), ...text(''), ...EVERYBODY, ...int(0)]);
    },
    async read(from, ask) {
      // others may have confirmed writes that this member has not heard of yet
      await call(ask, from, SYNC, text('/'));
      const names = new TextDecoder('latin1').decode(await call(ask, from, GET_CHILDREN, [...text('/'), 0]));
      return Array.from(names.matchAll(/write-(\d+)/g), ([, number]) => Number(number));
    },
  },
};

/** Types of requests. */
const CREATE = 1;
const GET_CHILDREN = 8;
const SYNC = 9;
const CLOSE = -11;

/** One rule: whoever it is may do everything. */
const EVERYBODY = [...int(1), ...int(31), ...text('world'), ...text('anyone')];

/** What a client says first: it knows no change and no session yet. */
const HELLO = [...int(0), ...int(0, 8), ...int(10_000), ...int(0, 8), ...text('\0'.repeat(16))];

/** Sends a request in a session of its own, and resolves with what the server says to it. */
async function call(ask: Ask, to: Endpoint, type: number, request: readonly number[]): Promise<Uint8Array> {
  const messages = [HELLO, [...int(1), ...int(type), ...request], [...int(2), ...int(CLOSE)]];
  // the server closes the connection behind its last answer
  const [, answer] = messagesIn(await ask(to, Uint8Array.from(messages.flatMap(sized))));
  if (!answer) throw new Error('no response');
  // behind the number of the request and that of the last change
  const problem = intAt(answer, 12);
  if (problem !== 0) throw new Error(`error ${problem}`);
  return answer;
}

function messagesIn(answer: Uint8Array): Uint8Array[] {
  if (answer.length < 4) return [];
  const end = 4 + intAt(answer, 0);
  return end > answer.length ? [] : [answer.subarray(4, end), ...messagesIn(answer.subarray(end))];
}

function text(value: string): number[] {
  return sized([...new TextEncoder().encode(value)]);
}
