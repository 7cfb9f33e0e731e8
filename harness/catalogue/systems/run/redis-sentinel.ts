/** Starts Redis or Valkey with a data server and a Sentinel on each node, which is the usual deployment. */
import type {
  Ask,
  Endpoint,
  Member,
  ProgramInstallSource,
  RealSystemDefinition,
  SystemClient,
} from './shared/define.ts';
import { findNewestLeader, type ReportedLeader } from './shared/newest-leader.ts';

const DATA_PORT = 6379;
const SENTINEL_PORT = 26_379;

export function defineRealSentinelSystem(
  server: string,
  install: Omit<ProgramInstallSource, 'program'>,
): RealSystemDefinition {
  return {
    install: { program: server, ...install },
    members: 3,
    start(node, [first]) {
      // The first node starts as the master. When it restarts after a failover, the Sentinels tell it to
      // follow the new master, and it saves that in its config file.
      const follows = node === first ? [] : [`replicaof ${first!.address} ${DATA_PORT}`];
      return [
        {
          command: [server, 'data.conf'],
          files: { 'data.conf': lines('protected-mode no', ...follows) },
          ready: /Ready to accept connections/,
        },
        {
          command: [server, 'sentinel.conf', '--sentinel'],
          files: {
            'sentinel.conf': lines(
              // After a failover, Sentinel logs that a node is back in its earlier role only at the verbose
              // level.
              'loglevel verbose',
              `sentinel monitor mymaster ${first!.address} ${DATA_PORT} 2`,
              'sentinel down-after-milliseconds mymaster 30000',
            ),
          },
          ready: /\+monitor/,
        },
      ];
    },
    // Sentinels discover each other through messages every 2 s, and discover replicas by polling every 10 s.
    settle: 12_000,
    leads: [/\+switch-master \S+ \S+ \d+ (?<peer>\S+)/],
    // After a failover, the old master remains suspected until it has been converted to a replica.
    renews: /\+switch-master \S+ (?<peer>\S+) (?<port>\d+)/,
    blind: { from: /\+tilt\b/, to: /-tilt\b/ },
    client: createSentinelClient('mymaster'),
  };
}

/**
 * Creates a client that asks the Sentinels for the master and writes to that master.
 * @param master the name of the master in the Sentinels' config files
 */
export function createSentinelClient(master: string): SystemClient {
  return {
    concurrent: true,
    usual: { name: 'redis-py 8.2', patience: 5000 },
    find: (nodes, ask) => findMaster(nodes, ask, master),
    findNewest: (nodes, ask) => findNewestLeader(nodes, (member) => fetchLeaderView(member, ask, master)),
    async write(number, to, ask) {
      requireReply(await command(ask, to, `SADD flatline ${number}`), /^:1/);
    },
    async read(from, ask) {
      const reply = requireReply(await command(ask, from, 'SMEMBERS flatline'), /^[*~]/);
      return Array.from(reply.matchAll(/^\d+$/gm), Number);
    },
  };
}

/** Returns the master that the first responding Sentinel names, as Redis clients do. */
async function findMaster(nodes: readonly Member[], ask: Ask, name: string): Promise<Endpoint> {
  for (const member of nodes) {
    const master = await askForMaster(member, ask, name).catch(() => undefined);
    if (master) return master;
  }
  throw new Error('no Sentinel reports a master');
}

async function askForMaster({ address }: Member, ask: Ask, name: string): Promise<Endpoint | undefined> {
  const reply = await command(
    ask,
    { address, port: SENTINEL_PORT },
    `SENTINEL get-master-addr-by-name ${name}`,
  );
  const [, master, port] = /^\*2\r\n\$\d+\r\n(\S+)\r\n\$\d+\r\n(\d+)/.exec(reply) ?? [];
  return master === undefined ? undefined : { address: master, port: Number(port) };
}

/**
 * Returns the master and the config epoch that one Sentinel reports. During a failover, `SENTINEL MASTER`
 * already shows the new epoch but still the old address, so the address is requested afterwards.
 */
async function fetchLeaderView(member: Member, ask: Ask, name: string): Promise<ReportedLeader | undefined> {
  const reply = await command(
    ask,
    { address: member.address, port: SENTINEL_PORT },
    `SENTINEL MASTER ${name}`,
  );
  const [, epoch] = /\nconfig-epoch\r\n\$\d+\r\n(\d+)/.exec(requireReply(reply, /^\*/)) ?? [];
  const leader = await askForMaster(member, ask, name);
  return leader && { leader, epoch: Number(epoch ?? 0) };
}

async function command(ask: Ask, to: Endpoint, text: string): Promise<string> {
  return new TextDecoder().decode(await ask(to, `${text}\r\n`, isWhole));
}

/**
 * Returns whether a Redis reply is complete: one line, plus two lines for each element of an array or set.
 */
function isWhole(answer: Uint8Array): boolean {
  const text = new TextDecoder().decode(answer);
  const [, elements] = /^[*~](\d+)/.exec(text) ?? [];
  return text.split('\r\n').length > 1 + 2 * Number(elements ?? 0);
}

function requireReply(reply: string, wanted: RegExp): string {
  if (!wanted.test(reply)) throw new Error(reply.split('\r\n')[0] || 'no response');
  return reply;
}

function lines(...texts: string[]): string {
  return `${texts.join('\n')}\n`;
}
